package io.regent.controller.port;

import io.regent.controller.event.Event;

/** What the {@link BrokerLink} reports to the loop about the announcements of one term. */
public sealed interface LinkEvent {

    /** The controller epoch of that term. */
    int controllerEpoch();

    /** A broker answered with an {@link Event.LeaderAndIsrAnswered} or {@link Event.StopReplicaAnswered}. */
    record Answered(int controllerEpoch, Event answer) implements LinkEvent {}

    /** A broker refused a request because it has seen a higher controller epoch. */
    record StaleControllerEpoch(int controllerEpoch, int brokerId) implements LinkEvent {}

    /** Every live broker has answered everything announced so far. */
    record AllAnswered(int controllerEpoch) implements LinkEvent {}
}
