package io.regent.broker.log.cleaner;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/** The cleaner's beans under Kafka's names, shown while it runs. Any thread may call it. */
final class CleanerMetrics {
    private record Pass(LogCompaction.Result result, long tookMs) {}

    private final KafkaMetricsGroup cleaner = new KafkaMetricsGroup("kafka.log", "LogCleaner");
    private final KafkaMetricsGroup manager = new KafkaMetricsGroup("kafka.log", "LogCleanerManager");

    @GuardedBy("this")
    private final List<Runnable> removals = new ArrayList<>();

    private final Map<Thread, Pass> lastPasses = new ConcurrentHashMap<>();
    private final Time time;
    private volatile long lastRunMs;
    private volatile double maxDirtyRatio;
    private volatile long maxOverdueMs;

    CleanerMetrics(Time time) {
        this.time = time;
        this.lastRunMs = time.hiResClockMs();
    }

    /** @param uncleanable the logs that the cleaner skips after a failure, as of that failure */
    synchronized void show(
            List<Thread> threads, Collection<String> logDirs, Collection<CleaningCandidate> uncleanable) {
        hide();
        gauge(
                cleaner,
                "DeadThreadCount",
                Map.of(),
                () -> threads.stream().filter(thread -> !thread.isAlive()).count());
        gauge(
                cleaner,
                "max-buffer-utilization-percent",
                Map.of(),
                () -> 100 * max(pass -> pass.result.mapUtilization()));
        gauge(cleaner, "cleaner-recopy-percent", Map.of(), () -> 100 * max(pass -> pass.result.retainedRatio()));
        gauge(cleaner, "max-clean-time-secs", Map.of(), () -> max(Pass::tookMs) / 1000);
        gauge(cleaner, "max-compaction-delay-secs", Map.of(), () -> maxOverdueMs / 1000);
        gauge(manager, "max-dirty-percent", Map.of(), () -> 100 * maxDirtyRatio);
        gauge(manager, "time-since-last-run-ms", Map.of(), () -> time.hiResClockMs() - lastRunMs);
        for (String dir : logDirs) {
            Map<String, String> tags = Map.of("logDirectory", dir);
            gauge(
                    manager,
                    "uncleanable-partitions-count",
                    tags,
                    () -> in(dir, uncleanable).count());
            gauge(
                    manager,
                    "uncleanable-bytes",
                    tags,
                    () -> in(dir, uncleanable)
                            .mapToLong(given -> Math.max(0, given.log().sizeInBytes() - given.cleanBytes()))
                            .sum());
        }
    }

    private static Stream<CleaningCandidate> in(String dir, Collection<CleaningCandidate> logs) {
        return logs.stream().filter(each -> each.log().logDir().equals(dir));
    }

    private double max(ToDoubleFunction<Pass> value) {
        return lastPasses.values().stream().mapToDouble(value).max().orElse(0);
    }

    @GuardedBy("this")
    private void gauge(KafkaMetricsGroup group, String name, Map<String, String> tags, Supplier<Number> value) {
        group.newGauge(name, () -> value.get().longValue(), tags);
        removals.add(() -> group.removeMetric(name, tags));
    }

    /** Records the measurements from a search for the dirtiest log. */
    void searched(List<CleaningCandidate> all) {
        lastRunMs = time.hiResClockMs();
        maxDirtyRatio =
                all.stream().mapToDouble(CleaningCandidate::dirtyRatio).max().orElse(0);
        maxOverdueMs =
                all.stream().mapToLong(CleaningCandidate::overdueMs).max().orElse(0);
    }

    /**
     * Records that the calling thread has ended a pass, which began at {@code startMs} of {@link Time#hiResClockMs}.
     */
    void cleaned(LogCompaction.Result result, long startMs) {
        lastRunMs = time.hiResClockMs();
        lastPasses.put(Thread.currentThread(), new Pass(result, time.hiResClockMs() - startMs));
    }

    synchronized void hide() {
        removals.forEach(Runnable::run);
        removals.clear();
        lastPasses.clear();
    }
}
