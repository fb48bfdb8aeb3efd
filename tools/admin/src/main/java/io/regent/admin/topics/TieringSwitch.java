package io.regent.admin.topics;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.output.Output;
import io.regent.metadata.TieredTopics;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Refuses the harmful changes of a topic's tiered storage, which Kafka's brokers accept in ZooKeeper mode. Stateless.
 */
final class TieringSwitch {
    private TieringSwitch() {}

    /**
     * @param holders the brokers with a replica of the topic
     * @param settings see {@link InheritedSettings#brokerSettings}
     * @throws CommandFailure if replicas would go offline, or offloaded records may be lost
     */
    static void requireHarmless(String topic, boolean switchesOn, List<Integer> holders, IntFunction<Config> settings) {
        List<Integer> lacking = holders.stream()
                .filter(id -> isKnownToLackTiering(id, settings))
                .toList();
        if (switchesOn && !lacking.isEmpty()) {
            throw new CommandFailure("topic " + topic + " cannot get " + TieredTopics.KEY
                    + "=true, because tiered storage is not supported on " + Output.brokers(lacking)
                    + "; first move its replicas to brokers of Kafka that have it");
        }
        if (switchesOn) {
            holders.forEach(id -> requireKnown(topic, id, settings));
        }
        if (!switchesOn && !lacking.equals(holders)) {
            throw new CommandFailure("topic " + topic + " would lose its offloaded records without " + TieredTopics.KEY
                    + "=true, so nothing was changed; to leave tiered storage, copy the records to another topic");
        }
    }

    /**
     * Whether no running broker has tiered storage, and the cluster has no trace of it. The key then has no effect,
     * even on a stopped broker. A denied request proves neither.
     *
     * @param metadata the response for {@link TieredTopics#METADATA_TOPIC}
     */
    static boolean isAbsent(MetadataResponse metadata, IntFunction<Config> settings) {
        return metadata.errors().get(TieredTopics.METADATA_TOPIC) == Errors.UNKNOWN_TOPIC_OR_PARTITION
                && !metadata.brokers().isEmpty()
                && metadata.brokers().stream().allMatch(broker -> isKnownToLackTiering(broker.id(), settings));
    }

    /** A broker that is down, and lacks tiered storage, might not start again. */
    private static void requireKnown(String topic, int broker, IntFunction<Config> settings) {
        try {
            var _ = settings.apply(broker);
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    "topic " + topic + " cannot get " + TieredTopics.KEY + "=true while it is unknown whether broker "
                            + broker + " supports tiered storage: " + e.getMessage(),
                    e);
        }
    }

    private static boolean isKnownToLackTiering(int broker, IntFunction<Config> settings) {
        try {
            ConfigEntry entry = settings.apply(broker).get(TieredTopics.BROKER_KEY);
            return entry == null || !Boolean.parseBoolean(entry.value());
        } catch (CommandFailure downOrDenied) {
            return false;
        }
    }
}
