package io.regent.broker.replica.serving;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.replica.LeaderState;
import io.regent.broker.replica.Partition;
import java.util.Optional;

/**
 * Keeps a consumer from a replica that knows less than the consumer has already seen. A follower learns the high
 * watermark one fetch after its leader, so that of a new leader is at first below its predecessor's.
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

    private boolean isOutsideIsr(Partition partition) {
        return metadata.current()
                .partition(partition.topicPartition())
                .filter(announced -> !announced.isr().contains(brokerId))
                .isPresent();
    }
}
