package io.regent.broker.replica.serving;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionReader;
import io.regent.broker.replica.ReplicationThrottles;
import java.util.OptionalInt;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogReadInfo;

/**
 * A partition as one read found it. Any thread may compare it with the present state, without a lock.
 *
 * @param log the one that was read: a position means nothing in a log that has replaced it
 * @param position of the fetch offset
 * @param end the offset up to which this kind of reader could read
 * @param withheld whether nothing was read, because the high watermark has not reached {@code end} yet, or because of
 *     damage
 */
record LogView(
        Partition partition,
        PartitionLog log,
        int leaderEpoch,
        FetchIsolation isolation,
        LogOffsetMetadata position,
        long highWatermark,
        long end,
        boolean withheld) {

    /** The {@code end} of a view that waits for a repair, which no high watermark reaches. */
    private static final long REPAIR = Long.MAX_VALUE;

    static LogView of(
            Partition partition, PartitionLog log, int leaderEpoch, FetchIsolation isolation, LogReadInfo read) {
        long end = switch (isolation) {
            case LOG_END -> read.logEndOffset;
            case HIGH_WATERMARK -> read.highWatermark;
            case TXN_COMMITTED -> read.lastStableOffset;
        };
        return new LogView(
                partition,
                log,
                leaderEpoch,
                isolation,
                read.fetchedData.fetchOffsetMetadata,
                read.highWatermark,
                end,
                false);
    }

    /** The view of a consumer that waits for the high watermark to reach an offset. */
    static LogView awaiting(Partition partition, PartitionLog log, int leaderEpoch, long highWatermark, long offset) {
        return new LogView(
                partition,
                log,
                leaderEpoch,
                FetchIsolation.HIGH_WATERMARK,
                LogOffsetMetadata.UNKNOWN_OFFSET_METADATA,
                highWatermark,
                offset,
                true);
    }

    /** The view of a consumer that has met damage. */
    static LogView awaitingRepair(Partition partition, PartitionLog log) {
        return awaiting(partition, log, partition.leaderEpoch(), log.highWatermark(), REPAIR);
    }

    private boolean isRepaired() {
        return end == REPAIR && log.damage().isSound();
    }

    /** Whether another read would find something else. */
    boolean isOutdated() {
        return isReplaced()
                || isRepaired()
                || partition.leaderEpoch() != leaderEpoch
                || log.highWatermark() != highWatermark
                || (isolation == FetchIsolation.LOG_END && log.logEndOffset() != end)
                || (isolation == FetchIsolation.TXN_COMMITTED && log.lastStableOffset() != end);
    }

    /** The replica was removed, or has moved to another directory. */
    private boolean isReplaced() {
        return log == null || partition.log().orElse(null) != log;
    }

    /**
     * The bytes that a read would yield by now; empty if the fetch must complete, whatever its other partitions have.
     */
    OptionalInt availableBytes(FetchParams params, FetchRequest.PartitionData wanted, ReplicationThrottles throttles) {
        try {
            if (isReplaced() || isRepaired()) {
                return OptionalInt.empty();
            }
            if (partition.leaderEpoch() != leaderEpoch || (params.fetchOnlyLeader() && !partition.isLeader())) {
                new PartitionReader(partition).logFor(wanted.currentLeaderEpoch, params.fetchOnlyLeader());
            }
            if (withheld) {
                return log.highWatermark() < end ? OptionalInt.of(0) : OptionalInt.empty();
            }
            if (params.isFromFollower() && throttles.holdsBackServing(partition, params.replicaId)) {
                return OptionalInt.of(0);
            }
            return FetchCompletion.availableBytes(position, presentEnd(), wanted.maxBytes);
        } catch (RuntimeException e) {
            // The next read reports the error to the reader. The thread that asks may be a producer's.
            return OptionalInt.empty();
        }
    }

    /** The bytes from the fetch offset to the end, or the largest int if they span segments or are unknown. */
    int backlogBytes() {
        try {
            return FetchCompletion.availableBytes(position, presentEnd(), Integer.MAX_VALUE)
                    .orElse(Integer.MAX_VALUE);
        } catch (RuntimeException e) {
            // The next read reports the error, for this partition alone.
            return Integer.MAX_VALUE;
        }
    }

    private LogOffsetMetadata presentEnd() {
        return switch (isolation) {
            case LOG_END -> log.logEndOffsetMetadata();
            case HIGH_WATERMARK -> log.offsetSnapshot().highWatermark;
            case TXN_COMMITTED -> log.offsetSnapshot().lastStableOffset;
        };
    }
}
