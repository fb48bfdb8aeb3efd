package io.regent.testkit.internal;

import java.util.Map;
import java.util.Optional;

/**
 * A topic that a cluster has from its start. Immutable.
 *
 * @param partitions empty for {@code num.partitions}
 * @param replicationFactor empty for {@code default.replication.factor}
 */
public record TopicPlan(Optional<Integer> partitions, Optional<Short> replicationFactor, Map<String, String> settings) {
    public TopicPlan {
        settings = Map.copyOf(settings);
    }
}
