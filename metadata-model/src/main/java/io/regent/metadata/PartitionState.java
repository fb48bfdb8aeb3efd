package io.regent.metadata;

/**
 * A partition's leader and ISR: the content of its {@code state} znode.
 *
 * <p>{@code equals} and {@code hashCode} are written out, as in the other records of which a cluster has hundreds of
 * thousands. The methods that the compiler generates use method handles, which the JVM would link and specialize at
 * their first use, during a takeover.
 *
 * @param leader the leading broker's id, or {@link #NO_LEADER}
 * @param leaderEpoch rises with each election; never falls
 * @param isr the in-sync replicas; a subset of the replicas, never empty
 * @param recovery whether the leader was elected uncleanly and has not recovered yet (KIP-704)
 * @param controllerEpoch the term that wrote this state
 * @param version the {@code dataVersion} of the state znode, which Kafka calls the partition epoch
 */
public record PartitionState(
        int leader, int leaderEpoch, Replicas isr, LeaderRecovery recovery, int controllerEpoch, int version) {

    /** Stands for no leader. */
    public static final int NO_LEADER = -1;

    /** The state of a partition whose state znode does not exist yet. */
    public static final PartitionState NONE =
            new PartitionState(NO_LEADER, -1, Replicas.NONE, LeaderRecovery.RECOVERED, -1, -1);

    /**
     * The state of a partition whose state znode exists but is unreadable. The controller decides nothing about such a
     * partition and does not write the znode, so that an operator can repair it.
     */
    public static final PartitionState UNREADABLE =
            new PartitionState(NO_LEADER, -1, Replicas.NONE, LeaderRecovery.RECOVERED, -1, -2);

    /** The first state of a new partition, with the version of a znode that was just created. */
    public static PartitionState first(int leader, Replicas isr, int controllerEpoch) {
        return first(leader, 0, isr, controllerEpoch);
    }

    /** The first state of a new partition that begins at this leader epoch: see {@link EpochFloors}. */
    public static PartitionState first(int leader, int leaderEpoch, Replicas isr, int controllerEpoch) {
        return new PartitionState(leader, leaderEpoch, isr, LeaderRecovery.RECOVERED, controllerEpoch, 0);
    }

    /** Whether the state znode exists and is readable. */
    public boolean exists() {
        return version >= 0;
    }

    /** Whether this is {@link #UNREADABLE}. */
    public boolean isUnreadable() {
        return version == UNREADABLE.version;
    }

    /** Whether the partition has a leader. */
    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /** The state after an election: the leader epoch rises by one, and the znode's version with it. */
    public PartitionState elect(int newLeader, Replicas newIsr, LeaderRecovery newRecovery, int byControllerEpoch) {
        return new PartitionState(newLeader, leaderEpoch + 1, newIsr, newRecovery, byControllerEpoch, version + 1);
    }

    /** The state after the leader changed the ISR: the leader epoch stays, the znode's version rises by one. */
    public PartitionState withIsr(Replicas newIsr, LeaderRecovery newRecovery, int byControllerEpoch) {
        return new PartitionState(leader, leaderEpoch, newIsr, newRecovery, byControllerEpoch, version + 1);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof PartitionState that
                        && leader == that.leader
                        && leaderEpoch == that.leaderEpoch
                        && controllerEpoch == that.controllerEpoch
                        && version == that.version
                        && recovery == that.recovery
                        && isr.equals(that.isr));
    }

    @Override
    public int hashCode() {
        return 31 * (31 * leader + leaderEpoch) + version;
    }
}
