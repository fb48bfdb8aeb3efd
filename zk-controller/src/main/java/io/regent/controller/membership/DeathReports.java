package io.regent.controller.membership;

import io.regent.controller.port.PeerWatch;
import java.util.List;
import java.util.Optional;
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
 *       they had all died, so without an answer it makes an {@link Accusation} in ZooKeeper. If any of them objects, or
 *       is unable to, their sessions decide. One of two nodes skips this check if it {@link PeerWatch#decidesAlone}.
 * </ol>
 *
 * <p>A node whose reports nobody confirms logs a warning, but takes no role from anybody and shrinks no ISR. When the
 * first of its peers responds again, the others get three seconds to do the same.
 */
public final class DeathReports {
    private static final Logger LOG = LoggerFactory.getLogger(DeathReports.class);

    /** The initial interval between checks of the controller's connection, which a kernel may need a while to close. */
    public static final long RECHECK_MS = 10;

    /** When this node's way to its peers returns, the detector has tried each of them again within this time. */
    public static final long RECONNECT_MS = 3_000;

    /** The interval between the checks of a report that is at least this old. */
    private static final long LATER_RECHECK_MS = 1_000;

    /** A report that is no verdict yet, by the check that it waits for. */
    sealed interface Pending {
        PeerWatch.Dead dead();
    }

    private record AwaitingClose(PeerWatch.Dead dead) implements Pending {}

    private record AwaitingAnswer(PeerWatch.Dead dead) implements Pending {}

    private final boolean decidesAlone;

    /** Answers confirm reports for {@link #RECONNECT_MS} from this time. A later one ends an isolation. */
    private long confirmsFromMs = Long.MIN_VALUE;

    DeathReports(boolean decidesAlone) {
        this.decidesAlone = decidesAlone;
    }

    void died(PeerWatch.Dead dead, MembershipStep step) {
        if (step.peers().isWatched(dead)) {
            step.update(dead.brokerId(), peer -> peer.reported(new AwaitingClose(dead)));
            checkConnection(dead, step.nowMs(), step);
        }
    }

    void checkConnection(PeerWatch.Dead dead, long reportedMs, MembershipStep step) {
        if (reportOn(dead.brokerId(), step)
                .filter(report ->
                        report instanceof AwaitingClose && report.dead().equals(dead))
                .isEmpty()) {
            return;
        }
        if (dead.sign() == PeerWatch.Sign.CLOSED_CONNECTIONS
                && step.connections().linked().contains(dead.brokerId())) {
            long delayMs = step.nowMs() - reportedMs < LATER_RECHECK_MS ? RECHECK_MS : LATER_RECHECK_MS;
            step.after(delayMs, new MembershipEvent.ConnectionCheckDue(dead, reportedMs));
            return;
        }
        RollCalls.begin(step);
        // A hung peer's host has accepted a connection, which shows that this node's network works. An accusation
        // would not do, since a node whose disk or request handlers hang still objects.
        if ((decidesAlone || dead.sign() == PeerWatch.Sign.MISSED_HEARTBEATS)
                && step.peers().nodes().size() <= 2) {
            confirm(dead, Peer.Confirmation.NONE_NEEDED, step);
        } else {
            step.update(dead.brokerId(), peer -> peer.reported(new AwaitingAnswer(dead)));
            confirmsFromMs = Math.max(confirmsFromMs, step.nowMs());
            step.after(RECONNECT_MS, new MembershipEvent.ConfirmationDue(dead));
        }
    }

    /** Records an answer to a roll call, and confirms the reports that have waited for it. */
    void answered(PeerWatch.Answered answer, MembershipStep step) {
        if (!step.peers().rollCalls().counts(answer)) {
            return;
        }
        step.update(answer.brokerId(), peer -> peer.answered(answer));
        if (step.nowMs() < confirmsFromMs) {
            return;
        }
        if (step.nowMs() < confirmsFromMs + RECONNECT_MS) {
            awaitingAnswer(step).forEach(dead -> confirm(dead, Peer.Confirmation.ROLL_CALL, step));
        } else {
            awaitOtherPeers(step);
        }
    }

    /** Turns to ZooKeeper with the reports that the latest roll call has not confirmed in time. */
    void accuse(MembershipStep step) {
        if (!step.peers().rollCalls().isRecent() && !awaitingAnswer(step).isEmpty()) {
            step.add(new MembershipEffect.Accuse(new Accusation(awaitingAnswer(step))));
        }
    }

    /** A report that has come since the accusation leads to another one, which decides on all of them. */
    void unopposed(List<PeerWatch.Dead> accused, MembershipStep step) {
        if (accused.containsAll(awaitingAnswer(step))) {
            awaitingAnswer(step).forEach(dead -> confirm(dead, Peer.Confirmation.ACCUSATION, step));
        }
    }

    private void confirm(PeerWatch.Dead dead, Peer.Confirmation confirmation, MembershipStep step) {
        if (confirmation == Peer.Confirmation.ACCUSATION) {
            LOG.warn(
                    "The verdict on node {} rests on an accusation: no other node has responded to this node,"
                            + " and the accused node has not objected through ZooKeeper within {} ms.",
                    dead.brokerId(),
                    Accusation.OBJECTION_MS);
        }
        step.update(dead.brokerId(), peer -> peer.died(new Peer.Death(dead, confirmation)));
        step.add(new MembershipEffect.Suspected(dead));
    }

    void revived(PeerWatch.Revived revived, MembershipStep step) {
        Optional<Pending> dropped = reportOn(revived.brokerId(), step);
        step.update(revived.brokerId(), peer -> peer.revived(revived.brokerEpoch()));
        if (dropped.filter(AwaitingAnswer.class::isInstance).isPresent()) {
            awaitOtherPeers(step);
        }
        step.add(new MembershipEffect.Revived(revived.brokerId(), "it is responding"));
    }

    /** This node's own way may just have returned, so the reported peers get time to respond too. */
    private void awaitOtherPeers(MembershipStep step) {
        if (!awaitingAnswer(step).isEmpty()) {
            confirmsFromMs = step.nowMs() + RECONNECT_MS;
            step.after(RECONNECT_MS, new MembershipEvent.RollCallDue());
        }
    }

    private static Optional<Pending> reportOn(int nodeId, MembershipStep step) {
        return step.peers().peer(nodeId).flatMap(Peer::report);
    }

    private static List<PeerWatch.Dead> awaitingAnswer(MembershipStep step) {
        return step.peers()
                .all()
                .flatMap(peer -> peer.report().stream())
                .filter(AwaitingAnswer.class::isInstance)
                .map(Pending::dead)
                .toList();
    }

    void warnIfUnconfirmed(PeerWatch.Dead dead, MembershipStep step) {
        if (awaitingAnswer(step).contains(dead)) {
            LOG.warn(
                    "Node {} appears to be dead, but no other node confirms that this node's own network works."
                            + " It keeps its roles until another node responds or its ZooKeeper session ends.",
                    dead.brokerId());
        }
    }
}
