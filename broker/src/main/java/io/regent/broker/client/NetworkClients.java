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

/** Creates Kafka's network client for connections to other brokers. */
public final class NetworkClients {
    private static final int CONNECTIONS_NEVER_IDLE = -1;
    private static final int ONE_IN_FLIGHT = 1;

    private NetworkClients() {}

    /**
     * A client with one request in flight to each broker.
     *
     * @param name of the client in the other brokers' logs
     * @param timeoutMs for connecting and for each answer
     * @param reconnectBackoffMs before another try to connect
     */
    public static NetworkClient create(
            String name, ListenerName listener, int timeoutMs, long reconnectBackoffMs, Time time, Metrics metrics) {
        return create(name, listener, timeoutMs, reconnectBackoffMs, SocketSettings.within(timeoutMs), time, metrics);
    }

    static NetworkClient create(
            String name,
            ListenerName listener,
            int timeoutMs,
            long reconnectBackoffMs,
            SocketSettings sockets,
            Time time,
            Metrics metrics) {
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
                reconnectBackoffMs,
                reconnectBackoffMs,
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
