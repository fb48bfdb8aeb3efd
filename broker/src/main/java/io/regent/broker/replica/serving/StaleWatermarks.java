package io.regent.broker.replica.serving;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.replica.LeaderState;
import io.regent.broker.replica.Partition;
import java.util.Optional;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Keeps a consumer from a replica that knows less than the consumer has already seen. A follower learns the high
 * watermark one fetch after its leader, so that of a new leader is at first below its predecessor's.
 *
 * <p>Until a new leader's high watermark has reached the log end of the election, ListOffsets returns a retriable error
 * in every version, and a consumer's fetch waits. If that wait ends early, the partition has no records and no error,
 * because KafkaJS discards a whole response for one error. Its high watermark is then the awaited one, so that no
 * consumer stops before the end. A consumer that is not beyond the high watermark is served anyway after five seconds,
 * or while the ISR is below its minimum.
 *
 * <p>A follower lowers its high watermark only when it truncates. It serves consumers only while it is in the ISR, and
 * after a start only once it has caught up. Consumers that are beyond its high watermark wait. A fenced leader does not
 * call a position beyond its log end out of range. These rules do not apply to the fetches with which the controller
 * and tools compare replicas.
 */
record StaleWatermarks(int brokerId, MetadataCache metadata) {
    /** If a new leader's followers take longer, they have failed, and old records must be readable without them. */
    private static final long MAX_TAKEOVER_MS = 5_000;

    /**
     * Returns the offset that the high watermark must reach before a consumer at this position gets records.
     *
     * @throws org.apache.kafka.common.errors.NotLeaderOrFollowerException if the consumer should look for the leader
     */
    long awaitedOffset(Partition partition, PartitionLog log, long position, long nowMs) {
        Optional<LeaderState> leader = partition.leaderState();
        // A follower outside the ISR may have stopped copying, and its consumers would starve without an error.
        if (leader.isEmpty() && (!partition.hasCaughtUp() || isOutsideIsr(partition))) {
            throw partition.notLeader();
        }
        if (position > log.logEndOffset()) {
            // Only a replica with all committed records may declare a position out of range.
            if (leader.isPresent() && partition.isFenced()) {
                throw partition.notLeader();
            }
            return 0;
        }
        if (position < log.logStartOffset()) {
            return 0;
        }
        if (leader.isEmpty()) {
            return position;
        }
        LeaderState.Takeover takeover = leader.get().takeover();
        boolean advancesSoon = nowMs - takeover.atMs() < MAX_TAKEOVER_MS && !partition.isUnderMinIsr();
        return advancesSoon ? takeover.endOffset() : Math.min(position, takeover.endOffset());
    }

    /**
     * Whether the position may come from a leader that has replaced this one unnoticed, as during a pause. It is then
     * out of range only if {@link LeaderState#confirm} succeeds. A consumer that sends leader epochs names the
     * successor's, and is refused for that.
     */
    static boolean mayHaveReadFromSuccessor(Partition partition, PartitionLog log, FetchRequest.PartitionData wanted) {
        return wanted.currentLeaderEpoch.isEmpty()
                && wanted.lastFetchedEpoch.isEmpty()
                && wanted.fetchOffset > log.logEndOffset()
                && partition.leaderState().isPresent();
    }

    private boolean isOutsideIsr(Partition partition) {
        return metadata.current()
                .partition(partition.topicPartition())
                .filter(announced -> !announced.isr().contains(brokerId))
                .isPresent();
    }
}
