package io.regent.controller.membership;

import io.regent.controller.port.Connections;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.Replaceability;
import java.util.List;
import java.util.Set;

/**
 * Decides which nodes are alive. Only {@link #step} changes its state, so the same inputs always have the same effects.
 *
 * <p>A node is <i>watched</i> from its registration until its session ends, which also ends all verdicts on it. Two
 * independent paths lead to an earlier verdict, and a node is suspected while either says so:
 *
 * <pre>
 * DeathReports, from this node's own sockets:
 *   alive           to AwaitingClose   when the detector reports a death
 *   AwaitingClose   to AwaitingAnswer  when the controller's connection has closed too; a roll call begins
 *   AwaitingAnswer  to suspected       when another node answers, or else when no node objects to an accusation
 *   any state       to alive           when the node responds
 *
 * SilentNodes, from the witnesses' reports in ZooKeeper:
 *   alive           to suspected       when most witnesses report it, and it fences itself or hangs
 *   alive           to unreachable     when most witnesses report it, but it may still serve clients
 *   unreachable     to suspected       when most witnesses find that it hangs
 *   any state       to alive           when a witness withdraws its report, and no majority is left
 * </pre>
 */
public final class Membership {
    private final boolean isObserver;
    private final DeathReports deaths;
    private final SilentNodes silentNodes;
    private Peers peers;
    private int controllerId = Replaceability.NO_CONTROLLER;
    private Replaceability replaceability = Replaceability.UNKNOWN;

    /** @param isObserver whether the verdicts are only recorded. The reports of other observers then count too */
    public Membership(NodeSettings settings, boolean decidesAlone, boolean isObserver) {
        this.isObserver = isObserver;
        this.peers = new Peers(settings.nodeId(), settings.unsafeFailover());
        this.deaths = new DeathReports(decidesAlone);
        this.silentNodes = new SilentNodes(settings);
    }

    /** The state after the latest step. Later steps do not change the returned value. */
    public Peers peers() {
        return peers;
    }

    /** Applies the event, and returns its effects in order. Throws if an invariant is broken. */
    public List<MembershipEffect> step(MembershipEvent event, long nowMs, Connections connections) {
        MembershipStep step = new MembershipStep(peers, nowMs, connections);
        switch (event) {
            case MembershipEvent.Stored stored -> stored(stored.event(), step);
            case MembershipEvent.Reported reported -> reported(reported.report(), step);
            case MembershipEvent.ConnectionCheckDue due -> deaths.checkConnection(due.dead(), due.reportedMs(), step);
            case MembershipEvent.ConfirmationDue due -> deaths.warnIfUnconfirmed(due.dead(), step);
            case MembershipEvent.RollCallDue due -> RollCalls.begin(step);
            case MembershipEvent.RollCallTimedOut timeout -> {
                step.update(peers.withRollCalls(peers.rollCalls().afterTimeout(timeout.number())));
                deaths.accuse(step);
            }
            case MembershipEvent.FlappingWaitEnded ended -> {}
        }
        if (!isObserver) {
            FlappingNodes.update(step);
        }
        peers = step.peers();
        peers.checkInvariants();
        return step.effects();
    }

    private void reported(PeerWatch.Report report, MembershipStep step) {
        switch (report) {
            case PeerWatch.Dead dead -> deaths.died(dead, step);
            case PeerWatch.Revived revived -> deaths.revived(revived, step);
            case PeerWatch.Answered answer -> deaths.answered(answer, step);
            case PeerWatch.Silence silence -> silentNodes.silent(silence, step);
        }
    }

    private void stored(StoreEvent.ForMembership event, MembershipStep step) {
        switch (event) {
            case StoreEvent.BrokersObserved observed ->
                registered(peers.registrations().withBrokers(observed), step);
            case StoreEvent.ControllerOnlyNodesObserved observed ->
                registered(peers.registrations().withControllerOnlyNodes(observed.controllers()), step);
            case StoreEvent.Unopposed accused -> deaths.unopposed(accused.reports(), step);
            case StoreEvent.SilenceObserved observed ->
                silentNodes.observed(isObserver ? observed.withObservers() : observed.reports(), step);
            case StoreEvent.ControllerObserved observed ->
                controllerId = observed.owner().orElse(Replaceability.NO_CONTROLLER);
        }
        Replaceability now = step.peers().replaceability(controllerId);
        if (!isObserver && !now.equals(replaceability)) {
            replaceability = now;
            step.add(new MembershipEffect.ReplaceabilityChanged(now));
        }
    }

    private void registered(Registrations now, MembershipStep step) {
        // A registration that a controller has removed is a verdict too.
        Set<Integer> before = peers.registrations().deregistered();
        if (now.deregistered().stream().anyMatch(id -> !before.contains(id) && !peers.isSuspected(id))) {
            RollCalls.begin(step);
        }
        step.update(step.peers().withRegistrations(now));
        step.add(new MembershipEffect.Watch(step.peers().nodes()));
        silentNodes.registrationsChanged(step);
    }
}
