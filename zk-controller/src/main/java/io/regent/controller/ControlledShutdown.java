package io.regent.controller;

import io.regent.controller.decision.Decision;
import io.regent.controller.decision.Reason;
import io.regent.controller.event.ControllerRequests;
import io.regent.controller.event.ControllerResponse;
import io.regent.controller.event.ErrorCode;
import io.regent.controller.event.Outcome;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * ControlledShutdown: moves leadership away from a broker, removes it from the ISRs, and stops its replicas. The
 * broker may repeat the request until no partition remains. Pure.
 */
record ControlledShutdown(Term term) {

    Decision requested(ClusterImage now, ControllerRequests.Shutdown request) {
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
        if (state.leader() == brokerId) {
            IntPredicate trusted = id -> image.isReplicaEligible(id, partition)
                    && !image.claims(partition).doubtful().contains(id);
            Optional<LeaderElection.Result> other = LeaderElection.controlledShutdown(
                    image.marks().leaderOrder(builder.assignment(partition).replicas()), state, trusted);
            // Until the successor has responded, it may be the registration of a broker that is gone. See KafkaIsr.
            other.map(result -> image.isConfirmed(result.leader())
                            ? result
                            : new LeaderElection.Result(
                                    result.leader(), state.isr(), result.recovery(), result.reason()))
                    .ifPresentOrElse(
                            result -> builder.elect(partition, result), () -> leaveKafkaIsr(builder, image, partition));
        } else if (state.hasLeader()
                && image.isConfirmed(state.leader())
                && state.isr().contains(brokerId)
                && state.isr().size() > 1) {
            builder.elect(
                    partition,
                    new LeaderElection.Result(
                            state.leader(),
                            state.isr().without(brokerId),
                            state.recovery(),
                            Reason.CONTROLLED_SHUTDOWN));
        } else {
            builder.touch(partition);
        }
    }

    /**
     * The leader stays, but Kafka's controller would hand the partition to any registered member and then wait for that one. The claim is
     * stored now, since this controller may stop with the leader, and the leader may return without its log.
     */
    private static void leaveKafkaIsr(DecisionBuilder builder, ClusterImage image, PartitionId partition) {
        PartitionState state = builder.state(partition);
        LeaderClaims claims = builder.claims(partition);
        Replicas others = claims.kafkaIsr(state).without(state.leader());
        if (others.stream().anyMatch(image::isSuspected)) {
            builder.setClaims(partition, LeaderClaims.of(state, others, claims.doubtful()));
        }
    }
}
