package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.LoopPorts;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.state.CurrentPhase;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which reports of dead processes the loop acts on. Used by the loop only.
 *
 * <p>A process that dies closes all its connections, so a report is put off while the controller's own connection to
 * the broker is open. The report is checked again until that connection closes, or the node responds or is gone.
 */
public final class DeathReports {

    /** The initial interval between checks of the controller's connection, which a kernel may need a while to close. */
    public static final long RECHECK_MS = 10;

    /** After this time the checks become rare. */
    private static final long FREQUENT_CHECKS_MS = 1_000;

    private static final long LATER_RECHECK_MS = 1_000;

    public interface Listener {
        /** The node is dead. */
        void died(PeerWatch.Dead dead);

        /** The broker is no longer suspected. */
        void revived(int brokerId, String reason);
    }

    private final LoopPorts ports;
    private final CurrentPhase phase;
    private final Peers peers;
    private final Listener listener;
    /** Reports that the controller's own connection contradicts so far, by broker. */
    private final Map<Integer, PeerWatch.Dead> unconfirmed = new HashMap<>();

    public DeathReports(LoopPorts ports, CurrentPhase phase, Peers peers, Listener listener) {
        this.ports = ports;
        this.phase = phase;
        this.peers = peers;
        this.listener = listener;
    }

    /** A node was reported dead. */
    public void died(PeerWatch.Dead dead) {
        unconfirmed.put(dead.brokerId(), dead);
        check(dead, ports.timers().nowMs());
    }

    /** A node that was reported dead is alive. */
    public void revived(PeerWatch.Revived revived) {
        unconfirmed.remove(revived.brokerId());
        peers.revived(revived);
        listener.revived(revived.brokerId(), "it is responding");
    }

    private void check(PeerWatch.Dead dead, long reportedMs) {
        if (!dead.equals(unconfirmed.get(dead.brokerId()))) {
            return;
        }
        if (!peers.isWatched(dead)) {
            unconfirmed.remove(dead.brokerId());
            return;
        }
        long ageMs = ports.timers().nowMs() - reportedMs;
        if (dead.sign() != PeerWatch.Sign.CLOSED_CONNECTIONS || !ports.link().isConnected(dead.brokerId())) {
            unconfirmed.remove(dead.brokerId());
            peers.died(dead);
            listener.died(dead);
        } else {
            phase.afterInAnyPhase(
                    ageMs < FREQUENT_CHECKS_MS ? RECHECK_MS : LATER_RECHECK_MS, () -> check(dead, reportedMs));
        }
    }
}
