package io.regent.broker.network;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;

/** Counts the connections of one listener by client software, under Kafka's name (KIP-511). Any thread may call it. */
final class SoftwareConnections {
    private final Metrics metrics;
    private final ListenerName listener;
    private final SoftwareLabels labels = new SoftwareLabels();
    private final Map<ClientInformation, AtomicInteger> counts = new ConcurrentHashMap<>();
    private boolean unregistered;

    SoftwareConnections(Metrics metrics, ListenerName listener) {
        this.metrics = metrics;
        this.listener = listener;
    }

    /** One connection, which counts from its first update until it is closed. */
    final class Counted {
        private final Supplier<ClientInformation> software;
        private AtomicInteger count = new AtomicInteger();
        private boolean closed;

        private Counted(Supplier<ClientInformation> software) {
            this.software = software;
        }

        synchronized void update() {
            if (!closed) {
                count.decrementAndGet();
                count = countOf(labels.of(software.get()));
                count.incrementAndGet();
            }
        }

        synchronized void close() {
            closed = true;
            count.decrementAndGet();
        }
    }

    Counted newConnection(Supplier<ClientInformation> software) {
        return new Counted(software);
    }

    private AtomicInteger countOf(ClientInformation label) {
        if (counts.putIfAbsent(label, new AtomicInteger()) == null) {
            // A reporter holds the registry's lock while it starts, and may be waiting for this very connection.
            Thread.ofPlatform().daemon().name("software-metric").start(() -> register(label));
        }
        return counts.get(label);
    }

    private synchronized void register(ClientInformation label) {
        if (!unregistered) {
            AtomicInteger count = counts.get(label);
            metrics.addMetricIfAbsent(nameOf(label), metrics.config(), (Gauge<Integer>) (config, nowMs) -> count.get());
        }
    }

    synchronized void unregister() {
        unregistered = true;
        counts.keySet().forEach(label -> metrics.removeMetric(nameOf(label)));
    }

    private MetricName nameOf(ClientInformation label) {
        return ConnectionMetrics.name("connections", listener, SoftwareLabels.tagsOf(label));
    }
}
