package io.regent.broker.assembly;

import io.regent.broker.api.routing.HealthReport;
import java.util.function.Supplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/** Exports the number of a node's findings, so that one alert covers them all. Thread-safe. */
final class HealthMetrics implements AutoCloseable {
    private static final String GAUGE = "FindingCount";

    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.server", "Health");

    HealthMetrics(Supplier<HealthReport> health) {
        group.newGauge(GAUGE, () -> (long) health.get().findings().size());
    }

    @Override
    public void close() {
        group.removeMetric(GAUGE);
    }
}
