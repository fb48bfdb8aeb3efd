package io.regent.broker.group;

import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.message.HeartbeatChecks;
import io.regent.broker.group.message.Kafka4Request;
import io.regent.broker.group.message.Kafka4Response;
import io.regent.broker.group.port.FeatureGate;
import io.regent.broker.group.port.GroupClient;
import io.regent.broker.protocol.ErrorResponses;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.common.Printable;
import io.regent.kafka4.common.errors.ApiException;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData.Status;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.common.requests.StreamsGroupHeartbeatResponse;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorResult;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.streams.StreamsGroupHeartbeatResult;
import io.regent.metadata.Feature;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves a client's heartbeats for consumer groups (KIP-848) and streams groups (KIP-1071). The calling thread may run
 * the heartbeat and its append itself, so it must hold no lock.
 *
 * <p>The calling thread runs the event unless the group's partition has another event, or the member joins or leaves.
 * The network thread's stand-in takes the connections over before an assignor runs. The event's time counts for the
 * request and its quota, and not in the coordinator's {@code thread-idle-ratio-avg}.
 */
public record ModernGroupHeartbeats(GroupRequests groups, FeatureGate features, GroupClient client) {
    /** The future never fails: errors are codes in the response. */
    public CompletableFuture<Kafka4Response> serve(Kafka4Request request) {
        CompletableFuture<Kafka4Response> response;
        try {
            response = request.api() == Kafka4Api.STREAMS_GROUP_HEARTBEAT
                    ? ofStreams(request.message(StreamsGroupHeartbeatRequestData.class))
                    : ofConsumer(request.message(ConsumerGroupHeartbeatRequestData.class), request.version());
        } catch (ApiException refused) {
            response = CompletableFuture.failedFuture(refused);
        }
        return response.exceptionally(failure -> request.getErrorResponse(0, failure));
    }

    private CompletableFuture<Kafka4Response> ofConsumer(ConsumerGroupHeartbeatRequestData heartbeat, short version) {
        if (heartbeat.subscribedTopicNames() != null) {
            requireVisible(heartbeat.subscribedTopicNames());
        }
        HeartbeatChecks.check(heartbeat, version);
        if (heartbeat.serverAssignor() != null) {
            HeartbeatChecks.checkAssignor(heartbeat.serverAssignor(), groups.assignorNames());
        }
        return change(
                        Feature.GROUP,
                        heartbeat.groupId(),
                        heartbeat.memberEpoch(),
                        shard -> shard.consumerGroupHeartbeat(
                                Relocated.context(client.context()),
                                RepeatedHeartbeats.withoutOwnInstanceId(shard, heartbeat)))
                .thenApply(Kafka4Response::of);
    }

    private CompletableFuture<Kafka4Response> ofStreams(StreamsGroupHeartbeatRequestData heartbeat) {
        requireVisible(HeartbeatChecks.validTopics(heartbeat));
        HeartbeatChecks.check(heartbeat);
        return change(Feature.STREAMS, heartbeat.groupId(), heartbeat.memberEpoch(), shard -> {
                    var result = shard.streamsGroupHeartbeat(
                            Relocated.context(client.context()),
                            RepeatedHeartbeats.withoutOwnInstanceId(shard, heartbeat));
                    RepeatedHeartbeats.addMissedTasks(
                            shard, heartbeat, result.response().data());
                    return result;
                })
                .thenCompose(this::createMissingTopics)
                .thenApply(Kafka4Response::of);
    }

    private void requireVisible(List<String> topics) {
        if (!topics.stream().allMatch(client.mayDescribe(ResourceType.TOPIC, topics))) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
        }
    }

    /**
     * Checks the feature and runs the heartbeat. Callers validate and authorize it first, so that no other heartbeat
     * can enable a feature.
     */
    private <T> CompletableFuture<T> change(
            Feature feature,
            String groupId,
            int memberEpoch,
            Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> heartbeat) {
        CompletableFuture<GroupPartition> found =
                features.require(feature, () -> sender(groupId)).thenCompose(enabled -> groups.partitionOf(groupId));
        // After a wait, the thread is no longer the request's own, and may be ZooKeeper's. Joining and leaving may
        // take long, since they can convert a whole group or set up its topology.
        boolean mayRunHere = found.isDone() && memberEpoch > HeartbeatChecks.JOINING;
        return found.thenCompose(partition -> partition.change(groupId, mayRunHere, shard -> {
            if (memberEpoch == HeartbeatChecks.JOINING) {
                features.checkJoin(feature);
                partition.admitModernMember(groupId, client.context());
            }
            return heartbeat.apply(shard);
        }));
    }

    private String sender(String groupId) {
        return "'" + Printable.forLog(client.context().clientId()) + "' of group " + Printable.forLog(groupId) + " at "
                + client.context().clientAddress();
    }

    private CompletableFuture<StreamsGroupHeartbeatResponseData> createMissingTopics(
            StreamsGroupHeartbeatResult result) {
        StreamsGroupHeartbeatResponseData response = result.data();
        if (result.creatableTopics().isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        List<CreatableTopic> missing = result.creatableTopics().values().stream()
                .map(ModernGroupHeartbeats::creatable)
                .toList();
        // Within two intervals, each member sends a heartbeat and learns of a failure.
        return client.createTopics(missing, 2L * response.heartbeatIntervalMs())
                .thenApply(obstacle ->
                        obstacle.map(text -> withObstacle(response, text)).orElse(response));
    }

    private static CreatableTopic creatable(
            io.regent.kafka4.common.message.CreateTopicsRequestData.CreatableTopic wanted) {
        CreatableTopic topic = new CreatableTopic()
                .setName(wanted.name())
                .setNumPartitions(wanted.numPartitions())
                .setReplicationFactor(wanted.replicationFactor());
        wanted.configs()
                .forEach(config -> topic.configs()
                        .add(new CreatableTopicConfig().setName(config.name()).setValue(config.value())));
        return topic;
    }

    /**
     * Adds the obstacle to the status MISSING_INTERNAL_TOPICS, which the state machine reports whenever it asks for
     * topics.
     */
    private static StreamsGroupHeartbeatResponseData withObstacle(
            StreamsGroupHeartbeatResponseData response, String obstacle) {
        for (Status status : response.status()) {
            if (status.statusCode() == StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code()) {
                status.setStatusDetail(ErrorResponses.shortened(status.statusDetail() + "; " + obstacle));
            }
        }
        return response;
    }
}
