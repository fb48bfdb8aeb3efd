package io.regent.broker.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * The beans of single partitions under Kafka's names ({@code kafka.cluster:type=Partition}). All are 0 where this broker does not
 * lead. Any thread; a value is computed when it is read.
 */
final class PartitionGauges implements AutoCloseable {
    private static final Map<String, ToLongFunction<Partition>> GAUGES = Map.of(
            "UnderReplicated", partition -> partition.isUnderReplicated() ? 1 : 0,
            "UnderMinIsr", partition -> partition.isUnderMinIsr() ? 1 : 0,
            "AtMinIsr", partition -> partition.isAtMinIsr() ? 1 : 0,
            "InSyncReplicasCount", Partition::aliveIsrSize,
            "ReplicasCount", partition -> partition.isLeader() ? partition.replicationFactor() : 0,
            "LastStableOffsetLag",
                    partition -> partition
                            .log()
                            .map(log -> log.highWatermark() - log.lastStableOffset())
                            .orElse(0L));

    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.cluster", "Partition");
    private final Set<TopicPartition> shown = ConcurrentHashMap.newKeySet();

    void add(Partition partition) {
        if (shown.add(partition.topicPartition())) {
            GAUGES.forEach((name, value) -> {
                Supplier<Long> reading = () -> value.applyAsLong(partition);
                group.newGauge(name, reading, tags(partition.topicPartition()));
            });
        }
    }

    void remove(TopicPartition partition) {
        if (shown.remove(partition)) {
            GAUGES.keySet().forEach(name -> group.removeMetric(name, tags(partition)));
        }
    }

    private static Map<String, String> tags(TopicPartition partition) {
        // Kafka's order, which is part of the bean's name.
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("topic", partition.topic());
        tags.put("partition", Integer.toString(partition.partition()));
        return tags;
    }

    @Override
    public void close() {
        Set.copyOf(shown).forEach(this::remove);
    }
}
