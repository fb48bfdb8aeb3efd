package io.regent.controller.membership;

import io.regent.controller.port.PeerWatch;
import io.regent.controller.status.Replaceability;
import io.regent.metadata.BrokerRegistration;
import java.util.List;
import java.util.Set;

/** What follows from a step of {@link Membership}: a {@link Verdict}, or the call of a port that has the same name. */
public sealed interface MembershipEffect {
    record Watch(List<BrokerRegistration> nodes) implements MembershipEffect {}

    record LeaveToOthers(Set<Integer> nodeIds) implements MembershipEffect {}

    record CallRoll(long number) implements MembershipEffect {}

    record Accuse(Accusation accusation) implements MembershipEffect {}

    record ReportSilent(Set<PeerWatch.Silent> nodes) implements MembershipEffect {}

    record SetTimer(long delayMs, MembershipEvent event) implements MembershipEffect {}

    /** The write fence of this node's broker needs the new value. */
    record ReplaceabilityChanged(Replaceability now) implements MembershipEffect {}

    /** A verdict on a node has begun or ended. {@link Peers} already shows that. */
    sealed interface Verdict extends MembershipEffect {}

    /** The node counts as dead, although its session lasts. */
    record Suspected(PeerWatch.Dead dead) implements Verdict {}

    /** One reason to suspect the node has ended. Another may remain. */
    record Revived(int nodeId, String reason) implements Verdict {}

    /** The node is silent and must not be the controller, but it keeps its leaderships until its session ends. */
    record Unreachable(PeerWatch.Dead dead) implements Verdict {}

    record Reachable(int nodeId) implements Verdict {}

    /** The witnesses' verdict against this node itself has begun or ended. */
    record OwnVerdict(boolean suspected) implements Verdict {}
}
