package io.regent.broker.metrics;

import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * The meters and histograms of one type of beans, in Kafka's registry. One periodic task serves them all. Any thread
 * may call it.
 *
 * <p>Brokers in one JVM share a metric of the same name, as they do with Yammer's own.
 */
public final class CheapMetrics implements AutoCloseable {
    /** The interval for which Yammer's moving averages are made. */
    static final int TICK_SECONDS = 5;

    private final MetricsRegistry registry = KafkaYammerMetrics.defaultRegistry();
    private final KafkaMetricsGroup names;

    /** The metrics in use. A metric registered by another broker in this JVM is ticked by that broker. */
    private final Map<MetricName, Used> used = new ConcurrentHashMap<>();

    private final Future<?> ticks;

    private record Used(Metric metric, boolean own) {}

    public CheapMetrics(String group, String type) {
        names = new KafkaMetricsGroup(group, type);
        // The pool in which Yammer's own meters tick.
        ticks = registry.newScheduledThreadPool(2, "meter-tick")
                .scheduleAtFixedRate(this::tick, TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Returns a meter, creating it on the first call. Callers should keep the meter, because every lookup builds its
     * name.
     */
    public Meter meter(String name, String eventType, Map<String, String> tags) {
        return (Meter) used.computeIfAbsent(names.metricName(name, tags), key -> {
                    CountingMeter created = new CountingMeter(eventType, System.nanoTime());
                    Metric registered = created.registerAs(key, registry);
                    return new Used(registered, registered == created);
                })
                .metric();
    }

    /** Returns a histogram, creating it on the first call. Callers should keep the histogram. */
    public Histogram histogram(String name, Map<String, String> tags) {
        return (Histogram) used.computeIfAbsent(names.metricName(name, tags), key -> {
                    RecentHistogram created = new RecentHistogram();
                    Metric registered = created.registerAs(key, registry);
                    return new Used(registered, registered == created);
                })
                .metric();
    }

    public void remove(String name, Map<String, String> tags) {
        remove(names.metricName(name, tags));
    }

    private void remove(MetricName name) {
        if (used.remove(name) != null) {
            registry.removeMetric(name);
        }
    }

    private void tick() {
        long nowNs = System.nanoTime();
        for (Used entry : used.values()) {
            if (entry.own() && entry.metric() instanceof CountingMeter meter) {
                meter.onTick(nowNs);
            } else if (entry.own() && entry.metric() instanceof RecentHistogram histogram) {
                histogram.onTick();
            }
        }
    }

    /** Stops the periodic task and removes the beans of all metrics in use. */
    @Override
    public void close() {
        ticks.cancel(false);
        used.keySet().forEach(this::remove);
    }
}
