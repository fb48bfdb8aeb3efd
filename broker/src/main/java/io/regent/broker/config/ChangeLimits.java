package io.regent.broker.config;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.storage.internals.log.CleanerConfig;

/** The limits that Apache Kafka sets on a dynamic change, beyond a valid result. Pure. */
final class ChangeLimits {
    /** Sizes of thread pools, which go up or down by a factor of two at a time. */
    private static final List<String> THREADS = List.of(
            ServerConfigs.NUM_IO_THREADS_CONFIG,
            SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG,
            ServerConfigs.BACKGROUND_THREADS_CONFIG,
            ReplicationConfigs.NUM_REPLICA_FETCHERS_CONFIG,
            ServerLogConfigs.NUM_RECOVERY_THREADS_PER_DATA_DIR_CONFIG,
            CleanerConfig.LOG_CLEANER_THREADS_PROP);

    /** With 0, no client could connect to revert the change. */
    private static final List<String> CONNECTIONS = List.of(
            SocketServerConfigs.MAX_CONNECTIONS_CONFIG, SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG);

    private static final long UNLIMITED = -1;

    private ChangeLimits() {}

    /** @throws ConfigException naming the key */
    static void check(AbstractConfig now, AbstractConfig next) {
        THREADS.forEach(key -> checkThreads(key, now.getInt(key), next.getInt(key)));
        GroupKeyChecks.contradictions(next).forEach((key, why) -> {
            if (!next.getInt(key).equals(now.getInt(key))) {
                throw new ConfigException(why);
            }
        });
        CONNECTIONS.forEach(key -> checkLimit(key, key, now, next));
        next.originals()
                .keySet()
                .forEach(key -> ListenerKey.parse(key)
                        .filter(ListenerKey::isLimit)
                        .ifPresent(own -> checkLimit(key, own.base(), now, next)));
        checkLocalRetention(RemoteLogManagerConfig.LOG_LOCAL_RETENTION_MS_PROP, now, next, retentionMs(next));
        checkLocalRetention(
                RemoteLogManagerConfig.LOG_LOCAL_RETENTION_BYTES_PROP,
                now,
                next,
                next.getLong(ServerLogConfigs.LOG_RETENTION_BYTES_CONFIG));
    }

    private static void checkLimit(String key, String base, AbstractConfig now, AbstractConfig next) {
        Object before = now.originals().getOrDefault(key, now.getInt(base));
        Object after = next.originals().get(key);
        if (after == null || after.equals(before)) {
            return;
        }
        if (THREADS.contains(base)) {
            checkThreads(key, number(key, before), number(key, after));
        } else if (number(key, after) <= 0) {
            throw new ConfigException(key, after, "it must be at least 1");
        }
    }

    private static int number(String key, Object value) {
        return (Integer) ConfigDef.parseType(key, value, ConfigDef.Type.INT);
    }

    private static void checkThreads(String key, int before, int after) {
        if (after == before) {
            return;
        }
        String failed = "Dynamic thread count update validation failed for " + key + "=" + after + ", value should ";
        if (after <= 0) {
            throw new ConfigException(failed + "be at least 1");
        }
        if (after < before / 2) {
            throw new ConfigException(failed + "be at least half the current value " + before);
        }
        if (after > before * 2) {
            throw new ConfigException(failed + "not be greater than double the current value " + before);
        }
    }

    /** Kafka's brokers in the same cluster would apply none of the stored values otherwise. */
    private static void checkLocalRetention(String key, AbstractConfig now, AbstractConfig next, long whole) {
        long local = next.getLong(key);
        if (local != now.getLong(key) && whole >= 0 && (local == UNLIMITED || local > whole)) {
            throw new ConfigException(key, local, "it must not exceed the retention of the whole log, " + whole);
        }
    }

    private static long retentionMs(AbstractConfig config) {
        Long millis = config.getLong(ServerLogConfigs.LOG_RETENTION_TIME_MILLIS_CONFIG);
        if (millis != null) {
            return millis;
        }
        Integer minutes = config.getInt(ServerLogConfigs.LOG_RETENTION_TIME_MINUTES_CONFIG);
        return minutes != null
                ? TimeUnit.MINUTES.toMillis(minutes)
                : TimeUnit.HOURS.toMillis(config.getInt(ServerLogConfigs.LOG_RETENTION_TIME_HOURS_CONFIG));
    }
}
