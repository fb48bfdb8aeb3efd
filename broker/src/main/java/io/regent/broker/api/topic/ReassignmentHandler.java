package io.regent.broker.api.topic;

import io.regent.broker.api.controller.ControllerTypes;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Request;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;

/**
 * Serves AlterPartitionReassignments and ListPartitionReassignments on the active controller (KIP-455). The response is
 * sent when a reassignment has durably started, not when it is complete.
 *
 * <p>Any request thread may call it.
 */
public record ReassignmentHandler(LocalController controller) {

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, Rule.onCluster(AclOperation.ALTER), this::alter)
                .register(ApiKeys.LIST_PARTITION_REASSIGNMENTS, Rule.onCluster(AclOperation.DESCRIBE), this::list);
    }

    private void alter(Request request) {
        if (!controller.isActive()) {
            request.reply(new AlterPartitionReassignmentsResponse(new AlterPartitionReassignmentsResponseData()
                    .setErrorCode(Errors.NOT_CONTROLLER.code())
                    .setErrorMessage(Errors.NOT_CONTROLLER.message())));
            return;
        }
        AlterPartitionReassignmentsRequestData data =
                request.body(AlterPartitionReassignmentsRequest.class).data();
        Responses.sendWhenDone(
                controller.request(
                        new ControllerRequests.AlterReassignments(targets(data)),
                        ControllerResponse.ReassignmentsAltered.class),
                request,
                ReassignmentHandler::altered);
    }

    private void list(Request request) {
        if (!controller.isActive()) {
            request.reply(new ListPartitionReassignmentsResponse(new ListPartitionReassignmentsResponseData()
                    .setErrorCode(Errors.NOT_CONTROLLER.code())
                    .setErrorMessage(Errors.NOT_CONTROLLER.message())));
            return;
        }
        ListPartitionReassignmentsRequestData data =
                request.body(ListPartitionReassignmentsRequest.class).data();
        Responses.sendWhenDone(
                controller.request(
                        new ControllerRequests.ListReassignments(partitions(data)),
                        ControllerResponse.ReassignmentsListed.class),
                request,
                ReassignmentHandler::listed);
    }

    /**
     * Target replicas by partition; empty cancels a reassignment. The last entry of a repeated partition counts, as in
     * Kafka.
     */
    private static SortedMap<PartitionId, Optional<Replicas>> targets(AlterPartitionReassignmentsRequestData data) {
        SortedMap<PartitionId, Optional<Replicas>> targets = new TreeMap<>();
        data.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> targets.put(
                                new PartitionId(topic.name(), partition.partitionIndex()),
                                Optional.ofNullable(partition.replicas()).map(Replicas::of))));
        return targets;
    }

    private static AlterPartitionReassignmentsResponse altered(ControllerResponse.ReassignmentsAltered reply) {
        Map<String, ReassignableTopicResponse> topics = new TreeMap<>();
        reply.partitions()
                .forEach((partition, outcome) -> topics.computeIfAbsent(
                                partition.topic(), name -> new ReassignableTopicResponse().setName(name))
                        .partitions()
                        .add(altered(partition, outcome)));
        return new AlterPartitionReassignmentsResponse(
                new AlterPartitionReassignmentsResponseData().setResponses(new ArrayList<>(topics.values())));
    }

    private static ReassignablePartitionResponse altered(PartitionId partition, Outcome outcome) {
        return new ReassignablePartitionResponse()
                .setPartitionIndex(partition.partition())
                .setErrorCode(outcome.error().code())
                .setErrorMessage(ControllerTypes.message(outcome));
    }

    /** The partitions of the request; empty means all. */
    private static Optional<SortedSet<PartitionId>> partitions(ListPartitionReassignmentsRequestData data) {
        return Optional.ofNullable(data.topics()).map(topics -> {
            SortedSet<PartitionId> named = new TreeSet<>();
            topics.forEach(topic ->
                    topic.partitionIndexes().forEach(number -> named.add(new PartitionId(topic.name(), number))));
            return named;
        });
    }

    private static ListPartitionReassignmentsResponse listed(ControllerResponse.ReassignmentsListed reply) {
        Map<String, OngoingTopicReassignment> topics = new TreeMap<>();
        reply.partitions()
                .forEach((partition, assignment) -> topics.computeIfAbsent(
                                partition.topic(), name -> new OngoingTopicReassignment().setName(name))
                        .partitions()
                        .add(listed(partition, assignment)));
        return new ListPartitionReassignmentsResponse(
                new ListPartitionReassignmentsResponseData().setTopics(new ArrayList<>(topics.values())));
    }

    private static OngoingPartitionReassignment listed(PartitionId partition, Assignment assignment) {
        return new OngoingPartitionReassignment()
                .setPartitionIndex(partition.partition())
                .setReplicas(assignment.replicas().toList())
                .setAddingReplicas(assignment.adding().toList())
                .setRemovingReplicas(assignment.removing().toList());
    }
}
