package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.decision.Reason;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.OptionalInt;

/**
 * ControlledShutdown: moves leadership away from a broker, removes it from the ISRs, and stops its replicas. The broker
 * may repeat the request until no partition remains. Pure.
 */
public record ControlledShutdown(Term term) {

    public Decision requested(ClusterImage now, ControllerRequests.Shutdown request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Outcome outcome = check(now, request);
        if (!outcome.isOk()) {
            return builder.build(new ControllerResponse.ShutdownProgress(outcome, PartitionSet.EMPTY));
        }
        builder.edit().beginShutdown(request.brokerId());
        ClusterImage image = builder.image();
        PartitionSet.Builder remaining = PartitionSet.builder();
        for (TopicImage topic : image.topicsOf(request.brokerId())) {
            if (image.isBeingDeleted(topic.name())) {
                continue;
            }
            for (int number = 0; number < topic.partitionCount(); number++) {
                PartitionId partition = new PartitionId(topic.name(), number);
                Replicas replicas = topic.assignment(number).replicas();
                if (replicas.size() > 1 && replicas.contains(request.brokerId())) {
                    moveAway(builder, image, request.brokerId(), partition);
                    if (builder.state(partition).leader() == request.brokerId()) {
                        remaining.add(partition);
                    }
                }
            }
        }
        return builder.build(new ControllerResponse.ShutdownProgress(Outcome.OK, remaining.build()));
    }

    private static Outcome check(ClusterImage now, ControllerRequests.Shutdown request) {
        var broker = now.broker(request.brokerId());
        if (broker.isEmpty()) {
            return Outcome.refused(
                    ErrorCode.BROKER_NOT_AVAILABLE, "Broker " + request.brokerId() + " is not registered.");
        }
        if (request.brokerEpoch() != ControllerRequests.ANY_EPOCH
                && request.brokerEpoch() < broker.get().epoch()) {
            return Outcome.refused(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "Broker " + request.brokerId() + " is registered with epoch "
                            + broker.get().epoch() + ", not " + request.brokerEpoch() + ".");
        }
        return Outcome.OK;
    }

    private static void moveAway(DecisionBuilder builder, ClusterImage image, int brokerId, PartitionId partition) {
        PartitionState state = builder.state(partition);
        if (!state.exists()) {
            return;
        }
        if (state.hasLeader() && state.isr().contains(brokerId) && state.isr().size() > 1) {
            Replicas isr = state.isr().without(brokerId);
            OptionalInt leader = state.leader() == brokerId
                    ? new ElectionRules(builder, image, partition).successorAmong(isr)
                    : OptionalInt.of(state.leader());
            leader.ifPresent(id ->
                    builder.elect(partition, new ElectedLeader(id, isr, state.recovery(), Reason.CONTROLLED_SHUTDOWN)));
        } else if (state.leader() != brokerId) {
            builder.touch(partition);
        }
    }
}
