package io.regent.broker.api.topic;

import io.regent.broker.api.config.ConfigEntries;
import io.regent.broker.api.config.SharedEntries;
import io.regent.broker.api.config.TieringSupport;
import io.regent.broker.api.config.TopicConfigs;
import io.regent.broker.api.controller.ControllerTypes;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.KeyedLists;
import io.regent.controller.core.decision.WriteLimits;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ControllerResponse.CreatedTopic;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;

/**
 * Serves CreateTopics on the active controller. It responds once this broker knows a leader for every new partition, or
 * at the request's timeout. Within that time it also waits for the deletion of a topic of the same name.
 *
 * <p>Any request thread may call it. REQUEST_TIMED_OUT means that the topic exists, but not all its leaders are known.
 */
public record CreateTopicsHandler(
        LocalController controller, MetadataCache metadata, TopicConfigs configs, ConfigEntries entries)
        implements RequestHandler {

    /**
     * The most partitions of one request. Until the response is sent, each can take about 4 KB, and a request of a few
     * hundred bytes can ask for millions.
     */
    private static final long MAX_PARTITIONS =
            Math.max(200_000, Runtime.getRuntime().maxMemory() / 4_096);

    @Override
    public void handle(Request request) {
        controller.requireActive();
        CreateTopicsRequestData data = request.body(CreateTopicsRequest.class).data();
        long partitions = data.topics().stream()
                .mapToLong(CreateTopicsHandler::partitionsOf)
                .sum();
        if (partitions > MAX_PARTITIONS) {
            throw new PolicyViolationException("A request may create at most " + MAX_PARTITIONS + " partitions");
        }
        Responses.sendWhenDone(
                configs.tieringFor(data.topics().stream().map(CreateTopicsHandler::overrides))
                        .thenCompose(tiering -> create(data, tiering)),
                request,
                response -> response);
    }

    /** A topic without a number counts as one partition, and so does one that is refused for its size anyway. */
    private static int partitionsOf(CreatableTopic topic) {
        int partitions = Math.max(topic.numPartitions(), topic.assignments().size());
        return partitions > WriteLimits.MAX_TOPIC_PARTITIONS ? 1 : Math.max(1, partitions);
    }

    private CompletableFuture<CreateTopicsResponse> create(CreateTopicsRequestData data, TieringSupport tiering) {
        ControllerRequests.CreateTopics creation = new ControllerRequests.CreateTopics(
                data.topics().stream().map(topic -> newTopic(topic, tiering)).toList(), data.validateOnly());
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(data.timeoutMs());
        return new CreationAfterDeletion(controller, deadlineNs)
                .create(creation)
                .thenCompose(reply -> {
                    long timeoutMs = creation.validateOnly()
                            ? 0
                            : Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime()));
                    return metadata.awaitLeaders(created(reply), timeoutMs)
                            .thenApply(late -> response(reply, creation.validateOnly() ? Set.of() : topicsOf(late)));
                });
    }

    private static Map<String, String> overrides(CreatableTopic topic) {
        Map<String, String> overrides = new HashMap<>();
        for (CreatableTopicConfig override : topic.configs()) {
            overrides.put(override.name(), override.value());
        }
        return overrides;
    }

    private ControllerRequests.NewTopic newTopic(CreatableTopic topic, TieringSupport tiering) {
        Map<String, String> overrides = overrides(topic);
        Outcome sound = configs.check(overrides, tiering);
        SortedMap<Integer, List<Integer>> assignments = new TreeMap<>();
        for (CreatableReplicaAssignment assignment : topic.assignments()) {
            if (assignments.put(assignment.partitionIndex(), assignment.brokerIds()) != null) {
                sound = Outcome.refused(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "Partition " + assignment.partitionIndex() + " is assigned twice");
            }
        }
        return new ControllerRequests.NewTopic(
                topic.name(),
                topic.numPartitions(),
                topic.replicationFactor(),
                assignments,
                overrides,
                sound,
                AutoTopicCreation.randomChoices());
    }

    private static List<TopicPartition> created(ControllerResponse.TopicsCreated reply) {
        return reply.topics().stream()
                .filter(topic -> topic.outcome().isOk())
                .flatMap(topic -> IntStream.range(0, topic.assignments().size())
                        .mapToObj(partition -> new TopicPartition(topic.name(), partition)))
                .toList();
    }

    private static Set<String> topicsOf(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    private CreateTopicsResponse response(ControllerResponse.TopicsCreated reply, Set<String> late) {
        CreatableTopicResultCollection results = new CreatableTopicResultCollection(
                KeyedLists.roomFor(reply.topics().size()));
        SharedEntries<CreatableTopicConfigs> shared = new SharedEntries<>(entries::ofNewTopic);
        for (CreatedTopic topic : reply.topics()) {
            results.add(result(topic, late.contains(topic.name()), shared));
        }
        return new CreateTopicsResponse(new CreateTopicsResponseData().setTopics(results));
    }

    private static CreatableTopicResult result(
            CreatedTopic topic, boolean late, SharedEntries<CreatableTopicConfigs> shared) {
        CreatableTopicResult result =
                new CreatableTopicResult().setName(topic.name()).setTopicId(ControllerTypes.uuid(topic.id()));
        if (!topic.outcome().isOk()) {
            return result.setErrorCode(topic.outcome().error().code())
                    .setErrorMessage(ControllerTypes.message(topic.outcome()))
                    .setConfigs(List.of());
        }
        if (late) {
            return result.setErrorCode(Errors.REQUEST_TIMED_OUT.code())
                    .setErrorMessage("The topic was created, but its leaders are not known yet")
                    .setConfigs(List.of());
        }
        return result.setErrorMessage(null)
                .setNumPartitions(topic.assignments().size())
                .setReplicationFactor(
                        (short) topic.assignments().get(0).replicas().size())
                .setConfigs(shared.of(topic.config()));
    }
}
