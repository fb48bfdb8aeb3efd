package io.regent.broker.replica;

import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Decides when a produce request that waits for the ISR is done for one partition. Pure. */
public final class WriteCompletion {
    private WriteCompletion() {}

    /**
     * The records are committed once the high watermark has passed them. If too few replicas are in sync by then, they
     * stay in the log, and the producer gets NOT_ENOUGH_REPLICAS_AFTER_APPEND.
     *
     * @param endOffset the offset after the last appended record
     * @param leaderEpoch the epoch in which the records were appended. If this broker has followed another leader
     *     since, the records may be truncated, and the high watermark says nothing of them
     * @param leader empty when this broker does not lead the partition now
     * @return the error for the response, NONE for success; empty while the ISR has to catch up
     */
    public static Optional<Errors> result(long endOffset, int leaderEpoch, Optional<CommitProgress> leader) {
        if (leader.isEmpty() || leader.get().ledSince() > leaderEpoch) {
            return Optional.of(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        CommitProgress progress = leader.get();
        if (progress.highWatermark() < endOffset) {
            return Optional.empty();
        }
        return Optional.of(
                progress.inSyncReplicas() < progress.minInSyncReplicas()
                        ? Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND
                        : Errors.NONE);
    }
}
