package io.regent.broker.standby;

import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/** The JMX metrics of {@link StandbyLogs}, registered until this is closed. */
public final class StandbyMetrics implements AutoCloseable {
    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.server", "CoordinatorStandby");
    private final Map<String, LongSupplier> gauges;

    public StandbyMetrics(StandbyLogs standby) {
        gauges = Map.of("MemoryBytes", standby::usedBytes, "UnreadyPartitionsCount", standby::unreadyPartitions);
        gauges.forEach((name, value) -> group.newGauge(name, value::getAsLong));
    }

    @Override
    public void close() {
        gauges.keySet().forEach(group::removeMetric);
    }
}
