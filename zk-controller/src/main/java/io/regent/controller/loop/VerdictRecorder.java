package io.regent.controller.loop;

import io.regent.controller.core.incident.Sighting;
import io.regent.controller.election.Election;
import io.regent.controller.membership.Membership;
import io.regent.controller.membership.MembershipEffect;
import io.regent.controller.port.LoopPorts;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.status.TermHistory;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Incident.Stage;
import java.util.List;

/** Tells the record of incidents what the membership has found. Nothing acts on that record. Used by the loop only. */
final class VerdictRecorder {
    private final LoopPorts ports;
    private final TermHistory history;
    private final Election election;
    private final List<Membership> memberships;
    private List<BrokerRegistration> lastNodes = List.of();

    /** @param memberships the membership that acts, and the one that gets the detector's reports */
    VerdictRecorder(LoopPorts ports, TermHistory history, Election election, List<Membership> memberships) {
        this.ports = ports;
        this.history = history;
        this.election = election;
        this.memberships = memberships;
    }

    void nodesObserved(List<BrokerRegistration> nodes) {
        lastNodes.stream().filter(node -> !nodes.contains(node)).forEach(node -> missing(node.id(), node.epoch(), 0));
        lastNodes = nodes;
        saw(new Sighting.Nodes(nodes));
    }

    /** Must be called before the election acts on the verdict, while this node still follows a dead controller. */
    void record(MembershipEffect.Verdict verdict, boolean isActedOn) {
        switch (verdict) {
            case MembershipEffect.Suspected(PeerWatch.Dead dead) ->
                began(isActedOn ? Stage.VERDICT : Stage.WOULD_ACT, dead, isActedOn);
            case MembershipEffect.Unreachable(PeerWatch.Dead dead) ->
                began(Stage.UNREACHABLE, dead, isActedOn && election.follows(dead.brokerId()));
            case MembershipEffect.Revived revived -> ended(revived.nodeId());
            case MembershipEffect.Reachable reachable -> ended(reachable.nodeId());
            // The other nodes record a verdict against this one.
            case MembershipEffect.OwnVerdict own -> {}
        }
    }

    private void began(Stage stage, PeerWatch.Dead dead, boolean causesFailover) {
        // A late verdict on a former process says nothing about the one that is registered now.
        if (memberships.getFirst().peers().isOfLastRegistration(dead)) {
            long unseenMs =
                    dead.sign() == PeerWatch.Sign.SILENCE ? ports.peers().unseenSilenceMs() : 0;
            missing(dead.brokerId(), dead.brokerEpoch(), unseenMs);
            saw(new Sighting.Verdict(stage, dead.brokerId(), dead.evidence(), election.follows(dead.brokerId())));
        }
        if (causesFailover) {
            history.died(dead, ports.timers().nowMs());
        }
    }

    private void ended(int nodeId) {
        if (memberships.stream().map(Membership::peers).noneMatch(peers -> peers.hasVerdict(nodeId))) {
            saw(new Sighting.Responds(nodeId));
        }
    }

    private void missing(int nodeId, long brokerEpoch, long atLeastMs) {
        saw(new Sighting.Missing(nodeId, Math.max(atLeastMs, ports.peers().missingMs(brokerEpoch))));
    }

    private void saw(Sighting sighting) {
        history.sightings().add(sighting, ports.timers().nowMs());
    }
}
