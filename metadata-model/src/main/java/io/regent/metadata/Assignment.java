package io.regent.metadata;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;

/**
 * Where a partition's replicas are and, during a reassignment, which of them are being added and removed (KIP-455).
 *
 * <p>A removed replica may still lead in an old leader epoch until its broker has handled a StopReplica. Until then the
 * topic's znode keeps it in {@code removing_replicas}, so that the next controller, also one of Kafka's, stops it.
 *
 * <p>The factories return the same object for equal assignments, since a cluster has few different ones.
 *
 * @param replicas all replicas, the preferred leader first; includes those being added and those being removed
 * @param adding the replicas that a running reassignment adds
 * @param removing the replicas that a running reassignment will remove
 * @param stopping removed replicas whose brokers have not confirmed a StopReplica yet; disjoint from {@code replicas}
 */
public record Assignment(Replicas replicas, Replicas adding, Replicas removing, Replicas stopping) {

    private static final Interner<Assignment> INTERNER = Interners.newWeakInterner();

    /** The assignment of a partition that does not exist. */
    public static final Assignment NONE = of(Replicas.NONE);

    /** An assignment without a reassignment. */
    public static Assignment of(Replicas replicas) {
        return replicas.alone();
    }

    /** An assignment; a reassignment is running if adding or removing is not empty. */
    public static Assignment of(Replicas replicas, Replicas adding, Replicas removing) {
        return INTERNER.intern(new Assignment(replicas, adding, removing, Replicas.NONE));
    }

    /** This assignment, with these removed replicas still to be stopped. */
    public Assignment withStopping(Replicas removed) {
        return removed.equals(stopping) ? this : INTERNER.intern(new Assignment(replicas, adding, removing, removed));
    }

    /** The assignment as stored in the topic's znode, where replicas that are being stopped count as being removed. */
    public Assignment stored() {
        return stopping.isEmpty() ? this : of(replicas.union(stopping), adding, removing.union(stopping));
    }

    /** Whether the partition exists. */
    public boolean exists() {
        return !replicas.isEmpty();
    }

    /** Whether a reassignment is running. */
    public boolean isReassigning() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /** Whether a reassignment only removes replicas. One that has ended looks the same when {@link #stored}. */
    public boolean onlyRemoves() {
        return adding.isEmpty() && !removing.isEmpty();
    }

    /** The replicas that will hold the partition when the reassignment is done. */
    public Replicas target() {
        return replicas.without(removing);
    }

    /** The replicas that held the partition before the reassignment began. */
    public Replicas origin() {
        return replicas.without(adding);
    }

    /**
     * The assignment during a reassignment to this target, which replaces any running one: the target, then the
     * original replicas that are not in it. If the target has the original replicas in any order, nothing is added or
     * removed.
     */
    public Assignment reassignTo(Replicas target) {
        Replicas origin = origin();
        Replicas all = target.union(origin);
        return of(all, all.without(origin), all.without(target)).withStopping(stopping.without(all));
    }

    /** The replica that should lead when all are in sync: the first. */
    public int preferredLeader() {
        return replicas.get(0);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Assignment that
                        && replicas.equals(that.replicas)
                        && adding.equals(that.adding)
                        && removing.equals(that.removing)
                        && stopping.equals(that.stopping));
    }

    @Override
    public int hashCode() {
        return 31 * (31 * replicas.hashCode() + adding.hashCode()) + removing.hashCode();
    }
}
