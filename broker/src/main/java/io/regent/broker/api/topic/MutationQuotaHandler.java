package io.regent.broker.api.topic;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.KeyedLists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;

/**
 * Limits the handler of CreateTopics, CreatePartitions or DeleteTopics to {@code controller_mutation_rate} (KIP-599).
 * It passes on the topics that the client's quota admits, and adds THROTTLING_QUOTA_EXCEEDED to the response for the
 * others.
 *
 * <p>Any request thread may call it.
 */
public record MutationQuotaHandler(RequestHandler handler, MetadataCache metadata) implements RequestHandler {
    private static final Errors EXCEEDED = Errors.THROTTLING_QUOTA_EXCEEDED;

    @Override
    public void handle(Request request) {
        if (!request.hasMutationQuota()) {
            handler.handle(request);
            return;
        }
        // Only valid creations count, so they are validated first.
        switch (request.body()) {
            case CreateTopicsRequest body
            when !body.data().validateOnly() -> {
                CreateTopicsRequest trial = RequestParts.of(body, _ -> true);
                trial.data().setValidateOnly(true);
                request.continueWhen(
                        pass(request, trial, CreateTopicsResponse.class),
                        validated -> createTopics(request, body, validated));
            }
            case CreatePartitionsRequest body
            when !body.data().validateOnly() -> {
                CreatePartitionsRequest trial = RequestParts.of(body, _ -> true);
                trial.data().setValidateOnly(true);
                request.continueWhen(
                        pass(request, trial, CreatePartitionsResponse.class),
                        validated -> createPartitions(request, body, validated));
            }
            case DeleteTopicsRequest body -> deleteTopics(request, body);
            default -> handler.handle(request);
        }
    }

    private void createTopics(Request request, CreateTopicsRequest body, CreateTopicsResponse validated) {
        Set<String> exceeding = new HashSet<>();
        List<CreatableTopicResult> refused = new ArrayList<>();
        for (CreatableTopicResult topic : validated.data().topics()) {
            if (topic.errorCode() == Errors.NONE.code() && !request.admitMutation(topic.numPartitions())) {
                exceeding.add(topic.name());
                refused.add(new CreatableTopicResult()
                        .setName(topic.name())
                        .setErrorCode(EXCEEDED.code())
                        .setErrorMessage(EXCEEDED.message()));
            }
        }
        Responses.sendWhenDone(
                pass(request, RequestParts.of(body, name -> !exceeding.contains(name)), CreateTopicsResponse.class),
                request,
                response -> {
                    response.data().topics().addAll(refused);
                    return response;
                });
    }

    private void createPartitions(Request request, CreatePartitionsRequest body, CreatePartitionsResponse validated) {
        Set<String> exceeding = new HashSet<>();
        Map<String, Integer> counts = new HashMap<>();
        body.data().topics().forEach(topic -> counts.put(topic.name(), topic.count()));
        List<CreatePartitionsTopicResult> refused = new ArrayList<>();
        for (CreatePartitionsTopicResult result : validated.data().results()) {

            if (result.errorCode() == Errors.NONE.code()
                    && !request.admitMutation(Math.max(0, counts.get(result.name()) - partitionsOf(result.name())))) {
                exceeding.add(result.name());
                refused.add(result.setErrorCode(EXCEEDED.code()).setErrorMessage(EXCEEDED.message()));
            }
        }
        Responses.sendWhenDone(
                pass(request, RequestParts.of(body, name -> !exceeding.contains(name)), CreatePartitionsResponse.class),
                request,
                response -> {
                    response.data()
                            .setResults(Stream.concat(response.data().results().stream(), refused.stream())
                                    .toList());
                    return response;
                });
    }

    private void deleteTopics(Request request, DeleteTopicsRequest body) {
        DeleteTopicsRequestData admitted =
                new DeleteTopicsRequestData().setTimeoutMs(body.data().timeoutMs());
        List<DeletableTopicResult> refused = new ArrayList<>();
        for (DeleteTopicState topic : body.topics()) {
            String name = topic.name() == null
                    ? metadata.current().topicName(topic.topicId()).orElse("")
                    : topic.name();
            int partitions = partitionsOf(name);
            if (partitions > 0 && !request.admitMutation(partitions)) {
                refused.add(KeyedLists.deletedTopic()
                        .setName(name)
                        .setTopicId(topic.topicId())
                        .setErrorCode(EXCEEDED.code()));
            } else if (body.data().topicNames().isEmpty()) {
                admitted.topics().add(topic);
            } else {
                admitted.topicNames().add(name);
            }
        }
        Responses.sendWhenDone(
                pass(
                        request,
                        new DeleteTopicsRequest.Builder(admitted).build(body.version()),
                        DeleteTopicsResponse.class),
                request,
                response -> {
                    response.data().responses().addAll(refused);
                    return response;
                });
    }

    private int partitionsOf(String topic) {
        return metadata.current()
                .topic(topic)
                .map(TopicMetadata::partitionCount)
                .orElse(0);
    }

    /** Runs the handler on a different request body for the same client, whose rights have been checked already. */
    private <T extends AbstractResponse> CompletableFuture<T> pass(
            Request request, AbstractRequest body, Class<T> type) {
        CapturedResponse captured = new CapturedResponse(new CompletableFuture<>());
        handler.handle(new Request(request.context(), body, captured));
        return captured.response().thenApply(type::cast);
    }

    private record CapturedResponse(CompletableFuture<AbstractResponse> response) implements Request.Responder {
        @Override
        public void reply(Request request, AbstractResponse reply) {
            response.complete(reply);
        }

        @Override
        public void replyNothing(Request request) {
            disconnect(request, "no response");
        }

        @Override
        public void disconnect(Request request, String reason) {
            response.completeExceptionally(new IllegalStateException(reason));
        }
    }
}
