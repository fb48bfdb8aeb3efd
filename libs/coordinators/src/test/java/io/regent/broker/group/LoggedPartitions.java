package io.regent.broker.group;

import io.regent.broker.budget.StateBudget;
import io.regent.broker.group.port.OffsetsTopic;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.standby.StandbyLogs;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Partitions of {@code __consumer_offsets} on real logs. The test sets which are led, and when appends are replicated.
 */
final class LoggedPartitions implements OffsetsTopic, AutoCloseable {
    /** Keeps nothing, so that each load reads the log. */
    static final StandbyLogs NO_STANDBY = new StandbyLogs(partition -> Optional.empty(), 0, Time.SYSTEM);

    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final LogManager logs;
    private final Map<TopicPartition, Integer> led = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Runnable> listeners = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Integer> ledSince = new ConcurrentHashMap<>();
    volatile Runnable beforeAppend = () -> {};
    volatile boolean unreadable;
    volatile Runnable beforeRead = () -> {};
    volatile boolean replicating = true;

    volatile boolean onHold;
    volatile boolean tooFewInSync;

    LoggedPartitions(Path dir) {
        this(dir, Map.of());
    }

    LoggedPartitions(Path dir, Map<String, String> settings) {
        scheduler.startup();
        logs = new LogManager(
                LogManagerSettings.from(config(dir, 500, settings)),
                Time.SYSTEM,
                FakeClocks.of(Time.SYSTEM::milliseconds),
                scheduler,
                new IgnoredRefusals());
        logs.claim(1, "cluster");
        logs.startup(topic -> new Properties(), _ -> false, (logDir, partitions) -> {});
    }

    static GroupSettings settings(Path dir, int commitTimeoutMs, Map<String, String> more) {
        return new GroupSettings(
                config(dir, commitTimeoutMs, more), key -> !key.startsWith("group.share.") && !key.endsWith(".class"));
    }

    /** The message size limit is so large that a buffer of that size for each partition would fill the heap. */
    private static AbstractConfig config(Path dir, int commitTimeoutMs, Map<String, String> more) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "group.initial.rebalance.delay.ms", "0",
                "message.max.bytes", Integer.toString(256 << 20),
                "offsets.commit.timeout.ms", Integer.toString(commitTimeoutMs),
                "log.dirs", dir.toString()));
        properties.putAll(GroupKeys.NEWER_DEFAULTS);
        properties.putAll(more);
        ConfigDef keys = GroupKeys.define(new ConfigDef(AbstractKafkaConfig.CONFIG_DEF))
                .define(StateBudget.MAX_BYTES, ConfigDef.Type.LONG, 0L, ConfigDef.Importance.LOW, "")
                .define(GroupKeys.MAX_BYTES, ConfigDef.Type.LONG, 1_000_000L, ConfigDef.Importance.LOW, "");
        return new AbstractConfig(keys, properties, false);
    }

    void lead(TopicPartition partition, int leaderEpoch) {
        logs.getOrCreate(partition, Optional.empty(), true);
        ledSince.putIfAbsent(partition, leaderEpoch);
        led.put(partition, leaderEpoch);
    }

    void loseLeadership(TopicPartition partition) {
        led.remove(partition);
        ledSince.remove(partition);
    }

    @Override
    public long append(
            TopicPartition partition,
            int electedInEpoch,
            MemoryRecords records,
            short requiredAcks,
            VerificationGuard guard) {
        beforeAppend.run();
        PartitionLog log = leaderLog(partition)
                .filter(led -> ledSince.get(partition) <= electedInEpoch)
                .orElseThrow(() -> new NotLeaderOrFollowerException("not led"));
        if (requiredAcks == -1 && tooFewInSync) {
            throw new NotEnoughReplicasException("the leader is alone");
        }
        long first = log.appendAsLeader(records, led.get(partition), AppendOrigin.COORDINATOR, guard)
                .firstOffset();
        if (replicating) {
            replicate(partition);
        }
        return first;
    }

    /** The coordinator of the producer's transaction knows of the partition. */
    VerificationGuard verify(TopicPartition partition, long producerId) {
        return logs.getLog(partition).orElseThrow().producers().startVerification(producerId, 0, (short) 0);
    }

    /** All of the log is committed, by this leader or by the one that it follows. */
    void replicate(TopicPartition partition) {
        replicate(partition, log(partition).logEndOffset());
    }

    PartitionLog log(TopicPartition partition) {
        return logs.getLog(partition).orElseThrow();
    }

    void replicate(TopicPartition partition, long highWatermark) {
        log(partition).updateHighWatermark(highWatermark);
        Runnable listener = listeners.get(partition);
        if (listener != null) {
            listener.run();
        }
    }

    @Override
    public Optional<PartitionLog> leaderLog(TopicPartition partition) {
        beforeRead.run();
        if (unreadable) {
            throw new IllegalStateException("the disk does not answer");
        }
        return led.containsKey(partition) ? logs.getLog(partition) : Optional.empty();
    }

    @Override
    public boolean isOnHold(TopicPartition partition) {
        return onHold;
    }

    @Override
    public void addListener(TopicPartition partition, Runnable listener) {
        listeners.put(partition, listener);
    }

    @Override
    public void removeListener(TopicPartition partition, Runnable listener) {
        listeners.remove(partition, listener);
    }

    @Override
    public void close() throws Exception {
        logs.close();
        scheduler.shutdown();
    }

    private static final class IgnoredRefusals implements LogValidator.MetricsRecorder {
        @Override
        public void recordInvalidMagic() {}

        @Override
        public void recordInvalidOffset() {}

        @Override
        public void recordInvalidSequence() {}

        @Override
        public void recordInvalidChecksums() {}

        @Override
        public void recordNoKeyCompactedTopic() {}
    }
}
