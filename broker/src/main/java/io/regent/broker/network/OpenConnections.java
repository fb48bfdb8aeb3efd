package io.regent.broker.network;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The admitted connections of all listeners. Any thread may call it. */
final class OpenConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);

    private record Open(ListenerName listener, Connection connection) {}

    private record Candidate(Channel channel, long lastReadNs) {}

    private final Map<Channel, Open> open = new ConcurrentHashMap<>();

    private final Map<ListenerName, ConnectionMetrics> metrics = new ConcurrentHashMap<>();

    void measure(ListenerName listener, Metrics sensors) {
        metrics.put(listener, ConnectionMetrics.register(sensors, listener, () -> count(listener)));
    }

    void stopMeasuring(ListenerName listener, Metrics sensors) {
        metrics.remove(listener).unregister(sensors, listener);
    }

    /** Keeps a connection until it is closed. */
    void add(Channel channel, ListenerName listener, Connection connection) {
        Optional<ConnectionMetrics> measured = Optional.ofNullable(metrics.get(listener));
        measured.ifPresent(sensors -> sensors.created().record());
        open.put(channel, new Open(listener, connection));
        var _ = channel.closeFuture().addListener(closed -> {
            open.remove(channel);
            measured.ifPresent(sensors -> sensors.closed().record());
        });
        measured.ifPresent(sensors -> countBySoftware(channel, connection.decoder(), sensors.bySoftware()));
    }

    private static void countBySoftware(Channel channel, RequestDecoder decoder, SoftwareConnections bySoftware) {
        SoftwareConnections.Counted counted = bySoftware.newConnection(decoder::software);
        decoder.watchSoftware(counted::update);
        var _ = channel.closeFuture().addListener(closed -> counted.close());
    }

    /** Keeps a late registration from leaving a bean behind, once the server has closed. */
    void stopCountingBySoftware() {
        metrics.values().forEach(listener -> listener.bySoftware().unregister());
    }

    int queuedResponses() {
        return open.values().stream()
                .mapToInt(one -> one.connection().queuedResponses())
                .sum();
    }

    void abandonWaitingClients() {
        open.values().forEach(one -> one.connection().abandonIfWaiting());
    }

    int count(ListenerName listener) {
        return (int) open.values().stream()
                .filter(one -> one.listener().equals(listener))
                .count();
    }

    /**
     * Closes the clients' connections that have been idle longest, when brokers need their slots or the limit was
     * lowered.
     */
    synchronized void closeBeyond(NetworkSettings settings) {
        int excess = open.size() - settings.connectionLimits().maxConnections();
        if (excess <= 0) {
            return;
        }
        List<ListenerName> exempt = settings.listeners().stream()
                .filter(ListenerSettings::reserved)
                .map(ListenerSettings::name)
                .toList();
        List<Candidate> candidates = new ArrayList<>();
        open.forEach((channel, one) -> {
            if (!exempt.contains(one.listener()) && !one.connection().isOfBroker()) {
                candidates.add(new Candidate(channel, one.connection().peer().lastReadNs()));
            }
        });
        candidates.stream()
                .sorted(Comparator.comparingLong(Candidate::lastReadNs))
                .limit(excess)
                .map(Candidate::channel)
                .forEach(channel -> {
                    LOG.info("Closing the connection from {}: max.connections is exceeded", channel.remoteAddress());
                    open.remove(channel);
                    var _ = channel.close();
                });
    }
}
