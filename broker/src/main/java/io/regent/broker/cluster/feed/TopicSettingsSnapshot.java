package io.regent.broker.cluster.feed;

import com.google.common.primitives.Ints;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The settings of all topics at one moment, as far as this node has read them. Immutable.
 *
 * @param overrides by topic; a topic whose configuration has not been read yet is missing
 * @param defaultMinIsr this node's {@code min.insync.replicas}
 */
public record TopicSettingsSnapshot(Map<String, Map<String, String>> overrides, int defaultMinIsr) {

    /**
     * Returns the topic's {@code min.insync.replicas} on a broker with this default; empty if it is not known, or not a
     * number.
     */
    public OptionalInt minIsr(String topic, int brokerDefault) {
        Map<String, String> known = overrides.get(topic);
        if (known == null) {
            return OptionalInt.empty();
        }
        String own = known.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
        if (own == null) {
            return OptionalInt.of(brokerDefault);
        }
        Integer parsed = Ints.tryParse(own.trim());
        return parsed == null ? OptionalInt.empty() : OptionalInt.of(parsed);
    }
}
