package io.regent.controller.membership;

import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.StoreEvent;

/** The input of {@link Membership}: an observation, or a timer that an earlier step has set. */
public sealed interface MembershipEvent {
    record Stored(StoreEvent.ForMembership event) implements MembershipEvent {}

    /** A report of this node's own failure detector. */
    record Reported(PeerWatch.Report report) implements MembershipEvent {}

    /** The controller's connection to the reported node may have closed by now. */
    record ConnectionCheckDue(PeerWatch.Dead dead, long reportedMs) implements MembershipEvent {}

    /** Another node should have answered the roll call for this report by now. */
    record ConfirmationDue(PeerWatch.Dead dead) implements MembershipEvent {}

    record RollCallDue() implements MembershipEvent {}

    record RollCallTimedOut(long number) implements MembershipEvent {}

    /** A node has left {@link Peers#unreliable}. The event only causes a turn, which publishes the loop's status. */
    record FlappingWaitEnded() implements MembershipEvent {}
}
