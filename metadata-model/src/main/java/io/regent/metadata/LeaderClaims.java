package io.regent.metadata;

/**
 * What a partition's ISR does not say about who may lead it. Claims entitle no replica to lead; they only make an election wait or
 * compare logs. Most partitions have {@link #NONE}. Immutable.
 *
 * @param kafkaIsr the ISR that Apache Kafka's controller would have, if that differs from the state's; otherwise empty. Kafka removes a
 *     failed replica only when its session ends. The replica that was alive last is the first. It lacks a leader that is shutting
 *     down and has only a suspected successor
 * @param doubtful the members of the ISR that have restarted after a crash, and so may lack records
 */
public record LeaderClaims(Replicas kafkaIsr, Replicas doubtful) {

    /** The ISR says everything. */
    public static final LeaderClaims NONE = new LeaderClaims(Replicas.NONE, Replicas.NONE);

    /** The claims of a partition with this state. They leave out what the state says. */
    public static LeaderClaims of(PartitionState state, Replicas kafkaIsr, Replicas doubtful) {
        boolean isImplied =
                kafkaIsr.isEmpty() || (kafkaIsr.get(0) == state.lastLeader() && kafkaIsr.hasSameIds(state.isr()));
        return new LeaderClaims(isImplied ? Replicas.NONE : kafkaIsr, doubtful.filter(state.isr()::contains));
    }

    // Written out for the reason given in PartitionState.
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

    /** The ISR that Kafka would have beside this state, also if it is the same. It has every replica that a leader has added. */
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
