package io.regent.view.cluster;

import com.google.common.collect.Lists;
import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.MetricName;
import io.regent.admin.output.Document;
import io.regent.admin.reading.Latest;
import io.regent.broker.txn.OpenTransaction;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** Writes the open and the late transactions of this broker. Any thread. */
final class TransactionsJson {
    /** The oldest ones are those that hold consumers back. */
    private static final int SHOWN = 20;

    private static final MetricName LATE_PARTITIONS = new KafkaMetricsGroup("kafka.server", "ReplicaManager")
            .metricName("PartitionsWithLateTransactionsCount", Map.of());

    /** Ages are as of the time of the sample: the transactions may have ended since. */
    record Sample(long atMs, List<OpenTransaction> open, int latePartitions) {}

    private final Latest<Sample> latest;

    TransactionsJson(Supplier<CompletableFuture<List<OpenTransaction>>> source, LongSupplier clockMs) {
        latest = new Latest<>(() -> {
            // Counted here, and not on the coordinator's thread.
            int latePartitions = latePartitions();
            return source.get().thenApply(open -> new Sample(clockMs.getAsLong(), open, latePartitions));
        });
    }

    private static int latePartitions() {
        return KafkaYammerMetrics.defaultRegistry().allMetrics().get(LATE_PARTITIONS) instanceof Gauge<?> gauge
                ? ((Number) gauge.value()).intValue()
                : 0;
    }

    CompletableFuture<Optional<Sample>> read() {
        return latest.read();
    }

    static Document of(Sample sample) {
        List<OpenTransaction> shown = sample.open().stream()
                .sorted(Comparator.comparing((OpenTransaction each) -> !each.isLate(sample.atMs()))
                        .thenComparingLong(OpenTransaction::startedMs))
                .limit(SHOWN)
                .toList();

        return Document.of("at", sample.atMs())
                .with("open", sample.open().size())
                .with(
                        "late",
                        sample.open().stream()
                                .filter(each -> each.isLate(sample.atMs()))
                                .count())
                .with("latePartitions", sample.latePartitions())
                .with("rows", Lists.transform(shown, each -> row(each, sample)));
    }

    private static Document row(OpenTransaction each, Sample sample) {
        return Document.of("id", each.id())
                .with("state", each.state())
                .with("since", each.startedMs())
                .with("timeoutMs", each.timeoutMs())
                .with("partitions", each.partitions())
                .with("late", each.isLate(sample.atMs()));
    }
}
