package io.regent.metadata;

import java.util.OptionalLong;
import java.util.Set;

/** Something that a node adds to the {@link IncidentLog}. Times are milliseconds since 1970, on that node's clock. */
public sealed interface IncidentEntry
        permits Incident.Step, IncidentEntry.Outage, IncidentEntry.StillOut, IncidentEntry.LostContact {
    /**
     * A time in which partitions that one node had led were without a working leader.
     *
     * @param toMs when the last of them had one again; empty while the outage lasts
     * @param partitions how many had none for the whole time
     * @param epoch the epoch of the controller that measured it, or {@link #ESTIMATED}
     * @param isFoundAtStart whether that controller found it right after its own start, so that it may be much older
     */
    record Outage(int node, long fromMs, OptionalLong toMs, int partitions, int epoch, boolean isFoundAtStart)
            implements IncidentEntry {
        /** Marks an outage that was derived from the steps of a controller that measured none. */
        static final int ESTIMATED = 0;

        public Outage(int node, long fromMs, OptionalLong toMs, int partitions, int epoch) {
            this(node, fromMs, toMs, partitions, epoch, false);
        }

        public boolean lasts() {
            return toMs.isEmpty();
        }

        public boolean isEstimated() {
            return epoch == ESTIMATED;
        }

        public long lengthMs(long nowMs) {
            return Math.max(0, toMs.orElse(nowMs) - fromMs);
        }

        boolean isSame(Outage other) {
            return node == other.node && fromMs == other.fromMs;
        }

        /** Whether this outage began before the other, and did not end before it. */
        boolean spans(Outage other) {
            return fromMs < other.fromMs && toMs.orElse(Long.MAX_VALUE) >= other.toMs.orElse(Long.MAX_VALUE);
        }

        Outage until(long endMs) {
            return new Outage(
                    node, fromMs, OptionalLong.of(Math.max(fromMs, endMs)), partitions, epoch, isFoundAtStart);
        }
    }

    /** The controller of this epoch says that, of its predecessors' outages, only those of these nodes still last. */
    record StillOut(long atMs, int epoch, Set<Integer> nodes) implements IncidentEntry {}

    /**
     * A running node got no response from ZooKeeper. The fault may have been on either side.
     *
     * @param quorum how many nodes must report the same before it counts as an outage of ZooKeeper
     */
    record LostContact(int node, long fromMs, long toMs, int quorum) implements IncidentEntry {
        boolean covers(long atMs) {
            return fromMs <= atMs && atMs <= toMs;
        }
    }
}
