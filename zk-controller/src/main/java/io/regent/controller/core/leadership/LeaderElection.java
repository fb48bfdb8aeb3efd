package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.decision.Reason;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Planned changes of a leader. Failures, and partitions without a leader, are left to {@link ElectionRules}. Pure. */
final class LeaderElection {

    private LeaderElection() {}

    /** Elects the preferred replica if it is eligible and in sync. The ISR does not change. */
    static Optional<ElectedLeader> preferred(Replicas replicas, PartitionState state, IntPredicate eligible) {
        int preferred = replicas.get(0);
        return state.hasLeader() && eligible.test(preferred) && state.isr().contains(preferred)
                ? Optional.of(new ElectedLeader(preferred, state.isr(), state.recovery(), Reason.PREFERRED))
                : Optional.empty();
    }

    /** Replaces a leader with another member of the ISR. The ISR does not change. */
    static Optional<ElectedLeader> handover(
            Replicas replicas, PartitionState state, IntPredicate eligible, Reason reason) {
        return firstOf(replicas, eligible.and(state.isr()::contains))
                .map(leader -> new ElectedLeader(leader, state.isr(), state.recovery(), reason));
    }

    /**
     * The leader stays if it is still a replica, else another member of the ISR leads; brokers that are no longer
     * replicas leave the ISR.
     */
    static Optional<ElectedLeader> reassigned(
            Replicas replicas, PartitionState state, IntPredicate eligible, Reason reason) {
        Replicas members = state.isr().filter(replicas::contains);
        Optional<Integer> leader = members.contains(state.leader())
                ? Optional.of(state.leader())
                : firstOf(replicas, eligible.and(members::contains));
        return leader.filter(id -> state.hasLeader())
                .map(id -> new ElectedLeader(id, members, state.recovery(), reason));
    }

    private static Optional<Integer> firstOf(Replicas replicas, IntPredicate wanted) {
        for (int i = 0; i < replicas.size(); i++) {
            if (wanted.test(replicas.get(i))) {
                return Optional.of(replicas.get(i));
            }
        }
        return Optional.empty();
    }
}
