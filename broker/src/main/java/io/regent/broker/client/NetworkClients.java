package io.regent.broker.client;

import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/** Creates the network client of every connection from this broker to another one. Only {@link BlockingSender} uses it. */
final class NetworkClients {
    private static final int CONNECTIONS_NEVER_IDLE = -1;
    private static final int ONE_IN_FLIGHT = 1;

    private NetworkClients() {}

    /** A client with one request in flight to each broker. {@code name} is its client id. */
    static NetworkClient create(
            String name, ListenerName listener, int timeoutMs, SocketSettings sockets, Time time, Metrics metrics) {
        LogContext logContext = new LogContext("[" + name + "] ");
        PlaintextChannelBuilder channels = new PlaintextChannelBuilder(listener);
        channels.configure(Map.of());
        Selector selector = new Selector(
                NetworkReceive.UNLIMITED,
                CONNECTIONS_NEVER_IDLE,
                metrics,
                time,
                name,
                Map.of(),
                false,
                channels,
                logContext);
        return new NetworkClient(
                selector,
                new ManualMetadataUpdater(),
                name,
                ONE_IN_FLIGHT,
                sockets.reconnectBackoffMs(),
                sockets.reconnectBackoffMs(),
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                sockets.receiveBufferBytes(),
                timeoutMs,
                sockets.setupTimeoutMs(),
                sockets.setupTimeoutMaxMs(),
                time,
                true,
                new ApiVersions(),
                logContext,
                MetadataRecoveryStrategy.NONE);
    }
}
