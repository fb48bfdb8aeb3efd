package io.regent.view.cluster;

import io.regent.admin.health.Overview;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * The partitions of the whole cluster that refuse writes, as this node sees them; NaN while that is not known.
 * Thread-safe.
 */
final class ClusterGauges implements AutoCloseable {
    private static final String LEADERLESS = "LeaderlessPartitionCount";
    private static final String BELOW_MIN_ISR = "UnderMinIsrPartitionCount";

    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.cluster", "Cluster");
    private final Supplier<Overview> overview;

    ClusterGauges(Supplier<Overview> overview) {
        this.overview = overview;
        gauge(LEADERLESS, now -> OptionalInt.of(now.leaderless()));
        gauge(BELOW_MIN_ISR, Overview::belowMinIsr);
    }

    private void gauge(String name, Function<Overview, OptionalInt> count) {
        group.newGauge(name, () -> {
            Overview now = overview.get();
            OptionalInt known = now.isKnown() ? count.apply(now) : OptionalInt.empty();
            return known.isPresent() ? known.getAsInt() : Double.NaN;
        });
    }

    @Override
    public void close() {
        group.removeMetric(LEADERLESS);
        group.removeMetric(BELOW_MIN_ISR);
    }
}
