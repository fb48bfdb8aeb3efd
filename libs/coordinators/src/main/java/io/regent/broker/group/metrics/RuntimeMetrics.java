package io.regent.broker.group.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Percentile;
import org.apache.kafka.common.metrics.stats.Percentiles;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.WindowedCount;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;

/**
 * The metrics of the coordinator's partitions, threads and writes. This class adds those of Kafka 4 to those of Kafka
 * 3.9. A histogram takes memory only from its first value on. Thread-safe.
 *
 * <p>Each {@code time-ms} metric has a maximum and approximate percentiles. They cover about the last minute
 * ({@code metrics.sample.window.ms}, {@code metrics.num.samples}), and are NaN without events. In Kafka they cover the
 * time since they were last read, and are 0 without events. In the Prometheus format the name has {@code timems},
 * because {@code promtool} objects to {@code time_ms}.
 *
 * <p>Kafka 4's metrics of lingering, cached buffers, share groups and topology descriptions are missing, since Regent
 * has none of these. The counts of groups lag by a second, and by another for each 100 groups in their partition.
 */
public final class RuntimeMetrics extends GroupCoordinatorRuntimeMetrics {
    /** As in Kafka, percentiles count longer times as one minute. */
    private static final int MAX_TIME_MS = 60_000;

    /** The size of 1,000 buckets, which are 5 ms wide at 100 ms, and 50 ms wide at 10 s. */
    private static final int HISTOGRAM_BYTES = 4_000;

    private final Metrics metrics;
    private final Time time;
    private final List<Sensor> sensors = new ArrayList<>();
    private final Sensor threadIdle;
    private final Sensor eventQueue;
    private final Sensor eventProcessing;
    private final Sensor purgatory;
    private final Sensor flush;
    private final Sensor backgroundQueue;
    private final Sensor backgroundProcessing;
    private final Sensor backgroundBusy;

    public RuntimeMetrics(Metrics metrics, Time time) {
        super(metrics);
        this.metrics = metrics;
        this.time = time;
        threadIdle = metrics.getSensor("ThreadIdleRatio");
        eventQueue = histogram("event-queue-time-ms", "The time that an event waits for a thread");
        eventProcessing = histogram("event-processing-time-ms", "The time that an event runs");
        purgatory = histogram("event-purgatory-time-ms", "The time that a response waits for replication");
        flush = histogram("batch-flush-time-ms", "The time that an append to the log takes");
        flush.add(name("batch-flush-rate", "The appends per second"), new Rate(new WindowedCount()));
        backgroundQueue = histogram("background-queue-time-ms", "The time that a background task waits for a thread");
        backgroundProcessing = histogram("background-processing-time-ms", "The time that a background task runs");
        backgroundBusy = sensor("background-busy");
        backgroundBusy.add(
                name("background-thread-idle-ratio-avg", "The fraction of time that the background threads are idle"),
                new Rate(TimeUnit.MILLISECONDS) {
                    @Override
                    public double measure(MetricConfig config, long nowMs) {
                        return Math.max(0, 1 - super.measure(config, nowMs));
                    }
                });
    }

    private Sensor histogram(String prefix, String description) {
        Percentile[] reported = {
            new Percentile(name(prefix + "-p50", description), 50),
            new Percentile(name(prefix + "-p95", description), 95),
            new Percentile(name(prefix + "-p99", description), 99),
            new Percentile(name(prefix + "-p999", description), 99.9)
        };
        Sensor sensor = sensor(prefix);
        sensor.add(name(prefix + "-max", description), new Max());
        sensor.add(new Percentiles(HISTOGRAM_BYTES, MAX_TIME_MS, Percentiles.BucketSizing.LINEAR, reported) {
            // The superclass returns the lower bound of a bucket, but all values are whole milliseconds.
            @Override
            public double value(MetricConfig config, long nowMs, double quantile) {
                return Math.ceil(super.value(config, nowMs, quantile));
            }
        });
        return sensor;
    }

    private Sensor sensor(String name) {
        Sensor sensor = metrics.sensor(METRICS_GROUP + "-" + name);
        sensors.add(sensor);
        return sensor;
    }

    private MetricName name(String name, String description) {
        return metrics.metricName(name, METRICS_GROUP, description);
    }

    /** Reads the monotonic clock from which callers take a {@code startMs}. */
    public long nowMs() {
        return time.hiResClockMs();
    }

    @Override
    public void recordEventQueueTime(long durationMs) {
        eventQueue.record((double) durationMs);
    }

    @Override
    public void recordEventQueueProcessingTime(long durationMs) {
        eventProcessing.record((double) durationMs);
    }

    /** Records that one of the event threads has waited for an event. */
    public void recordIdleSince(long startMs, int threads) {
        threadIdle.record(msSince(startMs) / threads);
    }

    public void recordReplicationWaitSince(long startMs) {
        purgatory.record(msSince(startMs));
    }

    public void recordAppendSince(long startMs) {
        flush.record(msSince(startMs));
    }

    /** Wraps a task that is being submitted to a pool of this many background threads. */
    public Runnable timedInBackground(Runnable task, int threads) {
        long queuedMs = nowMs();
        return () -> {
            backgroundQueue.record(msSince(queuedMs));
            long startMs = nowMs();
            try {
                task.run();
            } finally {
                double durationMs = msSince(startMs);
                backgroundProcessing.record(durationMs);
                backgroundBusy.record(durationMs / threads);
            }
        };
    }

    private double msSince(long startMs) {
        return (double) (nowMs() - startMs);
    }

    @Override
    public void close() {
        super.close();
        sensors.forEach(sensor -> metrics.removeSensor(sensor.name()));
    }
}
