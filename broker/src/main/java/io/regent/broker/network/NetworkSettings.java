package io.regent.broker.network;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.ServerConfigs;

/** The request server's settings, named after Kafka's keys. Immutable. */
public record NetworkSettings(
        List<ListenerSettings> listeners,
        ConnectionLimits connectionLimits,
        int numNetworkThreads,
        int numIoThreads,
        int queuedMaxRequests,
        long queuedMaxRequestBytes,
        int socketRequestMaxBytes,
        int socketSendBufferBytes,
        int socketReceiveBufferBytes,
        int socketListenBacklogSize,
        long connectionsMaxIdleMs) {

    public static NetworkSettings of(
            AbstractConfig config,
            List<Endpoint> listeners,
            ListenerName interBroker,
            Optional<ListenerName> controlPlane) {
        Set<ListenerName> ofNodes =
                controlPlane.map(name -> Set.of(interBroker, name)).orElse(Set.of(interBroker));
        // Clients that have no listener of their own use the inter-broker listener.
        Set<ListenerName> reserved = listeners.size() > ofNodes.size()
                ? ofNodes
                : controlPlane.map(Set::of).orElse(Set.of());
        return new NetworkSettings(
                listeners.stream()
                        .map(endpoint -> ListenerSettings.of(config, endpoint, ofNodes, reserved))
                        .toList(),
                ConnectionLimits.of(config),
                config.getInt(SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG),
                config.getInt(ServerConfigs.NUM_IO_THREADS_CONFIG),
                config.getInt(SocketServerConfigs.QUEUED_MAX_REQUESTS_CONFIG),
                config.getLong(SocketServerConfigs.QUEUED_MAX_BYTES_CONFIG),
                config.getInt(SocketServerConfigs.SOCKET_REQUEST_MAX_BYTES_CONFIG),
                bufferBytes(config, SocketServerConfigs.SOCKET_SEND_BUFFER_BYTES_CONFIG),
                bufferBytes(config, SocketServerConfigs.SOCKET_RECEIVE_BUFFER_BYTES_CONFIG),
                config.getInt(SocketServerConfigs.SOCKET_LISTEN_BACKLOG_SIZE_CONFIG),
                config.getLong(SocketServerConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG));
    }

    /**
     * A socket's buffer is fixed only if it is configured: the system lets it grow far beyond Kafka's default of 100
     * KB.
     */
    private static int bufferBytes(AbstractConfig config, String key) {
        int bytes = config.getInt(key);
        return config.originals().containsKey(key) ? bytes : Selectable.USE_DEFAULT_BUFFER_SIZE;
    }

    ListenerSettings listener(ListenerName name) {
        return listeners.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
