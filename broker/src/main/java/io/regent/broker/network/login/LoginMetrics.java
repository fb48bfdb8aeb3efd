package io.regent.broker.network.login;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.CumulativeSum;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Meter;
import org.apache.kafka.common.network.ListenerName;

/** The logins of one listener, under Kafka's names. Nothing is recorded before {@link #register}. Any thread. */
final class LoginMetrics implements AutoCloseable {
    private enum Event {
        SUCCESSFUL_AUTHENTICATION,
        SUCCESSFUL_AUTHENTICATION_NO_REAUTH,
        SUCCESSFUL_REAUTHENTICATION,
        FAILED_AUTHENTICATION,
        FAILED_REAUTHENTICATION,
        REAUTHENTICATION_LATENCY,
        EXPIRED_CONNECTIONS_KILLED
    }

    private final ListenerName listener;

    @GuardedBy("this")
    private final Map<Event, Sensor> sensors = new EnumMap<>(Event.class);

    @GuardedBy("this")
    private Metrics registry;

    LoginMetrics(ListenerName listener) {
        this.listener = listener;
    }

    synchronized void register(Metrics metrics) {
        registry = metrics;
        for (Event event : Event.values()) {
            String base = event.name().toLowerCase(Locale.ROOT).replace('_', '-');
            Sensor sensor = metrics.sensor(base + ":" + listener.value());
            switch (event) {
                case SUCCESSFUL_AUTHENTICATION_NO_REAUTH -> sensor.add(name(base + "-total"), new CumulativeSum());
                case EXPIRED_CONNECTIONS_KILLED -> sensor.add(name(base + "-count"), new CumulativeSum());
                case REAUTHENTICATION_LATENCY -> {
                    sensor.add(name(base + "-avg"), new Avg());
                    sensor.add(name(base + "-max"), new Max());
                }
                default -> sensor.add(new Meter(name(base + "-rate"), name(base + "-total")));
            }
            sensors.put(event, sensor);
        }
    }

    private MetricName name(String name) {
        return new MetricName(
                name,
                "socket-server-metrics",
                "Logins of a listener",
                new TreeMap<>(Map.of("listener", listener.value(), "networkProcessor", "0")));
    }

    void authenticated(boolean clientCanReauthenticate) {
        record(Event.SUCCESSFUL_AUTHENTICATION, 1);
        if (!clientCanReauthenticate) {
            record(Event.SUCCESSFUL_AUTHENTICATION_NO_REAUTH, 1);
        }
    }

    void reauthenticated(long latencyMs) {
        record(Event.SUCCESSFUL_REAUTHENTICATION, 1);
        record(Event.REAUTHENTICATION_LATENCY, latencyMs);
    }

    void failed(boolean reauthentication) {
        record(reauthentication ? Event.FAILED_REAUTHENTICATION : Event.FAILED_AUTHENTICATION, 1);
    }

    void expired() {
        record(Event.EXPIRED_CONNECTIONS_KILLED, 1);
    }

    private synchronized void record(Event event, long value) {
        Sensor sensor = sensors.get(event);
        if (sensor != null) {
            sensor.record((double) value);
        }
    }

    @Override
    public synchronized void close() {
        sensors.values().forEach(sensor -> registry.removeSensor(sensor.name()));
        sensors.clear();
    }
}
