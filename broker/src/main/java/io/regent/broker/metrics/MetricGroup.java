package io.regent.broker.metrics;

import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import com.yammer.metrics.stats.Sample;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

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
        gauge(name, value, Map.of());
    }

    public void gauge(String name, Supplier<?> value, Map<String, String> tags) {
        beans.add(new Bean(name, tags));
        group.newGauge(name, value, tags);
    }

    public Meter meter(String name, String eventType, Map<String, String> tags) {
        beans.add(new Bean(name, tags));
        return group.newMeter(name, eventType, TimeUnit.SECONDS, tags);
    }

    /** The percentiles favour the last minutes, as Kafka's do. */
    public Histogram histogram(String name, Map<String, String> tags) {
        beans.add(new Bean(name, tags));
        // Reporters need Yammer's own class, but its final release has no public way to give that another sample.
        try {
            Constructor<Histogram> create = Histogram.class.getDeclaredConstructor(Sample.class);
            Method register = MetricsRegistry.class.getDeclaredMethod("getOrAdd", MetricName.class, Metric.class);
            create.setAccessible(true);
            register.setAccessible(true);
            Histogram histogram = create.newInstance(new DecayingSample(System::nanoTime, new SplittableRandom()));
            return (Histogram)
                    register.invoke(KafkaYammerMetrics.defaultRegistry(), group.metricName(name, tags), histogram);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot register the histogram " + name, e);
        }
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
