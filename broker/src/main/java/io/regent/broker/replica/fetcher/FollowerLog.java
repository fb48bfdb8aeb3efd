package io.regent.broker.replica.fetcher;

import io.regent.broker.log.FollowerAppend;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.batch.ConfirmedBatches;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.replica.Partition;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to and truncates one partition's log as a follower, in one leader epoch. Any thread may use it. Each of its
 * methods throws {@link FencedLeaderEpochException} when the replica has left that epoch or a later assignment has
 * taken it over, and has done nothing then.
 *
 * @param assignment see {@link io.regent.broker.replica.FetcherFence}
 */
public record FollowerLog(Partition partition, LogManager logs, int leaderEpoch, long assignment) {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionReplication.class);

    /**
     * Appends records from the leader, and takes over its high watermark and log start. It stops before the first batch
     * of a newer leader epoch: a leader that was replaced while it built the response may have sent records that it got
     * as a follower.
     */
    public LogAppendInfo replicate(MemoryRecords records, long leaderHighWatermark, long leaderLogStart) {
        return whileFollowing(log -> {
            LogAppendInfo info = FollowerAppend.append(
                    log, ConfirmedBatches.of(records, leaderHighWatermark), leaderEpoch, this::restartAt);
            // A new leader's high watermark may lag behind its predecessor's, but committed records stay committed.
            if (Math.min(leaderHighWatermark, log.logEndOffset()) > log.highWatermark()) {
                log.updateHighWatermark(leaderHighWatermark);
            }
            if (leaderLogStart > log.logStartOffset()) {
                log.maybeIncrementLogStartOffset(leaderLogStart, LogStartOffsetIncrementReason.LeaderOffsetIncremented);
            }
            return info;
        });
    }

    /** Truncates the log so that it ends at {@code offset}, or at the start of a gap before it. */
    public void truncateTo(long offset) {
        whileFollowing(log -> {
            if (offset < log.highWatermark()) {
                // This is legal after an unclean election or a leader's power cut, and a follower learns of neither.
                LOG.warn(
                        "Truncating {} to {}, below its high watermark {}: committed records are discarded",
                        topicPartition(),
                        offset,
                        log.highWatermark());
            }
            logs.truncateTo(Map.of(topicPartition(), log.truncationPointFor(offset)));
            return log;
        });
    }

    /** Empties the log to begin at {@code offset}. */
    void truncateFullyAndStartAt(long offset) {
        whileFollowing(log -> {
            restartAt(offset);
            return log;
        });
    }

    private void restartAt(long offset) {
        logs.truncateFullyAndStartAt(topicPartition(), offset);
    }

    private TopicPartition topicPartition() {
        return partition.topicPartition();
    }

    /**
     * Runs work during which the replica keeps its role and its directory, and no other fetcher writes. Calls may be
     * nested.
     */
    <T> T whileFollowing(Function<PartitionLog, T> work) {
        return partition.fetcherFence().step(assignment, () -> inLeaderEpoch(work));
    }

    private <T> T inLeaderEpoch(Function<PartitionLog, T> work) {
        return partition.underRead(() -> {
            if (partition.isLeader()
                    || partition.leaderEpoch() != leaderEpoch
                    || partition.log().isEmpty()) {
                throw new FencedLeaderEpochException(topicPartition() + " has moved from leader epoch " + leaderEpoch
                        + " to " + partition.leaderEpoch());
            }
            return work.apply(partition.log().get());
        });
    }
}
