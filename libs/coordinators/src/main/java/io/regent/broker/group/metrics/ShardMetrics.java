package io.regent.broker.group.metrics;

import com.yammer.metrics.core.MetricsRegistry;
import io.regent.kafka4.common.TopicPartition;
import io.regent.kafka4.common.metrics.Metrics;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetricsShard;
import io.regent.kafka4.coordinator.group.metrics.GroupCoordinatorMetrics;
import io.regent.kafka4.coordinator.group.metrics.GroupCoordinatorMetricsShard;
import io.regent.kafka4.timeline.SnapshotRegistry;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ObjDoubleConsumer;

/**
 * Passes what the state machines measure to {@link GroupMetrics}. Nobody reads the registries of the superclass.
 * Thread-safe.
 */
public final class ShardMetrics extends GroupCoordinatorMetrics {
    private final ObjDoubleConsumer<String> events;
    private final Map<Integer, LongSupplier> offsets;

    /**
     * @param events gets the name of a sensor and a count
     * @param offsets gets the number of offsets of each loaded partition
     */
    public ShardMetrics(ObjDoubleConsumer<String> events, Map<Integer, LongSupplier> offsets) {
        super(new MetricsRegistry(), new Metrics());
        this.events = events;
        this.offsets = offsets;
    }

    @Override
    public GroupCoordinatorMetricsShard newMetricsShard(SnapshotRegistry snapshots, TopicPartition partition) {
        return new GroupCoordinatorMetricsShard(snapshots, Map.of(), partition) {
            @Override
            public void record(String sensor) {
                events.accept(sensor, 1);
            }

            @Override
            public void record(String sensor, double count) {
                events.accept(sensor, count);
            }
        };
    }

    @Override
    public void activateMetricsShard(CoordinatorMetricsShard shard) {
        super.activateMetricsShard(shard);
        offsets.put(shard.topicPartition().partition(), ((GroupCoordinatorMetricsShard) shard)::numOffsets);
    }

    @Override
    public void deactivateMetricsShard(CoordinatorMetricsShard shard) {
        super.deactivateMetricsShard(shard);
        offsets.remove(shard.topicPartition().partition());
    }
}
