package io.regent.controller.port;

import io.regent.controller.core.event.Event;
import io.regent.metadata.PartitionId;
import java.util.Map;

/** What the {@link BrokerLink} reports to the loop about the announcements of one term. */
public sealed interface LinkEvent {

    /** The controller epoch of that term. */
    int controllerEpoch();

    /**
     * A broker responded with an {@link Event.LeaderAndIsrResponseReceived} or
     * {@link Event.StopReplicaResponseReceived}.
     */
    record ResponseReceived(int controllerEpoch, Event response) implements LinkEvent {}

    /** A broker refused a request because it has seen a higher controller epoch. */
    record StaleControllerEpoch(int controllerEpoch, int brokerId) implements LinkEvent {}

    /**
     * The result of {@link BrokerLink#reportWhenCaughtUp}.
     *
     * @param isStandbyBehind whether the broker still reads the coordinators' logs, or could not be asked
     */
    record CaughtUp(int controllerEpoch, int brokerId, boolean isStandbyBehind) implements LinkEvent {}

    /** The result of {@link BrokerLink#askLeader}. A broker that does not know the question counts as ready. */
    record LeaderReported(
            int controllerEpoch, int brokerId, long questionId, Map<PartitionId, HandoverQuestion.Readiness> partitions)
            implements LinkEvent {}

    /** Every live broker has acknowledged everything announced so far. */
    record AllAcknowledged(int controllerEpoch) implements LinkEvent {}
}
