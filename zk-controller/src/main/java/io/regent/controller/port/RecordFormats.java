package io.regent.controller.port;

import java.util.Map;
import java.util.Optional;

/** Tells which brokers write a record format without leader epochs, as those before Kafka 0.11 are. Pure. */
public final class RecordFormats {
    public static final String TOPIC_KEY = "message.format.version";
    public static final String BROKER_KEY = "log." + TOPIC_KEY;

    private static final KafkaVersion FIRST_WITH_EPOCHS = new KafkaVersion(0, 11);

    /** From this protocol on, Kafka ignores both keys and writes the newest format (KIP-724). */
    private static final KafkaVersion IGNORES_KEYS = new KafkaVersion(3, 0);

    private RecordFormats() {}

    /** Whether the broker belongs to Kafka, and its protocol is unknown or old enough for the keys to apply. */
    public static boolean mayApplyKeys(BrokerSurvey broker) {
        return !broker.isRegent()
                && broker.protocolVersion()
                        .map(version -> version.isBefore(IGNORES_KEYS))
                        .orElse(true);
    }

    /** Whether a value of the keys names a format without epochs, or cannot be read. */
    public static boolean isOld(String format) {
        return KafkaVersion.parse(format)
                .map(version -> version.isBefore(FIRST_WITH_EPOCHS))
                .orElse(true);
    }

    /** Whether the broker may write a topic with this configuration without epochs. Unknown settings count as old. */
    public static boolean mayWriteOld(BrokerSurvey broker, Map<String, String> topicConfig) {
        return mayApplyKeys(broker)
                && Optional.ofNullable(topicConfig.get(TOPIC_KEY))
                        .or(() -> broker.setting(BROKER_KEY))
                        .map(RecordFormats::isOld)
                        .orElse(true);
    }
}
