package io.regent.controller.election;

import io.regent.common.AttemptLimit;
import io.regent.controller.loop.state.Candidacy;
import io.regent.controller.loop.state.NodeSettings;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Decides whether this node, as a preferred controller, should take over from another one, and how often it may. Has no
 * clock and no access to ZooKeeper; used by the loop only.
 *
 * <p>Each preferred node lists itself in ZooKeeper, where all nodes read the list. A node takes over only after it has
 * seen its own entry: otherwise another preferred node might not know it, and take the role back.
 */
public final class PreferredTakeover {

    /**
     * A node that loses the controller role more often than this within {@link #WINDOW_MS} leaves it to others for a
     * while.
     */
    public static final int MAX_TAKEOVERS = 5;

    /** The time over which takeovers are counted. */
    public static final long WINDOW_MS = 60_000;

    private final int nodeId;
    private final boolean preferred;
    private final AttemptLimit takeovers = new AttemptLimit(MAX_TAKEOVERS, WINDOW_MS);
    private Set<Integer> preferredNodes = Set.of();

    PreferredTakeover(NodeSettings settings) {
        this.nodeId = settings.nodeId();
        this.preferred = settings.candidacy() == Candidacy.PREFERRED;
    }

    void preferredControllersObserved(Set<Integer> nodeIds) {
        preferredNodes = Set.copyOf(nodeIds);
    }

    /** Whether this node is preferred and the controller is not. False if the controller is unknown. */
    boolean shouldTakeOverFrom(OptionalInt controllerId) {
        return preferred
                && preferredNodes.contains(nodeId)
                && controllerId.isPresent()
                && !preferredNodes.contains(controllerId.getAsInt());
    }

    /** How long until the next takeover is allowed; 0 if it is now. */
    long waitMs(long nowMs) {
        return takeovers.waitMs(nowMs);
    }

    /** Whether a takeover is allowed now; counts it if so. */
    boolean tryTakeOver(long nowMs) {
        return takeovers.tryAcquire(nowMs);
    }
}
