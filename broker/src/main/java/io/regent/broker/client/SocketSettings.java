package io.regent.broker.client;

import io.regent.common.net.HostResolver;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.server.config.ReplicationConfigs;

/**
 * Settings for connections to other brokers. Immutable.
 *
 * @param receiveBufferBytes -1 for the operating system's default
 * @param reconnectBackoffMs how long after a connection failure requests to that broker fail without a new attempt
 */
public record SocketSettings(int receiveBufferBytes, long reconnectBackoffMs, HostResolver resolver) {
    private static final long NO_BACKOFF = 0;

    /** The default buffer and no reconnect back-off. */
    public static final SocketSettings DEFAULT = withBackoff(NO_BACKOFF);

    static SocketSettings withBackoff(long reconnectBackoffMs) {
        return new SocketSettings(Selectable.USE_DEFAULT_BUFFER_SIZE, reconnectBackoffMs, HostResolver.SYSTEM);
    }

    /** The buffer is fixed only if it is configured: the system lets it grow far beyond Kafka's default of 64 KB. */
    public static SocketSettings ofFollowers(AbstractConfig config) {
        String buffer = ReplicationConfigs.REPLICA_SOCKET_RECEIVE_BUFFER_BYTES_CONFIG;
        boolean fixed = config.originals().containsKey(buffer) && config.getInt(buffer) > 0;
        return fixed ? new SocketSettings(config.getInt(buffer), NO_BACKOFF, HostResolver.SYSTEM) : DEFAULT;
    }
}
