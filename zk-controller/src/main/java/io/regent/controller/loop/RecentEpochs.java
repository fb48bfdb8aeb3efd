package io.regent.controller.loop;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Reason;
import io.regent.controller.core.leadership.PlannedChanges;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers whose leader epochs have just changed, in a cluster that {@linkplain PlannedChanges#mayLackEpochs may have
 * records without epochs}. A follower may lack committed records then, so it must not lead. Used by the loop only, for
 * one term.
 */
final class RecentEpochs {
    /** How long a change counts. A follower of Kafka that learns an epoch before its leader pauses for a second. */
    static final long SETTLE_MS = 3_000;

    private record Change(long atMs, PartitionSet partitions) {}

    private final Deque<Change> changes = new ArrayDeque<>();

    /** When this term began. Its predecessor may have changed any epoch until then. */
    private long termStartMs;

    /** Notes a decision when it is made, and again when the brokers learn of it. */
    void note(Decision decision, long nowMs) {
        if (decision.beginsTerm()) {
            termStartMs = nowMs;
        }
        while (!changes.isEmpty() && nowMs - changes.getFirst().atMs() >= SETTLE_MS) {
            changes.removeFirst();
        }
        if (decision.beginsTerm()
                || !decision.image().protocol().mayHaveOldRecords()
                || decision.changes().isEmpty()) {
            return;
        }
        changes.add(new Change(
                nowMs,
                PartitionSet.lazily(() -> PartitionSet.of(decision.changes().stream()
                        .filter(change -> change.reason() != Reason.ISR_CHANGED)
                        .map(Decision.Change::partition)
                        .toList()))));
    }

    /** Returns for how long a planned change of the partition's leader must still wait. */
    long remainingMs(PartitionId partition, ClusterImage now, long nowMs) {
        if (!PlannedChanges.mayLackEpochs(now, now.state(partition))) {
            return 0;
        }
        long changedMs = changes.reversed().stream()
                .filter(change -> change.partitions().contains(partition))
                .mapToLong(Change::atMs)
                .findFirst()
                .orElse(termStartMs);
        return Math.max(0, changedMs + SETTLE_MS - nowMs);
    }
}
