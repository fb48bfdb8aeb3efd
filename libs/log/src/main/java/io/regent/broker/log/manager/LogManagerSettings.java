package io.regent.broker.log.manager;

import io.regent.broker.log.directory.LogDirList;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;

/**
 * The configuration of a log manager, at start and after each change. Immutable; any thread may read it.
 *
 * @param logDirs the entries of log.dirs; none on a node that stores nothing, where no log can be made
 * @param recoveryThreadsPerDir num.recovery.threads.per.data.dir if it is set, and otherwise the number of cores
 * @param closingThreadsPerDir the same setting, with a higher default on small machines
 * @param defaultLogConfig what a topic without its own configuration gets
 */
public record LogManagerSettings(
        List<File> logDirs,
        int recoveryThreadsPerDir,
        int closingThreadsPerDir,
        LogConfig defaultLogConfig,
        Intervals intervals,
        Producers producers,
        CleanerConfig cleaner) {
    /** Closing mostly waits for flushes, and a disk serves concurrent ones together. */
    private static final int MIN_CLOSING_THREADS = 8;

    /** How often the periodic tasks run, in ms; the first time after {@code initialDelayMs}. */
    public record Intervals(
            long initialDelayMs,
            long retentionCheckMs,
            long flushCheckMs,
            long recoveryPointCheckpointMs,
            long logStartCheckpointMs) {}

    /** Limits on what is remembered of producers, in ms. */
    public record Producers(
            int expirationMs, int expirationCheckMs, boolean transactionVerification, int maxTransactionTimeoutMs) {
        ProducerStateManagerConfig toManagerConfig() {
            return new ProducerStateManagerConfig(expirationMs, transactionVerification);
        }
    }

    public LogManagerSettings {
        logDirs = List.copyOf(logDirs);
    }

    /**
     * Reads Kafka's keys.
     *
     * @param config any configuration that defines the keys of Kafka's brokers
     * @throws org.apache.kafka.common.config.ConfigException naming the key, when a value is impossible
     */
    public static LogManagerSettings from(AbstractConfig config) {
        return new LogManagerSettings(
                LogDirList.of(config).stream()
                        .map(dir -> dir.toAbsolutePath().toFile())
                        .toList(),
                threadsPerDir(config, 1),
                threadsPerDir(config, MIN_CLOSING_THREADS),
                new LogConfig(TopicDefaults.of(config)),
                new Intervals(
                        config.getLong(ServerLogConfigs.LOG_INITIAL_TASK_DELAY_MS_CONFIG),
                        config.getLong(ServerLogConfigs.LOG_CLEANUP_INTERVAL_MS_CONFIG),
                        config.getLong(ServerLogConfigs.LOG_FLUSH_SCHEDULER_INTERVAL_MS_CONFIG),
                        config.getInt(ServerLogConfigs.LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS_CONFIG),
                        config.getInt(ServerLogConfigs.LOG_FLUSH_START_OFFSET_CHECKPOINT_INTERVAL_MS_CONFIG)),
                new Producers(
                        config.getInt(TransactionLogConfigs.PRODUCER_ID_EXPIRATION_MS_CONFIG),
                        config.getInt(TransactionLogConfigs.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS_CONFIG),
                        config.getBoolean(TransactionLogConfigs.TRANSACTION_PARTITION_VERIFICATION_ENABLE_CONFIG),
                        config.getInt(TransactionStateManagerConfigs.TRANSACTIONS_MAX_TIMEOUT_MS_CONFIG)),
                cleaner(config));
    }

    /** Returns these settings without log directories, for a node that stores no partitions. */
    public LogManagerSettings withoutLogDirs() {
        return new LogManagerSettings(
                List.of(),
                recoveryThreadsPerDir,
                closingThreadsPerDir,
                defaultLogConfig,
                intervals,
                producers,
                cleaner);
    }

    /** The parsed values of a topic: its own settings over the broker's defaults, which are not parsed again. */
    public Map<String, Object> topicValues(Properties overrides) {
        Map<String, Object> values = new HashMap<>(defaultLogConfig.values());
        TopicOverrides.usable(overrides, Optional.empty()).forEach((name, value) -> {
            ConfigDef.ConfigKey key = LogConfig.configKeys().get(name.toString());
            if (key != null) {
                values.put(key.name, ConfigDef.parseType(key.name, value, key.type));
            }
        });
        return values;
    }

    private static int threadsPerDir(AbstractConfig config, int minDefault) {
        String key = ServerLogConfigs.NUM_RECOVERY_THREADS_PER_DATA_DIR_CONFIG;
        int configured = config.getInt(key);
        return config.originals().containsKey(key)
                ? configured
                : Math.max(minDefault, Runtime.getRuntime().availableProcessors());
    }

    private static CleanerConfig cleaner(AbstractConfig config) {
        return new CleanerConfig(
                config.getInt(CleanerConfig.LOG_CLEANER_THREADS_PROP),
                config.getLong(CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_SIZE_PROP),
                config.getDouble(CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_LOAD_FACTOR_PROP),
                config.getInt(CleanerConfig.LOG_CLEANER_IO_BUFFER_SIZE_PROP),
                config.getInt(ServerConfigs.MESSAGE_MAX_BYTES_CONFIG),
                config.getDouble(CleanerConfig.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND_PROP),
                config.getLong(CleanerConfig.LOG_CLEANER_BACKOFF_MS_PROP),
                config.getBoolean(CleanerConfig.LOG_CLEANER_ENABLE_PROP));
    }
}
