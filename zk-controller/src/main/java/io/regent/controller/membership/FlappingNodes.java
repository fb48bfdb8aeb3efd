package io.regent.controller.membership;

import io.regent.controller.port.PeerWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the processes that are suspected again and again. Each verdict interrupts the writes of their ISRs, so such a
 * node has to work for a while before it gets its roles back. Each node counts for itself, so nothing is stored.
 *
 * <p>During the wait, Regent's leaders add the node only to an ISR with fewer working members than two or
 * {@code min.insync.replicas}. Kafka's leaders add it at once. Each node counts only the verdicts since its own start.
 */
public final class FlappingNodes {

    private static final Logger LOG = LoggerFactory.getLogger(FlappingNodes.class);

    /** The wait after the second verdict. It doubles with each further one. */
    public static final long FIRST_WAIT_MS = 5_000;

    /** The longest time for which partitions do without a replica that works. */
    static final long MAX_WAIT_MS = 60_000;

    /** A node that has worked for this long starts over. */
    public static final long FORGET_MS = 300_000;

    /** The verdicts on one process. {@code waitMs} is the wait that follows the latest verdict; 0 after the first. */
    sealed interface History {
        /** Whether the wait is not over. */
        default boolean isWaiting(long nowMs) {
            return this instanceof Back back
                    ? nowMs - back.sinceMs() < back.waitMs()
                    : this instanceof Down down && down.waitMs() > 0;
        }

        /** Whether a node can have this history. A steady process may be suspected for its predecessor's death. */
        default boolean agreesWith(boolean isSuspected) {
            return this instanceof Steady || this instanceof Down == isSuspected;
        }
    }

    record Steady() implements History {}

    private record Down(long waitMs) implements History {}

    private record Back(long waitMs, long sinceMs) implements History {}

    private FlappingNodes() {}

    /** Counts the verdicts of a step. */
    static void update(MembershipStep step) {
        for (MembershipEffect effect : step.effects()) {
            if (effect instanceof MembershipEffect.Suspected(PeerWatch.Dead dead)) {
                step.update(dead.brokerId(), peer -> peer.withHistory(suspected(peer.history(), step.nowMs())));
            } else if (effect instanceof MembershipEffect.Revived revived) {
                step.peers().peer(revived.nodeId()).ifPresent(peer -> revived(peer, step));
            }
        }
    }

    private static History suspected(History before, long nowMs) {
        if (before instanceof Back back && nowMs - back.sinceMs() <= FORGET_MS) {
            return new Down(Math.clamp(2 * back.waitMs(), FIRST_WAIT_MS, MAX_WAIT_MS));
        }
        return before instanceof Down ? before : new Down(0);
    }

    private static void revived(Peer peer, MembershipStep step) {
        if (peer.isSuspected() || !(peer.history() instanceof Down history)) {
            return;
        }
        step.update(step.peers().withPeer(peer.withHistory(new Back(history.waitMs(), step.nowMs()))));
        if (history.waitMs() > 0) {
            LOG.warn(
                    "Node {} has hung or been silent repeatedly. It stays out of ISRs and leadership for {} s, except where"
                            + " too few replicas are in sync.",
                    peer.id(),
                    history.waitMs() / 1_000);
            step.after(history.waitMs(), new MembershipEvent.FlappingWaitEnded());
        }
    }
}
