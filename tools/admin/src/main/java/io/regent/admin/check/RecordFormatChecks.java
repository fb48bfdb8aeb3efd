package io.regent.admin.check;

import io.regent.broker.log.manager.TopicOverrides;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.KafkaVersion;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the brokers of Apache Kafka that write a record format without leader epochs. Their followers truncate to the
 * high watermark in each new epoch, so an election soon afterwards can lose acknowledged records. Pure.
 */
final class RecordFormatChecks {

    private static final String TOPIC_KEY = "message.format.version";
    private static final String BROKER_KEY = "log." + TOPIC_KEY;

    /** From this protocol on, Kafka ignores both keys and writes the newest format (KIP-724). */
    private static final KafkaVersion IGNORES_FORMAT = new KafkaVersion(3, 0);

    private RecordFormatChecks() {}

    static List<Finding> of(Observation seen) {
        List<Integer> brokers = seen.surveys().values().stream()
                .filter(RecordFormatChecks::mayApplyFormat)
                .map(BrokerSurvey::id)
                .sorted()
                .toList();
        List<Integer> byDefault = brokers.stream()
                .filter(id -> isOld(seen.surveys().get(id).setting(BROKER_KEY)))
                .toList();
        List<String> topics = seen.image().stream()
                .flatMap(image -> image.topics().stream())
                .filter(topic -> isOld(Optional.ofNullable(topic.config().get(TOPIC_KEY))))
                .map(TopicImage::name)
                .sorted()
                .toList();
        List<Finding> findings = new ArrayList<>();
        if (!byDefault.isEmpty()) {
            findings.add(warning(BROKER_KEY, byDefault, "by default"));
        }
        if (!brokers.isEmpty() && !topics.isEmpty()) {
            findings.add(warning(TOPIC_KEY, brokers, "for these topics: " + Finding.some(topics)));
        }
        return findings;
    }

    private static boolean mayApplyFormat(BrokerSurvey survey) {
        return !survey.isRegent()
                && survey.protocolVersion()
                        .map(version -> version.isBefore(IGNORES_FORMAT))
                        .orElse(true);
    }

    private static boolean isOld(Optional<String> format) {
        return format.filter(TopicOverrides::isOldFormat).isPresent();
    }

    private static Finding warning(String key, List<Integer> brokers, String where) {
        return new Finding(
                "old-record-format",
                Level.WARNING,
                "The brokers " + brokers + " may write a record format older than that of Kafka 0.11 " + where
                        + ". Such logs have no leader epochs, so a change of leader soon after another change of the"
                        + " partition can lose records, even with acks=all.",
                Optional.of(key),
                brokers,
                "Upgrade the consumers that need the old format, and raise " + key + " to 0.11.0 or newer.");
    }
}
