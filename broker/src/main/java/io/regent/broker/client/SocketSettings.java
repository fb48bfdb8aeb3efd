package io.regent.broker.client;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;

/**
 * Settings for connections to other brokers. Immutable.
 *
 * @param receiveBufferBytes -1 for the operating system's default
 * @param setupTimeoutMs for the first attempt to connect; it doubles with each failure, up to {@code setupTimeoutMaxMs}
 * @param reconnectBackoffMs how long after a connection failure requests to that broker fail without a new attempt
 */
public record SocketSettings(
        int receiveBufferBytes, long setupTimeoutMs, long setupTimeoutMaxMs, long reconnectBackoffMs) {
    private static final long NO_BACKOFF = 0;

    /** The default buffer, a constant setup timeout and no reconnect back-off. */
    public static SocketSettings within(long timeoutMs) {
        return within(timeoutMs, NO_BACKOFF);
    }

    static SocketSettings within(long timeoutMs, long reconnectBackoffMs) {
        return new SocketSettings(Selectable.USE_DEFAULT_BUFFER_SIZE, timeoutMs, timeoutMs, reconnectBackoffMs);
    }

    /** The buffer is fixed only if it is configured: the system lets it grow far beyond Kafka's default of 64 KB. */
    public static SocketSettings ofFollowers(AbstractConfig config) {
        String buffer = ReplicationConfigs.REPLICA_SOCKET_RECEIVE_BUFFER_BYTES_CONFIG;
        boolean fixed = config.originals().containsKey(buffer) && config.getInt(buffer) > 0;
        return new SocketSettings(
                fixed ? config.getInt(buffer) : Selectable.USE_DEFAULT_BUFFER_SIZE,
                timeoutMs(config, ServerConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                timeoutMs(config, ServerConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                NO_BACKOFF);
    }

    /** The time for an attempt to connect after so many that failed. */
    long setupTimeoutMsAfter(int failures) {
        return new ExponentialBackoff(setupTimeoutMs, 2, setupTimeoutMaxMs, 0).backoff(failures);
    }

    /** A setup timeout of 0 would fail every connection, so the request timeout applies instead. */
    private static long timeoutMs(AbstractConfig config, String key) {
        long timeoutMs = config.getLong(key);
        return timeoutMs > 0 ? timeoutMs : config.getInt(ReplicationConfigs.REPLICA_SOCKET_TIMEOUT_MS_CONFIG);
    }
}
