package io.regent.broker.replica.fetcher;

import io.regent.broker.log.PartitionLog;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.RecordBatch;

/**
 * How far a follower has fetched one partition. Immutable.
 *
 * @param assignment the number under which the fetcher got the partition
 * @param offset of the next record; {@link #NOT_STARTED} until the end of its log was read
 * @param lastFetchedEpoch the leader epoch of the last record held, by which the leader detects a diverged log
 * @param failures consecutive failed fetches
 * @param notBeforeMs when it may be fetched again
 * @param lag how many records the leader's high watermark is beyond the follower's log end, or {@link #UNKNOWN_LAG}
 */
record FetchState(
        Optional<Uuid> topicId,
        int leaderEpoch,
        long assignment,
        long offset,
        Optional<Integer> lastFetchedEpoch,
        int failures,
        long notBeforeMs,
        long lag) {

    private static final long NOT_STARTED = -1;
    private static final long UNKNOWN_LAG = -1;

    static FetchState of(FetchTarget target, long assignment) {
        return new FetchState(
                target.topicId(),
                target.leaderEpoch(),
                assignment,
                NOT_STARTED,
                Optional.empty(),
                0,
                0,
                target.member() ? 0 : UNKNOWN_LAG);
    }

    boolean isStarted() {
        return offset != NOT_STARTED;
    }

    boolean isFor(FetchTarget target) {
        return leaderEpoch == target.leaderEpoch() && topicId.equals(target.topicId());
    }

    FollowerSession.Position position(long logStartOffset, boolean isShort, boolean isDamaged) {
        return new FollowerSession.Position(
                topicId.orElse(Uuid.ZERO_UUID),
                leaderEpoch,
                offset,
                lastFetchedEpoch.orElse(RecordBatch.NO_PARTITION_LEADER_EPOCH),
                logStartOffset,
                isShort,
                isDamaged);
    }

    /** Whether the leader has, or may have, records that consumers see and this follower lacks. */
    boolean lagging() {
        return lag != 0;
    }

    /** Whether a fetch in either state requests the same. */
    boolean isSamePosition(FetchState other) {
        return offset == other.offset && lastFetchedEpoch.equals(other.lastFetchedEpoch);
    }

    /** At the end of the log. */
    FetchState atEndOf(PartitionLog log) {
        return at(log.logEndOffset(), latestEpoch(log));
    }

    private static Optional<Integer> latestEpoch(PartitionLog log) {
        return log.latestEpoch().isPresent() ? Optional.of(log.latestEpoch().getAsInt()) : Optional.empty();
    }

    FetchState at(long nextOffset, Optional<Integer> epoch) {
        return new FetchState(topicId, leaderEpoch, assignment, nextOffset, epoch, 0, 0, lag);
    }

    /** @param againMs when it may be tried again */
    FetchState failed(long againMs) {
        return new FetchState(topicId, leaderEpoch, assignment, offset, lastFetchedEpoch, failures + 1, againMs, lag);
    }

    /** After a fetch whose response had the leader's high watermark. */
    FetchState withLeaderHighWatermark(long leaderHighWatermark) {
        return new FetchState(
                topicId,
                leaderEpoch,
                assignment,
                offset,
                lastFetchedEpoch,
                failures,
                notBeforeMs,
                Math.max(0, leaderHighWatermark - offset));
    }
}
