package io.regent.view.metrics;

import io.regent.view.metrics.Exposition.MetricType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;

/** Metrics of Kafka's sensors: quotas, groups and connections. Any thread; one {@link Exposition} has one thread. */
final class SensorMetrics {
    /** The groups whose sensors belong to a user or a client. */
    private static final Set<String> QUOTAS = Set.of("Produce", "Fetch", "Request");

    private final Metrics sensors;

    SensorMetrics(Metrics sensors) {
        this.sensors = sensors;
    }

    void addTo(Exposition out) {
        sensors.metrics().forEach((name, metric) -> {
            if (valueOf(metric) instanceof Number value) {
                boolean quota = QUOTAS.contains(name.group()) && !name.tags().isEmpty();
                String full = quota
                        ? "kafka_server_quota_" + name.name()
                        : "kafka_server_" + name.group() + "_" + name.name();
                out.add(
                        // promtool objects to "ms" as a word of its own.
                        BeanName.metric(full.replace("-time-ms-", "-timems-")),
                        // Any suffix may occur, and the kind of a value is not known.
                        MetricType.UNTYPED,
                        help(name),
                        labels(name, quota),
                        value);
            }
        });
    }

    private static Object valueOf(KafkaMetric metric) {
        try {
            return metric.metricValue();
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static String help(MetricName name) {
        return name.description().isEmpty() ? name.name() + " of " + name.group() : name.description();
    }

    private static String labels(MetricName name, boolean quota) {
        Map<String, String> labels = new LinkedHashMap<>();
        if (quota) {
            labels.put("resource", name.group());
        }
        new TreeMap<>(name.tags()).forEach((key, value) -> labels.put(BeanName.label(key), value));
        return Exposition.labels(labels);
    }
}
