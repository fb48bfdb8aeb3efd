package io.regent.broker.network;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Meter;
import org.apache.kafka.common.network.ListenerName;

/**
 * The connections of one listener, under Kafka's names. Kafka has them for each network thread, and dashboards add
 * those up.
 */
record ConnectionMetrics(Sensor created, Sensor closed, SoftwareConnections bySoftware) {
    static ConnectionMetrics register(Metrics metrics, ListenerName listener, IntSupplier open) {
        metrics.addMetric(name("connection-count", listener), (Measurable) (config, nowMs) -> open.getAsInt());
        return new ConnectionMetrics(
                meter(metrics, "connection-creation", listener),
                meter(metrics, "connection-close", listener),
                new SoftwareConnections(metrics, listener));
    }

    void unregister(Metrics metrics, ListenerName listener) {
        metrics.removeMetric(name("connection-count", listener));
        metrics.removeSensor(created.name());
        metrics.removeSensor(closed.name());
        bySoftware.unregister();
    }

    private static Sensor meter(Metrics metrics, String name, ListenerName listener) {
        Sensor sensor = metrics.sensor(name + ":" + listener.value());
        sensor.add(new Meter(name(name + "-rate", listener), name(name + "-total", listener)));
        return sensor;
    }

    private static MetricName name(String name, ListenerName listener) {
        return name(name, listener, Map.of());
    }

    static MetricName name(String name, ListenerName listener, Map<String, String> moreTags) {
        Map<String, String> tags = new TreeMap<>(moreTags);
        tags.put("listener", listener.value());
        tags.put("networkProcessor", "0");
        return new MetricName(name, "socket-server-metrics", "Connections of a listener", tags);
    }
}
