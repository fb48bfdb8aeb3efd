package io.regent.controller.election;

import io.regent.controller.membership.MembershipEffect;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;

/** The input of {@link Election}: an observation, a problem of the term, or a timer that an earlier step has set. */
public sealed interface ElectionEvent {
    record Stored(StoreEvent.ForElection event) implements ElectionEvent {}

    record Judged(MembershipEffect.Verdict verdict) implements ElectionEvent {}

    record Surveyed(BrokerSurvey survey) implements ElectionEvent {}

    /** So many brokers know a higher controller epoch, although ZooKeeper has confirmed the term. */
    record EpochRefused(int brokers) implements ElectionEvent {}

    /** An exception or an invalid decision has interrupted the loop. */
    record Failed(String reason) implements ElectionEvent {}

    /** The node shuts down, or a KRaft controller has taken over. */
    record Leave(String reason) implements ElectionEvent {}

    /** The loop has done its urgent work, so there is time to judge this node's fitness. */
    record TurnEnded() implements ElectionEvent {}

    /** A timer that is void if the role has changed since it was set. */
    record InRole(int roleNumber, ElectionEvent event) implements ElectionEvent {}

    record SurveyDue(BrokerRegistration broker) implements ElectionEvent {}

    /** A silent node has had its time to give up the {@code /controller} that it held in this epoch. */
    record SilentWinnerDue(int nodeId, int epoch) implements ElectionEvent {}

    enum Timer implements ElectionEvent {
        BACKOFF,
        HEAD_START,
        TAKEOVER_LIMIT,
        TAKEOVER_CHECK,
        HEARTBEAT_REVIEW,
        LOAD_TIMEOUT,
        FITNESS_CHECK,
        CUT_CHECK
    }
}
