package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.LoopPorts;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.state.CurrentPhase;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of this node's own reports of dead processes become verdicts. Used by the loop only.
 *
 * <p>A report passes two checks, and is dropped if the node responds or is gone before that:
 *
 * <ol>
 *   <li>The controller's own connection to the broker must have closed, because a dying process closes all of them.
 *   <li>Another node must then answer a roll call. A node that has lost its own way to its peers sees the same as if
 *       they had all died, so without an answer it leaves the decision to the ZooKeeper sessions.
 * </ol>
 */
public final class DeathReports {
    private static final Logger LOG = LoggerFactory.getLogger(DeathReports.class);

    /** The initial interval between checks of the controller's connection, which a kernel may need a while to close. */
    public static final long RECHECK_MS = 10;

    /** When this node's way to its peers returns, the detector has tried each of them again within this time. */
    public static final long RECONNECT_MS = 3_000;

    /** After this time the checks become rare, and a report that nobody has confirmed is logged. */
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
    private final RollCalls rollCalls;
    private final Listener listener;

    /** The reports that wait for the first check, by node id. */
    private final Map<Integer, PeerWatch.Dead> awaitingClose = new TreeMap<>();

    /** The reports that wait for the second check, by node id. */
    private final Map<Integer, PeerWatch.Dead> awaitingAnswer = new TreeMap<>();

    /** Answers confirm reports for {@link #RECONNECT_MS} from this time. A later one ends an isolation. */
    private long confirmsFromMs = Long.MIN_VALUE;

    public DeathReports(LoopPorts ports, CurrentPhase phase, Peers peers, RollCalls rollCalls, Listener listener) {
        this.ports = ports;
        this.phase = phase;
        this.peers = peers;
        this.rollCalls = rollCalls;
        this.listener = listener;
    }

    /** A node was reported dead. */
    public void died(PeerWatch.Dead dead) {
        awaitingClose.put(dead.brokerId(), dead);
        awaitingAnswer.remove(dead.brokerId());
        checkConnection(dead, ports.timers().nowMs());
    }

    /** A node that was reported dead is alive. */
    public void revived(PeerWatch.Revived revived) {
        awaitingClose.remove(revived.brokerId());
        if (awaitingAnswer.remove(revived.brokerId()) != null) {
            awaitOtherPeers();
        }
        peers.revived(revived);
        listener.revived(revived.brokerId(), "it is responding");
    }

    /** Records an answer to a roll call, and confirms the reports that have waited for it. */
    public void answered(PeerWatch.Answered answer) {
        long nowMs = ports.timers().nowMs();
        if (!rollCalls.answered(answer) || nowMs < confirmsFromMs) {
            return;
        }
        if (nowMs < confirmsFromMs + RECONNECT_MS) {
            current(awaitingAnswer).forEach(this::confirm);
        } else {
            awaitOtherPeers();
        }
    }

    /** This node's own way may just have returned, so the reported peers get time to respond too. */
    private void awaitOtherPeers() {
        if (!current(awaitingAnswer).isEmpty()) {
            confirmsFromMs = ports.timers().nowMs() + RECONNECT_MS;
            phase.afterInAnyPhase(RECONNECT_MS, rollCalls::begin);
        }
    }

    private List<PeerWatch.Dead> current(Map<Integer, PeerWatch.Dead> reports) {
        reports.values().removeIf(dead -> !peers.isWatched(dead));
        return List.copyOf(reports.values());
    }

    private void checkConnection(PeerWatch.Dead dead, long reportedMs) {
        if (!current(awaitingClose).contains(dead)) {
            return;
        }
        if (dead.sign() == PeerWatch.Sign.CLOSED_CONNECTIONS && ports.link().isConnected(dead.brokerId())) {
            long ageMs = ports.timers().nowMs() - reportedMs;
            phase.afterInAnyPhase(
                    ageMs < FREQUENT_CHECKS_MS ? RECHECK_MS : LATER_RECHECK_MS,
                    () -> checkConnection(dead, reportedMs));
            return;
        }
        awaitingClose.remove(dead.brokerId());
        rollCalls.begin();
        if (ports.peers().decidesAlone() && peers.nodes().size() <= 2) {
            confirm(dead);
        } else {
            awaitingAnswer.put(dead.brokerId(), dead);
            confirmsFromMs = Math.max(confirmsFromMs, ports.timers().nowMs());
            phase.afterInAnyPhase(FREQUENT_CHECKS_MS, () -> warnIfUnconfirmed(dead));
        }
    }

    private void confirm(PeerWatch.Dead dead) {
        awaitingAnswer.remove(dead.brokerId());
        peers.died(dead);
        listener.died(dead);
    }

    private void warnIfUnconfirmed(PeerWatch.Dead dead) {
        if (current(awaitingAnswer).contains(dead)) {
            LOG.warn(
                    "Node {} appears to be dead, but no other node confirms that this node's own network works."
                            + " It keeps its roles until another node responds or its ZooKeeper session ends.",
                    dead.brokerId());
        }
    }
}
