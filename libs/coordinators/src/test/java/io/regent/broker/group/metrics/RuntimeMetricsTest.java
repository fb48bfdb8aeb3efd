package io.regent.broker.group.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.group.SteppedGroups;
import io.regent.broker.log.FakeTime;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRuntimeMetricsImpl;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeMetricsTest {
    private final FakeTime time = new FakeTime(1_700_000_000_000L);
    private final Metrics metrics = new Metrics(time);
    private final RuntimeMetrics runtime = new RuntimeMetrics(metrics, time);

    @Test
    void percentilesAreExactForShortTimesAndCloseForLongOnes() {
        String name = CoordinatorRuntimeMetricsImpl.EVENT_QUEUE_TIME_METRIC_NAME;
        Map.of(1, 900, 100, 80, 10_000, 15, 90_000, 5)
                .forEach((ms, count) -> IntStream.range(0, count).forEach(i -> runtime.recordEventQueueTime(ms)));

        assertThat(valueOf(metrics, name + "-p50")).isEqualTo(1);
        assertThat(valueOf(metrics, name + "-p95")).isBetween(95.0, 100.0);
        assertThat(valueOf(metrics, name + "-p99")).isBetween(9_950.0, 10_000.0);
        assertThat(valueOf(metrics, name + "-p999")).isBetween(59_800.0, 60_000.0);
        assertThat(valueOf(metrics, name + "-max")).isEqualTo(90_000);
    }

    @Test
    void oldTimesAreForgotten() {
        String name = CoordinatorRuntimeMetricsImpl.EVENT_PROCESSING_TIME_METRIC_NAME + "-p99";
        runtime.recordEventQueueProcessingTime(3);
        assertThat(valueOf(metrics, name)).isEqualTo(3);
        time.sleep(120_000);
        assertThat(valueOf(metrics, name)).isNaN();
    }

    @Test
    void shortWaitsCountAsIdleTime() {
        for (int i = 0; i < 20_000; i++) {
            long startMs = runtime.nowMs();
            time.sleep(2);
            IntStream.range(0, 4).forEach(thread -> runtime.recordIdleSince(startMs, 4));
        }
        assertThat(valueOf(metrics, "thread-idle-ratio-avg")).isBetween(0.99, 1.01);
    }

    @Test
    void aBackgroundTaskIsTimedInTheQueueAndOnItsThread() {
        Runnable task = runtime.timedInBackground(() -> time.sleep(15_000), 2);
        time.sleep(7);
        task.run();

        assertThat(valueOf(metrics, CoordinatorRuntimeMetricsImpl.BACKGROUND_QUEUE_TIME_METRIC_NAME + "-max"))
                .isEqualTo(7);
        assertThat(valueOf(metrics, CoordinatorRuntimeMetricsImpl.BACKGROUND_PROCESSING_TIME_METRIC_NAME + "-max"))
                .isEqualTo(15_000);
        assertThat(valueOf(metrics, "background-thread-idle-ratio-avg")).isEqualTo(0.75);
    }

    @Test
    void aCommitRecordsItsAppendAndItsWaitForReplication(@TempDir Path dir) throws Exception {
        try (SteppedGroups groups = new SteppedGroups(dir)) {
            var committed = groups.commit("group", 0, 1);
            groups.time.sleep(40);
            groups.replicate();

            assertThat(committed).isDone();
            assertThat(valueOf(groups.metrics, CoordinatorRuntimeMetricsImpl.EVENT_PURGATORY_TIME_METRIC_NAME + "-max"))
                    .isEqualTo(40);
            assertThat(valueOf(groups.metrics, CoordinatorRuntimeMetricsImpl.BATCH_FLUSH_TIME_METRIC_NAME + "-max"))
                    .isZero();
            assertThat(valueOf(groups.metrics, "batch-flush-rate")).isPositive();
        }
    }

    @Test
    void closingRemovesAllMetrics() {
        runtime.close();
        assertThat(metrics.metrics().keySet()).map(MetricName::group).doesNotContain(RuntimeMetrics.METRICS_GROUP);
    }

    private static double valueOf(Metrics metrics, String name) {
        return (double) metrics.metric(metrics.metricName(name, RuntimeMetrics.METRICS_GROUP))
                .metricValue();
    }
}
