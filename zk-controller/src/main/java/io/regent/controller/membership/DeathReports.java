package io.regent.controller.membership;

import io.regent.controller.port.PeerWatch;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of this node's own reports of dead processes become verdicts.
 *
 * <p>A report passes two checks, and is dropped if the node responds or is gone before that:
 *
 * <ol>
 *   <li>The controller's own connection to the broker must have closed, because a dying process closes all of them.
 *   <li>Another node must then answer a roll call. A node that has lost its own way to its peers sees the same as if
 *       they had all died, so without an answer it accuses them in ZooKeeper. If any of them objects, or is unable to,
 *       their sessions decide. One of two nodes skips this check if it {@link PeerWatch#decidesAlone}.
 * </ol>
 */
public final class DeathReports {
    /** Operators configure this logger by its released name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.regent.controller.detect.verdict.DeathReports");

    /** The initial interval between checks of the controller's connection, which a kernel may need a while to close. */
    public static final long RECHECK_MS = 10;

    /** When this node's way to its peers returns, the detector has tried each of them again within this time. */
    public static final long RECONNECT_MS = 3_000;

    /** The interval between the checks of a report that is at least this old. */
    private static final long LATER_RECHECK_MS = 1_000;

    /** A report that is no verdict yet, by the check that it waits for. */
    private sealed interface Pending {
        PeerWatch.Dead dead();
    }

    private record AwaitingClose(PeerWatch.Dead dead) implements Pending {}

    private record AwaitingAnswer(PeerWatch.Dead dead) implements Pending {}

    private final Peers peers;
    private final RollCalls rollCalls;
    private final boolean decidesAlone;
    private final Map<Integer, Pending> pending = new TreeMap<>();

    /** Answers confirm reports for {@link #RECONNECT_MS} from this time. A later one ends an isolation. */
    private long confirmsFromMs = Long.MIN_VALUE;

    DeathReports(Peers peers, RollCalls rollCalls, boolean decidesAlone) {
        this.peers = peers;
        this.rollCalls = rollCalls;
        this.decidesAlone = decidesAlone;
    }

    void died(PeerWatch.Dead dead, MembershipStep step) {
        pending.put(dead.brokerId(), new AwaitingClose(dead));
        checkConnection(dead, step.nowMs(), step);
    }

    void checkConnection(PeerWatch.Dead dead, long reportedMs, MembershipStep step) {
        if (!(pending.get(dead.brokerId()) instanceof AwaitingClose report
                && report.dead().equals(dead)
                && peers.isWatched(dead))) {
            return;
        }
        if (dead.sign() == PeerWatch.Sign.CLOSED_CONNECTIONS
                && step.connections().linked().contains(dead.brokerId())) {
            long delayMs = step.nowMs() - reportedMs < LATER_RECHECK_MS ? RECHECK_MS : LATER_RECHECK_MS;
            step.after(delayMs, new MembershipEvent.ConnectionCheckDue(dead, reportedMs));
            return;
        }
        rollCalls.begin(step);
        // A hung peer's host has accepted a connection, which shows that this node's network works. An accusation
        // would not do, since a node whose disk or request handlers hang still objects.
        if ((decidesAlone || dead.sign() == PeerWatch.Sign.MISSED_HEARTBEATS)
                && peers.nodes().size() <= 2) {
            confirm(dead, /* isUnopposed= */ false, step);
        } else {
            pending.put(dead.brokerId(), new AwaitingAnswer(dead));
            confirmsFromMs = Math.max(confirmsFromMs, step.nowMs());
            step.after(RECONNECT_MS, new MembershipEvent.ConfirmationDue(dead));
        }
    }

    /** Records an answer to a roll call, and confirms the reports that have waited for it. */
    void answered(PeerWatch.Answered answer, MembershipStep step) {
        if (!rollCalls.answered(answer) || step.nowMs() < confirmsFromMs) {
            return;
        }
        if (step.nowMs() < confirmsFromMs + RECONNECT_MS) {
            awaitingAnswer().forEach(dead -> confirm(dead, /* isUnopposed= */ false, step));
        } else {
            awaitOtherPeers(step);
        }
    }

    /** Turns to ZooKeeper with the reports that the latest roll call has not confirmed in time. */
    void accuse(MembershipStep step) {
        if (!rollCalls.isRecent() && !awaitingAnswer().isEmpty()) {
            step.add(new MembershipEffect.Accuse(awaitingAnswer()));
        }
    }

    /** A report that has come since the accusation leads to another one, which decides on all of them. */
    void unopposed(List<PeerWatch.Dead> accused, MembershipStep step) {
        if (accused.containsAll(awaitingAnswer())) {
            awaitingAnswer().forEach(dead -> confirm(dead, /* isUnopposed= */ true, step));
        }
    }

    private void confirm(PeerWatch.Dead dead, boolean isUnopposed, MembershipStep step) {
        pending.remove(dead.brokerId());
        peers.died(dead, isUnopposed);
        step.add(new MembershipEffect.Suspected(dead));
    }

    void revived(PeerWatch.Revived revived, MembershipStep step) {
        if (pending.remove(revived.brokerId()) instanceof AwaitingAnswer) {
            awaitOtherPeers(step);
        }
        peers.revived(revived);
        step.add(new MembershipEffect.Revived(revived.brokerId(), "it is responding"));
    }

    /** This node's own way may just have returned, so the reported peers get time to respond too. */
    private void awaitOtherPeers(MembershipStep step) {
        if (!awaitingAnswer().isEmpty()) {
            confirmsFromMs = step.nowMs() + RECONNECT_MS;
            step.after(RECONNECT_MS, new MembershipEvent.RollCallDue());
        }
    }

    private List<PeerWatch.Dead> awaitingAnswer() {
        pending.values().removeIf(report -> !peers.isWatched(report.dead()));
        return pending.values().stream()
                .filter(AwaitingAnswer.class::isInstance)
                .map(Pending::dead)
                .toList();
    }

    void warnIfUnconfirmed(PeerWatch.Dead dead) {
        if (awaitingAnswer().contains(dead)) {
            LOG.warn(
                    "Node {} appears to be dead, but no other node confirms that this node's own network works."
                            + " It keeps its roles until another node responds or its ZooKeeper session ends.",
                    dead.brokerId());
        }
    }
}
