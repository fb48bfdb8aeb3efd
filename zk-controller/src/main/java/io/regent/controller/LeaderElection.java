package io.regent.controller;

import io.regent.controller.decision.Reason;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Elects the leader of a partition, and gives its new ISR and the reason. Pure. */
final class LeaderElection {

    /** The result of an election. */
    record Result(int leader, Replicas isr, LeaderRecovery recovery, Reason reason) {}

    private LeaderElection() {}

    /** Elects the first eligible replica as the leader of a new partition. All eligible replicas form the ISR. */
    static Optional<Result> first(Replicas replicas, IntPredicate eligible) {
        Replicas isr = replicas.filter(eligible);
        return isr.isEmpty()
                ? Optional.empty()
                : Optional.of(new Result(isr.get(0), isr, LeaderRecovery.RECOVERED, Reason.NEW_PARTITION));
    }

    /** Elects the preferred replica if it is eligible and in sync. The ISR does not change. */
    static Optional<Result> preferred(Replicas replicas, PartitionState state, IntPredicate eligible) {
        int preferred = replicas.get(0);
        return eligible.test(preferred) && state.isr().contains(preferred)
                ? Optional.of(new Result(preferred, state.isr(), state.recovery(), Reason.PREFERRED))
                : Optional.empty();
    }

    /** Replaces a leader in maintenance with another member of the ISR. The ISR does not change. */
    static Optional<Result> handover(Replicas replicas, PartitionState state, IntPredicate eligible) {
        return firstOf(replicas, eligible.and(state.isr()::contains))
                .map(leader -> new Result(leader, state.isr(), state.recovery(), Reason.MAINTENANCE));
    }

    /** Replaces a leader that is shutting down with another member of the ISR. The old leader leaves the ISR. */
    static Optional<Result> controlledShutdown(Replicas replicas, PartitionState state, IntPredicate trusted) {
        Replicas isr = state.isr().without(state.leader());
        return firstOf(replicas, trusted.and(isr::contains))
                .map(leader -> new Result(leader, isr, state.recovery(), Reason.CONTROLLED_SHUTDOWN));
    }

    /** The leader stays if it is still a replica, else another member of the ISR leads; brokers that are no longer replicas leave the ISR. */
    static Optional<Result> reassigned(Replicas replicas, PartitionState state, IntPredicate trusted, Reason reason) {
        Replicas members = state.isr().filter(replicas::contains);
        Optional<Integer> leader = members.contains(state.leader())
                ? Optional.of(state.leader())
                : firstOf(replicas, trusted.and(members::contains));
        return leader.map(id -> new Result(id, members, state.recovery(), reason));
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
