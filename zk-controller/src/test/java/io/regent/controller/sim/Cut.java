package io.regent.controller.sim;

import io.regent.controller.sim.runtime.SimClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A fault of the network between two sets of nodes. Nodes in neither set reach both.
 *
 * @param isMutual whether the way from {@code to} to {@code from} has the same fault
 */
record Cut(Set<Integer> from, Set<Integer> to, Kind kind, boolean isMutual) {
    enum Kind {
        /** All packets in this direction are lost, so the connections in both directions stall. */
        DROPS_PACKETS,
        /** A firewall drops the packets of the connections that are opened in this direction. */
        DROPS_CONNECTIONS,
        /** A proxy has ended. The connections in this direction close, and new ones are refused. */
        REFUSES
    }

    /** Any cut that has this node on one side. Often the node is alone there, and all others are on the other side. */
    static Cut random(SimWorld world, int node) {
        SimClock clock = world.clock();
        List<Integer> others = new ArrayList<>(world.nodes().keySet());
        others.removeIf(id -> id == node);
        Set<Integer> near = new TreeSet<>(Set.of(node));
        Set<Integer> far = new TreeSet<>(Set.of(others.remove(/* index */ clock.chance(others.size()))));
        boolean isAlone = clock.oneIn(3);
        boolean isPartial = clock.oneIn(3);
        for (int id : others) {
            if (!isPartial || clock.oneIn(2)) {
                (isAlone || clock.oneIn(2) ? far : near).add(id);
            }
        }
        Kind kind = Kind.values()[clock.chance(Kind.values().length)];
        boolean isMutual = clock.oneIn(2);
        return clock.oneIn(2) ? new Cut(near, far, kind, isMutual) : new Cut(far, near, kind, isMutual);
    }

    boolean covers(int source, int target) {
        return (from.contains(source) && to.contains(target))
                || (isMutual && to.contains(source) && from.contains(target));
    }
}
