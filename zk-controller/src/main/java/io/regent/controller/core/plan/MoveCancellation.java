package io.regent.controller.core.plan;

import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.event.PlanReadings;
import io.regent.controller.core.reassignment.Reassigner;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import java.util.Optional;

/**
 * Ends a running move of a cancelled plan. The move is reverted, unless the partition needs one of its new copies. Such
 * a move continues if it can end. If the move is stuck, the copy is kept and the plan does not wait for the move. Used
 * by one thread, for one step.
 */
record MoveCancellation(ClusterImage now, PlanHead head, PlanReadings readings, Reassigner reassigner) {

    sealed interface Result {}

    /** @param note an explanation for the operator, if the partition has not returned to its old replicas */
    record Ended(Optional<String> note) implements Result {}

    record Continues(Optional<String> obstacle) implements Result {}

    Result cancel(PartitionId partition) {
        boolean isForced = head.accepted().contains(PlanHead.Risk.REFUSED_WRITES);
        boolean mayWait = !isForced && !MoveState.isStuck(partition, now);
        if (!reassigner.isCancellable(partition)) {
            return mayWait ? new Continues(Optional.empty()) : leave(partition);
        }
        if (!isForced && SoundCopies.needsNewCopy(partition, now, readings)) {
            return mayWait
                    ? new Continues(Optional.of(
                            "cancelling it would leave only damaged replicas (cancel --force overrides this)"))
                    : leave(partition);
        }
        Optional<String> refusal =
                isForced ? revert(partition) : whyNotRevert(partition).or(() -> revert(partition));
        if (refusal.isEmpty()) {
            return new Ended(Optional.empty());
        }
        return mayWait ? new Continues(refusal) : keepCopies(partition);
    }

    /** Cancels the partition's reassignment. Returns the reason if the cancellation is refused. */
    private Optional<String> revert(PartitionId partition) {
        Outcome outcome = reassigner.alter(partition, Optional.empty());
        return outcome.isOk() ? Optional.empty() : Optional.of(outcome.message());
    }

    /**
     * Healing never gives up a complete copy for a replica that is still offline, whatever {@code min.insync.replicas}
     * allows.
     */
    private Optional<String> whyNotRevert(PartitionId partition) {
        Assignment assignment = now.assignment(partition);
        if (head.origin() == PlanHead.Origin.HEALING
                && assignment.adding().stream().anyMatch(now.state(partition).isr()::contains)
                && !assignment.removing().stream().allMatch(id -> now.isReplicaOnline(id, partition))) {
            return Optional.of("cancelling it would replace a complete copy by an offline one");
        }
        return MoveState.dropsNeededCopy(partition, assignment.origin(), now)
                .map(reason -> "cancelling " + reason + " (cancel --force overrides this)");
    }

    /**
     * Reassigns the partition to replicas that are in sync, which completes at once. If too few are in sync, the
     * reassignment is left running, because only a new plan can choose further replicas.
     */
    private Result keepCopies(PartitionId partition) {
        Assignment assignment = now.assignment(partition);
        Replicas inSync = assignment
                .origin()
                .union(assignment.adding())
                .filter(now.state(partition).isr()::contains);
        Replicas kept =
                Replicas.of(inSync.stream().limit(assignment.origin().size()).toArray());
        if (now.state(partition).hasLeader()
                && kept.size() == assignment.origin().size()
                && reassigner.alter(partition, Optional.of(kept)).isOk()) {
            return new Ended(Optional.of(partition + " has the replicas " + kept + " instead of " + assignment.origin()
                    + ", because it needs its new copy."));
        }
        return leave(partition);
    }

    private Result leave(PartitionId partition) {
        return new Ended(Optional.of(partition + " cannot return to its old replicas, and is still being reassigned to "
                + now.assignment(partition).target() + ". A new plan, or healing, replaces the offline ones."));
    }
}
