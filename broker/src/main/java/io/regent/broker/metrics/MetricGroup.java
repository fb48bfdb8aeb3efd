package io.regent.broker.metrics;

import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * The metrics of one type of beans in Kafka's registry, which are removed together. A metric is created by the first
 * call with its name. Callers should keep it, because a lookup is slow. Any thread may call it.
 */
public final class MetricGroup implements AutoCloseable {
    private record Bean(String name, Map<String, String> tags) {}

    private final KafkaMetricsGroup group;
    private final Set<Bean> beans = ConcurrentHashMap.newKeySet();

    public MetricGroup(String domain, String type) {
        group = new KafkaMetricsGroup(domain, type);
    }

    public void gauge(String name, Supplier<?> value) {
        beans.add(new Bean(name, Map.of()));
        group.newGauge(name, value);
    }

    public Meter meter(String name, String eventType, Map<String, String> tags) {
        beans.add(new Bean(name, tags));
        return group.newMeter(name, eventType, TimeUnit.SECONDS, tags);
    }

    /** The percentiles favour the last minutes, as Kafka's do. */
    public Histogram histogram(String name, Map<String, String> tags) {
        beans.add(new Bean(name, tags));
        return group.newHistogram(name, true, tags);
    }

    public void remove(String name, Map<String, String> tags) {
        if (beans.remove(new Bean(name, tags))) {
            group.removeMetric(name, tags);
        }
    }

    @Override
    public void close() {
        beans.forEach(bean -> remove(bean.name(), bean.tags()));
    }
}
