package io.regent.broker.replica.control;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps high watermarks across restarts, in {@code replication-offset-checkpoint}. Any thread may call it. A partition
 * that no LeaderAndIsr has named yet keeps the high watermark of the last run.
 */
final class HighWatermarkCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(HighWatermarkCheckpoints.class);

    private final LogManager logs;
    private final Map<TopicPartition, Long> ofLastRun = new ConcurrentHashMap<>();

    HighWatermarkCheckpoints(LogManager logs) {
        this.logs = logs;
    }

    /** Reads the checkpoints of the last run; once, after the logs are loaded. */
    void load() {
        ofLastRun.putAll(logs.readHighWatermarks());
    }

    /** Opens or creates a partition's log with the watermark it last had, in this run or in the one before. */
    PartitionLog open(TopicPartition partition, Optional<Uuid> topicId, boolean isNew) {
        PartitionLog log = logs.getOrCreate(partition, topicId, isNew);
        log.updateHighWatermark(Math.max(log.highWatermark(), ofLastRun.getOrDefault(partition, 0L)));
        return log;
    }

    /** Forgets the high watermark of the last run: the partition's log is open now, or deleted. */
    void forget(TopicPartition partition) {
        ofLastRun.remove(partition);
    }

    /** Writes all watermarks; the log manager handles disk errors. */
    synchronized void write() {
        try {
            logs.writeHighWatermarks(log -> ofLastRun.getOrDefault(log.topicPartition(), log.highWatermark()));
        } catch (RuntimeException e) {
            LOG.error("Failed to checkpoint the high watermarks", e);
        }
    }
}
