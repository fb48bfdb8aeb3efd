package io.regent.broker.replica;

import com.google.common.collect.Maps;
import io.regent.broker.log.manager.DeferredGauges;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.Scheduler;

/**
 * The beans of single partitions under Kafka's names ({@code kafka.cluster:type=Partition}). All are 0 where this
 * broker does not lead. Any thread; a value is computed when it is read.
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

    private final DeferredGauges gauges;

    PartitionGauges(Scheduler scheduler) {
        this.gauges = new DeferredGauges(new KafkaMetricsGroup("kafka.cluster", "Partition"), Map.of(), scheduler);
    }

    void add(Partition partition) {
        gauges.add(
                partition.topicPartition(), Maps.transformValues(GAUGES, value -> () -> value.applyAsLong(partition)));
    }

    void remove(TopicPartition partition) {
        gauges.remove(partition);
    }

    @Override
    public void close() {
        gauges.clear();
    }
}
