package io.regent.broker.api.topic;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.api.controller.ControllerTypes;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.replica.control.MissingLogs;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/**
 * Serves ElectLeaders on the active controller. It responds once this broker knows the elected leaders, or at the
 * request's timeout (KIP-183, KIP-460).
 *
 * <p>On every broker, an unclean election also gives up the {@link MissingLogs} of the partitions that it names.
 *
 * <p>Any request thread may call it.
 */
public record ElectLeadersHandler(
        LocalController controller, MetadataCache metadata, ElectionForwarder forwarder, MissingLogs missingLogs)
        implements RequestHandler {

    @Override
    public void handle(Request request) {

        ElectLeadersRequest body = request.body(ElectLeadersRequest.class);
        if (!request.access().allowsOnCluster(AclOperation.ALTER)) {
            ElectLeadersResponse denied = refused(
                    partitions(body.data()).orElseGet(TreeSet::new),
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    body.version());
            if (body.version() > 0) {
                denied.data().setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            }
            request.reply(denied);
            return;
        }
        ControllerRequests.ElectLeaders election = new ControllerRequests.ElectLeaders(
                type(body.data()), partitions(body.data()), body.data().timeoutMs());
        Set<TopicPartition> emptied = giveUpMissingLogs(election);
        if (!controller.isActive()) {
            request.reply(refused(
                    election.partitions().orElseGet(() -> allPartitions(metadata.current())),
                    Errors.NOT_CONTROLLER,
                    body.version()));
            return;
        }
        long sinceNanos = System.nanoTime();
        MetadataSnapshot before = metadata.current();
        // The controller elects a replica with a new log by itself, and would refuse the election until then.
        CompletableFuture<ElectLeadersResponse> local = metadata.awaitLeaders(emptied, election.timeoutMs())
                .thenCompose(_ -> controller.request(election, ControllerResponse.LeadersElected.class))
                .thenCompose(reply -> metadata.await(
                                now -> allKnown(reply, election.type(), now), remainingMs(election, sinceNanos))
                        .thenApply(now -> response(
                                Maps.transformEntries(
                                        reply.partitions(), (id, outcome) -> result(id, outcome, election.type(), now)),
                                body.version())));
        var _ = local.whenComplete((response, failure) -> {
            // A request is forwarded once for each term that ends, and only within its timeout.
            int remainingMs = remainingMs(election, sinceNanos);
            if (Errors.maybeUnwrapException(failure) instanceof NotControllerException
                    && election.type() == ControllerRequests.ElectionType.PREFERRED
                    && remainingMs > 0) {
                forward(request, election, before, remainingMs);
            } else {
                Responses.sendWhenDone(local, request, Function.identity());
            }
        });
    }

    private Set<TopicPartition> giveUpMissingLogs(ControllerRequests.ElectLeaders election) {
        return missingLogs.giveUp(election.partitions().stream()
                .filter(_ -> election.type() == ControllerRequests.ElectionType.UNCLEAN)
                .flatMap(Set::stream)
                .map(id -> new TopicPartition(id.topic(), id.partition()))
                .toList());
    }

    /** Kafka's admin client does not repeat ElectLeaders after NOT_CONTROLLER, but it does after a disconnection. */
    private void forward(
            Request request, ControllerRequests.ElectLeaders election, MetadataSnapshot before, int timeoutMs) {
        Set<PartitionId> named = election.partitions().orElseGet(() -> allPartitions(before));
        Set<PartitionId> needed = new HashSet<>(Sets.filter(named, id -> !isKnown(id, election.type(), before)));
        Responses.whenDone(
                forwarder.elect(election.partitions().isPresent() ? named : needed, needed, timeoutMs),
                request,
                response -> response.ifPresentOrElse(
                        request::reply, () -> request.disconnect("the controller has changed during an election")));
    }

    private static int remainingMs(ControllerRequests.ElectLeaders election, long sinceNanos) {
        return (int) Math.max(0, election.timeoutMs() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos));
    }

    private static SortedSet<PartitionId> allPartitions(MetadataSnapshot now) {
        return now.topicNames().stream()
                .flatMap(
                        name -> IntStream.range(0, now.topic(name).orElseThrow().partitionCount())
                                .mapToObj(number -> new PartitionId(name, number)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Puts the error on each partition, because version 0 of the response has no top-level error field. */
    private static ElectLeadersResponse refused(Set<PartitionId> partitions, Errors error, short version) {
        return response(
                Maps.asMap(
                        partitions,
                        id -> new PartitionResult()
                                .setPartitionId(id.partition())
                                .setErrorCode(error.code())
                                .setErrorMessage(null)),
                version);
    }

    private static ControllerRequests.ElectionType type(ElectLeadersRequestData data) {
        return switch (data.electionType()) {
            case 0 -> ControllerRequests.ElectionType.PREFERRED;
            case 1 -> ControllerRequests.ElectionType.UNCLEAN;
            default -> throw new InvalidRequestException("Unknown election type " + data.electionType());
        };
    }

    /** The partitions of the request; empty means all. */
    private static Optional<SortedSet<PartitionId>> partitions(ElectLeadersRequestData data) {
        return Optional.ofNullable(data.topicPartitions()).map(topics -> {
            SortedSet<PartitionId> named = new TreeSet<>();
            topics.forEach(topic ->
                    topic.partitions().forEach(number -> named.add(new PartitionId(topic.topic(), number))));
            return named;
        });
    }

    private static boolean allKnown(
            ControllerResponse.LeadersElected reply, ControllerRequests.ElectionType type, MetadataSnapshot now) {
        return reply.partitions().entrySet().stream()
                .filter(result -> result.getValue().isOk())
                .allMatch(result -> isKnown(result.getKey(), type, now));
    }

    private static boolean isKnown(PartitionId id, ControllerRequests.ElectionType type, MetadataSnapshot now) {
        Optional<PartitionMetadata> partition = now.partition(new TopicPartition(id.topic(), id.partition()));
        return type == ControllerRequests.ElectionType.PREFERRED
                ? partition
                        .filter(state -> state.leader() == state.replicas().get(0))
                        .isPresent()
                : partition.filter(PartitionMetadata::hasLeader).isPresent();
    }

    private static ElectLeadersResponse response(Map<PartitionId, PartitionResult> results, short version) {
        Map<String, ReplicaElectionResult> byTopic = new LinkedHashMap<>();
        results.forEach((id, result) -> byTopic.computeIfAbsent(
                        id.topic(), topic -> new ReplicaElectionResult().setTopic(topic))
                .partitionResult()
                .add(result));
        return new ElectLeadersResponse(0, Errors.NONE.code(), new ArrayList<>(byTopic.values()), version);
    }

    private static PartitionResult result(
            PartitionId id, Outcome outcome, ControllerRequests.ElectionType type, MetadataSnapshot now) {
        PartitionResult result = new PartitionResult().setPartitionId(id.partition());
        if (outcome.isOk() && !isKnown(id, type, now)) {
            return result.setErrorCode(Errors.REQUEST_TIMED_OUT.code())
                    .setErrorMessage("The leader was elected, but is not known to this broker yet");
        }
        return result.setErrorCode(outcome.error().code()).setErrorMessage(ControllerTypes.message(outcome));
    }
}
