package io.regent.controller;

import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.function.IntPredicate;

/** How the {@link LeaderClaims} of a partition change. The reasons are in {@code docs/design/decisions/eligible-replicas.md}. Pure. */
final class ClaimRules {

    private ClaimRules() {}

    /**
     * The partition got a state with a leader.
     *
     * @param left the replicas that have just left the ISR
     * @param minIsr what that leader needs to acknowledge with acks=all
     * @param keepsLog whether a replica is still assigned, and not known to have lost its log
     */
    static LeaderClaims afterChange(
            LeaderClaims claims,
            PartitionState state,
            Replicas left,
            int minIsr,
            IntPredicate keepsLog,
            IntPredicate isSuspected) {
        Replicas eligible = state.isr().size() < minIsr
                ? claims.eligible()
                        .union(left)
                        .without(state.isr())
                        .without(claims.doubtful())
                        .filter(keepsLog)
                : Replicas.NONE;
        return new LeaderClaims(
                eligible,
                claims.recent().union(left.filter(isSuspected)),
                claims.doubtful().filter(keepsLog));
    }

    /**
     * Suspected followers have left a Kafka broker alone in the ISR. Its host may have failed, which only the end of its session
     * shows, so they keep a claim until it has responded.
     */
    static LeaderClaims afterShrinkToUnwatchedLeader(LeaderClaims claims, Replicas suspected) {
        return new LeaderClaims(
                claims.eligible(), claims.recent(), claims.doubtful().union(suspected.without(claims.eligible())));
    }

    /** The leader has added replicas to the ISR, so they have caught up. */
    static LeaderClaims afterJoining(LeaderClaims claims, Replicas isr) {
        return new LeaderClaims(
                claims.eligible(), claims.recent(), claims.doubtful().without(isr));
    }

    /** A broker restarted after an unclean shutdown, so its replica may lack records. */
    static LeaderClaims afterUncleanStart(LeaderClaims claims, PartitionState state, int brokerId) {
        boolean keepsClaim = state.isr().contains(brokerId) || claims.recent().contains(brokerId);
        return new LeaderClaims(
                claims.eligible().without(brokerId),
                claims.recent(),
                keepsClaim ? claims.doubtful().union(Replicas.of(brokerId)) : claims.doubtful());
    }

    /**
     * The leader has responded, so it is not just the registration of a process that died unnoticed, as after a power cut. Replicas
     * that are behind it are no longer eligible to lead.
     */
    static LeaderClaims afterLeaderResponded(LeaderClaims claims, IntPredicate isSuspected) {
        return new LeaderClaims(claims.eligible(), claims.recent().filter(isSuspected), Replicas.NONE);
    }
}
