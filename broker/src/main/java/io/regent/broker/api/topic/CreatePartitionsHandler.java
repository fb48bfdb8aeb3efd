package io.regent.broker.api.topic;

import io.regent.broker.api.controller.ControllerTypes;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;

/**
 * Serves CreatePartitions on the active controller. It responds once this broker knows a leader for every new
 * partition, or at the request's timeout.
 *
 * <p>Any request thread may call it.
 */
public record CreatePartitionsHandler(LocalController controller, MetadataCache metadata) implements RequestHandler {

    @Override
    public void handle(Request request) {
        controller.requireActive();
        CreatePartitionsRequest body = request.body(CreatePartitionsRequest.class);
        Map<String, CreatePartitionsTopic> topics = new LinkedHashMap<>();
        Set<String> duplicates = new HashSet<>();
        for (CreatePartitionsTopic topic : body.data().topics()) {
            if (topics.put(topic.name(), topic) != null) {
                duplicates.add(topic.name());
            }
        }
        topics.keySet().removeAll(duplicates);
        boolean validateOnly = body.data().validateOnly();
        ControllerRequests.CreatePartitions creation = new ControllerRequests.CreatePartitions(
                topics.values().stream()
                        .map(CreatePartitionsHandler::morePartitions)
                        .toList(),
                validateOnly);
        MetadataSnapshot before = metadata.current();
        Responses.sendWhenDone(
                controller
                        .request(creation, ControllerResponse.PartitionsCreated.class)
                        .thenCompose(reply -> {
                            List<TopicPartition> created =
                                    validateOnly ? List.of() : created(reply, topics.values().stream(), before);
                            return metadata.awaitLeaders(created, body.data().timeoutMs())
                                    .thenApply(late -> response(reply, late, duplicates));
                        }),
                request,
                response -> response);
    }

    private static ControllerRequests.MorePartitions morePartitions(CreatePartitionsTopic topic) {
        Optional<List<List<Integer>>> assignments = Optional.ofNullable(topic.assignments())
                .map(placed -> placed.stream()
                        .map(CreatePartitionsAssignment::brokerIds)
                        .toList());
        return new ControllerRequests.MorePartitions(topic.name(), topic.count(), assignments);
    }

    /** The new partitions only, so that the response does not wait for an existing partition that is offline. */
    private static List<TopicPartition> created(
            ControllerResponse.PartitionsCreated reply, Stream<CreatePartitionsTopic> topics, MetadataSnapshot before) {
        return topics.filter(topic -> reply.topics().containsKey(topic.name())
                        && reply.topics().get(topic.name()).isOk())
                .flatMap(topic -> {
                    int known = before.topic(topic.name())
                            .map(TopicMetadata::partitionCount)
                            .orElse(0);
                    return IntStream.range(known, topic.count())
                            .mapToObj(partition -> new TopicPartition(topic.name(), partition));
                })
                .toList();
    }

    private static CreatePartitionsResponse response(
            ControllerResponse.PartitionsCreated reply, Set<TopicPartition> late, Set<String> duplicates) {
        Set<String> lateTopics = late.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        List<CreatePartitionsTopicResult> results = new ArrayList<>();
        reply.topics().forEach((topic, outcome) -> {
            if (outcome.isOk() && lateTopics.contains(topic)) {
                results.add(result(
                        topic,
                        Errors.REQUEST_TIMED_OUT,
                        "The partitions were created, but their leaders are not known yet"));
            } else {
                results.add(result(topic, ControllerTypes.error(outcome.error()), ControllerTypes.message(outcome)));
            }
        });
        duplicates.forEach(
                topic -> results.add(result(topic, Errors.INVALID_REQUEST, "The topic is named twice in the request")));
        return new CreatePartitionsResponse(new CreatePartitionsResponseData().setResults(results));
    }

    private static CreatePartitionsTopicResult result(String topic, Errors error, String message) {
        return new CreatePartitionsTopicResult()
                .setName(topic)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
