package io.regent.metadata;

/**
 * What a partition's ISR does not say about who may lead it. Regent changes an ISR on suspicion, before Apache Kafka
 * would, and a member of an ISR may lose records in a crash. The claims record both facts, so that a later election
 * loses no record that Kafka would keep. Most partitions have {@link #NONE}. Immutable.
 *
 * <p>The ISR and the claims together put each replica into one of four states:
 *
 * <ul>
 *   <li><i>Trusted</i>: it is in the ISR and not doubtful. It may take over without a comparison of logs.
 *   <li><i>Doubtful</i>: it is in the ISR, but may lack records.
 *   <li><i>Claimed</i>: it is outside the ISR, but Kafka's ISR would still have it.
 *   <li><i>Outside</i>: it is in neither ISR.
 * </ul>
 *
 * <p>These are the transitions. The controller makes most of them in {@code Restarts}, {@code LeaderAndIsrRules} and
 * {@code LogElection}:
 *
 * <pre>
 * Trusted to
 *   Doubtful  when its broker registers after a crash
 *   Claimed   when it is suspected, and the ISR accepts writes without it
 *   Outside   when Kafka would remove it too: it lags, shuts down, or its session ends
 *
 * Doubtful to
 *   Trusted   when it is elected after a comparison of logs
 *   Claimed   when another replica is elected after that comparison
 *   Outside   when a trusted member leads, or Kafka would remove it too
 *
 * Claimed to
 *   Outside   when its broker is gone or has crashed, and another member of Kafka's ISR survives
 *   Outside   when it is live, but has not joined a live leader's ISR within the recovery timeout
 *
 * Claimed or Outside to
 *   Trusted   when the leader adds it to the ISR, or it is elected by its log or uncleanly
 *   Doubtful  when an election waits for absent replicas, and its log equals the best member's
 * </pre>
 *
 * <p>A failed replica leaves Kafka's ISR only in favour of a broker that is
 * {@linkplain ClusterImage#isConfirmed confirmed}. A replica that a reassignment removes loses its claims.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>A claim entitles no replica to lead. It only makes an election wait or compare logs.
 *   <li>Every doubtful replica is in the ISR, and no decision leaves a doubtful replica as the leader.
 *   <li>If a partition loses its leader without a successor, the last leader stays in the ISR as its first member.
 *   <li>Claims are written in the same transaction as their partition's state, if they are
 *       {@linkplain ClusterImage#storesClaims stored} at all.
 *   <li>Claims hold only through an unbroken series of Regent's terms. A term of Kafka's controller voids them all.
 * </ul>
 *
 * <p>{@code docs/design/decisions/leader-claims.md} gives the reasons.
 *
 * @param kafkaIsr the ISR that Kafka's controller would have, beginning with the replica that was alive last; empty if
 *     the partition's state implies it. It lacks a leader that is shutting down and has only a suspected successor
 * @param doubtful the doubtful members of the ISR
 */
public record LeaderClaims(Replicas kafkaIsr, Replicas doubtful) {

    /** No claims: the ISR alone decides who may lead. */
    public static final LeaderClaims NONE = new LeaderClaims(Replicas.NONE, Replicas.NONE);

    /**
     * Creates the claims of a partition with this state. Kafka's ISR is omitted if the state implies it, and doubtful
     * replicas outside the ISR are dropped.
     */
    public static LeaderClaims of(PartitionState state, Replicas kafkaIsr, Replicas doubtful) {
        boolean isImplied =
                kafkaIsr.isEmpty() || (kafkaIsr.get(0) == state.lastLeader() && kafkaIsr.hasSameIds(state.isr()));
        return new LeaderClaims(isImplied ? Replicas.NONE : kafkaIsr, doubtful.filter(state.isr()::contains));
    }

    // equals and hashCode are written out for the reason given in PartitionState.
    @Override
    public boolean equals(Object other) {
        return other instanceof LeaderClaims that && kafkaIsr.equals(that.kafkaIsr) && doubtful.equals(that.doubtful);
    }

    @Override
    public int hashCode() {
        return 31 * kafkaIsr.hashCode() + doubtful.hashCode();
    }

    public boolean isEmpty() {
        return kafkaIsr.isEmpty() && doubtful.isEmpty();
    }

    /**
     * Returns the ISR that Kafka would have, even if it equals the ISR of this state. The result includes every replica
     * that the leader has added since the claims were made.
     */
    public Replicas kafkaIsr(PartitionState state) {
        if (kafkaIsr.isEmpty()) {
            return state.isr().isEmpty()
                    ? Replicas.NONE
                    : Replicas.of(state.lastLeader()).union(state.isr());
        }
        return state.hasLeader() ? kafkaIsr.union(state.isr().without(state.leader())) : kafkaIsr;
    }

    /** The claims after a change that Kafka would make too, as when the leader removes a replica that lags. */
    public LeaderClaims afterChange(PartitionState before, PartitionState after) {
        Replicas left = before.isr().without(after.isr());
        Replicas elected =
                after.hasLeader() && after.leader() != before.leader() ? Replicas.of(after.leader()) : Replicas.NONE;
        return of(
                after,
                kafkaIsr.isEmpty() ? kafkaIsr : kafkaIsr(after).union(elected).without(left),
                doubtful);
    }
}
