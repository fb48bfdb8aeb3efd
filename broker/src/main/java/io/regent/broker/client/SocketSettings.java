package io.regent.broker.client;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;

/**
 * How connections to other brokers are made. Immutable.
 *
 * @param receiveBufferBytes -1 leaves it to the system
 * @param setupTimeoutMs for the first attempt to connect; it doubles with each failure, up to {@code setupTimeoutMaxMs}
 */
public record SocketSettings(int receiveBufferBytes, long setupTimeoutMs, long setupTimeoutMaxMs) {

    /** With the system's buffer and one timeout. */
    public static SocketSettings within(long timeoutMs) {
        return new SocketSettings(Selectable.USE_DEFAULT_BUFFER_SIZE, timeoutMs, timeoutMs);
    }

    /** The buffer is fixed only if it is configured: the system lets it grow far beyond Kafka's default of 64 KB. */
    public static SocketSettings ofFollowers(AbstractConfig config) {
        String buffer = ReplicationConfigs.REPLICA_SOCKET_RECEIVE_BUFFER_BYTES_CONFIG;
        boolean fixed = config.originals().containsKey(buffer) && config.getInt(buffer) > 0;
        return new SocketSettings(
                fixed ? config.getInt(buffer) : Selectable.USE_DEFAULT_BUFFER_SIZE,
                timeoutMs(config, ServerConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                timeoutMs(config, ServerConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG));
    }

    /** No connection could be made in no time, so the timeout of requests counts then. */
    private static long timeoutMs(AbstractConfig config, String key) {
        long timeoutMs = config.getLong(key);
        return timeoutMs > 0 ? timeoutMs : config.getInt(ReplicationConfigs.REPLICA_SOCKET_TIMEOUT_MS_CONFIG);
    }
}
