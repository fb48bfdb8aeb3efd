package io.regent.broker.api.topic;

import io.regent.broker.api.controller.ControllerTypes;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.KeyedLists;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ControllerResponse.DeletedTopic;
import io.regent.controller.core.event.ErrorCode;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;

/**
 * Serves DeleteTopics on the active controller. It responds once the topics are gone from this broker's metadata, or at
 * the request's timeout.
 *
 * <p>Any request thread may call it. The replicas' files are deleted after the response.
 */
public record DeleteTopicsHandler(LocalController controller, MetadataCache metadata) implements RequestHandler {
    /** Older clients do not know TOPIC_DELETION_DISABLED. */
    private static final short FIRST_WITH_DELETION_DISABLED = 3;

    @Override
    public void handle(Request request) {
        controller.requireActive();
        DeleteTopicsRequest body = request.body(DeleteTopicsRequest.class);
        ControllerRequests.DeleteTopics deletion = new ControllerRequests.DeleteTopics(body.topics().stream()
                .filter(topic -> !namesNothing(topic))
                .map(DeleteTopicsHandler::named)
                .toList());
        Responses.sendWhenDone(
                controller
                        .request(deletion, ControllerResponse.TopicsDeleted.class)
                        .thenCompose(reply -> {
                            List<String> deleted = reply.topics().stream()
                                    .filter(topic -> topic.outcome().isOk())
                                    .map(DeletedTopic::name)
                                    .toList();
                            return metadata.await(
                                            now -> noneOf(deleted, now),
                                            body.data().timeoutMs())
                                    .thenApply(now -> response(reply, now, body));
                        }),
                request,
                response -> response);
    }

    /** Such an entry is refused by itself, and the others of its request are served. */
    private static boolean namesNothing(DeleteTopicState topic) {
        return topic.topicId().equals(Uuid.ZERO_UUID)
                && (topic.name() == null || topic.name().isEmpty());
    }

    /** @throws InvalidRequestException if the entry has both */
    static void requireNameOrId(DeleteTopicState topic) {
        if (!topic.topicId().equals(Uuid.ZERO_UUID) && topic.name() != null) {
            throw new InvalidRequestException("Topic name and topic ID can not both be specified.");
        }
    }

    private static ControllerRequests.TopicRef named(DeleteTopicState topic) {
        requireNameOrId(topic);
        boolean byId = !topic.topicId().equals(Uuid.ZERO_UUID);
        return byId
                ? ControllerRequests.TopicRef.of(ControllerTypes.topicId(topic.topicId()))
                : ControllerRequests.TopicRef.of(topic.name());
    }

    private static boolean noneOf(List<String> topics, MetadataSnapshot now) {
        return topics.stream().noneMatch(now::contains);
    }

    private static DeleteTopicsResponse response(
            ControllerResponse.TopicsDeleted reply, MetadataSnapshot now, DeleteTopicsRequest body) {
        DeletableTopicResultCollection results = new DeletableTopicResultCollection();
        for (DeletedTopic topic : reply.topics()) {
            DeletableTopicResult result = KeyedLists.deletedTopic()
                    .setName(topic.name().isEmpty() ? null : topic.name())
                    .setTopicId(ControllerTypes.uuid(topic.id()));
            if (topic.outcome().isOk() && now.contains(topic.name())) {
                result.setErrorCode(Errors.REQUEST_TIMED_OUT.code())
                        .setErrorMessage("The topic is marked for deletion, but is still known to this broker");
            } else {
                result.setErrorCode(
                                error(topic.outcome().error(), body.version()).code())
                        .setErrorMessage(ControllerTypes.message(topic.outcome()));
            }
            results.add(result);
        }
        body.topics().stream()
                .filter(DeleteTopicsHandler::namesNothing)
                .forEach(topic -> results.add(KeyedLists.deletedTopic()
                        .setName(topic.name())
                        .setErrorCode(
                                (topic.name() == null ? Errors.INVALID_REQUEST : Errors.UNKNOWN_TOPIC_OR_PARTITION)
                                        .code())
                        .setErrorMessage("Neither topic name nor topic ID is specified.")));
        return new DeleteTopicsResponse(new DeleteTopicsResponseData().setResponses(results));
    }

    static Errors error(ErrorCode fault, short version) {
        return fault == ErrorCode.TOPIC_DELETION_DISABLED && version < FIRST_WITH_DELETION_DISABLED
                ? Errors.INVALID_REQUEST
                : ControllerTypes.error(fault);
    }
}
