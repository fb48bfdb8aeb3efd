package io.regent.broker.api.topic;

import io.regent.broker.api.controller.LocalController;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.KeyedLists;
import io.regent.controller.core.event.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Authorizes CreateTopics, CreatePartitions and DeleteTopics. It passes on the topics that the sender may change, and
 * adds errors for the others to the response. Checks of existence and configuration, policies and quotas therefore
 * never see a denied topic.
 *
 * <p>Any request thread may call it.
 *
 * @param deletionEnabled delete.topic.enable
 */
public record TopicRightsHandler(
        RequestHandler handler, LocalController controller, MetadataCache metadata, boolean deletionEnabled)
        implements RequestHandler {
    private static final Errors DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;
    private static final ApiError NOT_CREATABLE =
            new ApiError(DENIED, "Authorization failed. CreateTopics needs CREATE on the topic or on the cluster");
    private static final ApiError NOT_ALTERABLE = new ApiError(DENIED, "CreatePartitions needs ALTER on the topic");

    /** This and the next say nothing about the cluster, and Kafka returns them instead of a denial. */
    private static final ApiError REPEATED =
            new ApiError(Errors.INVALID_REQUEST, "The topic is named twice in the request");

    private static final ApiError RESERVED =
            new ApiError(Errors.INVALID_REQUEST, "The name is reserved for KRaft's log");

    @Override
    public void handle(Request request) {
        if (!request.access().isRestricted()) {
            handler.handle(request);
            return;
        }
        controller.requireActive();
        handler.handle(
                switch (request.body()) {
                    case CreateTopicsRequest body -> createTopics(request, body);
                    case CreatePartitionsRequest body -> createPartitions(request, body);
                    default -> deleteTopics(request, request.body(DeleteTopicsRequest.class));
                });
    }

    /** CREATE on the cluster covers all topics. */
    static Predicate<String> creatable(Access access, Collection<String> topics) {
        return access.unaudited().allowsOnCluster(AclOperation.CREATE)
                ? topic -> true
                : access.allowsEach(AclOperation.CREATE, ResourceType.TOPIC, topics, Function.identity());
    }

    private static Request createTopics(Request request, CreateTopicsRequest body) {
        List<String> names =
                body.data().topics().stream().map(CreatableTopic::name).toList();
        Set<String> repeated = repeated(names);
        Predicate<String> creatable = creatable(request.access(), names);
        Predicate<String> describable = request.access()
                .unaudited()
                .allowsEach(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, names, Function.identity());

        return request.narrowedTo(RequestParts.of(body, creatable), response -> {
            Collection<CreatableTopicResult> results =
                    ((CreateTopicsResponse) response).data().topics();
            names.stream().filter(creatable.negate()).forEach(name -> {
                ApiError error = name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        ? RESERVED
                        : repeated.contains(name) ? REPEATED : NOT_CREATABLE;
                results.add(new CreatableTopicResult()
                        .setName(name)
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message()));
            });
            results.stream()
                    .filter(result -> !describable.test(result.name()))
                    .filter(result -> result.errorCode() == Errors.NONE.code()
                            || result.errorCode() == DENIED.code()
                            || repeated.contains(result.name()))
                    .forEach(TopicRightsHandler::hideConfigs);
            return response;
        });
    }

    private static void hideConfigs(CreatableTopicResult result) {
        result.setTopicConfigErrorCode(DENIED.code())
                .setConfigs(List.of())
                .setNumPartitions(CreateTopicsRequest.NO_NUM_PARTITIONS)
                .setReplicationFactor(CreateTopicsRequest.NO_REPLICATION_FACTOR)
                .setTopicId(Uuid.ZERO_UUID);
    }

    private static Request createPartitions(Request request, CreatePartitionsRequest body) {
        List<String> names =
                body.data().topics().stream().map(CreatePartitionsTopic::name).toList();
        Set<String> repeated = repeated(names);
        Predicate<String> alterable =
                request.access().allowsEach(AclOperation.ALTER, ResourceType.TOPIC, names, Function.identity());

        Stream<CreatePartitionsTopicResult> refused = names.stream()
                .distinct()
                .filter(alterable.negate())
                .map(name -> {
                    ApiError error = repeated.contains(name) ? REPEATED : NOT_ALTERABLE;
                    return new CreatePartitionsTopicResult()
                            .setName(name)
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message());
                });
        return request.narrowedTo(RequestParts.of(body, alterable), response -> {
            CreatePartitionsResponseData data = ((CreatePartitionsResponse) response).data();
            data.setResults(Stream.concat(data.results().stream(), refused).toList());
            return response;
        });
    }

    private static Set<String> repeated(List<String> names) {
        Set<String> seen = new HashSet<>();
        return names.stream().filter(name -> !seen.add(name)).collect(Collectors.toSet());
    }

    private Request deleteTopics(Request request, DeleteTopicsRequest body) {
        if (!deletionEnabled) {
            throw DeleteTopicsHandler.error(ErrorCode.TOPIC_DELETION_DISABLED, body.version())
                    .exception();
        }
        body.topics().forEach(DeleteTopicsHandler::requireNameOrId);
        MetadataSnapshot now = metadata.current();
        DeleteTopicsRequestData allowed =
                new DeleteTopicsRequestData().setTimeoutMs(body.data().timeoutMs());
        List<DeletableTopicResult> refused = new ArrayList<>();
        for (DeleteTopicState topic : body.topics()) {
            Optional<DeletableTopicResult> refusal = refusal(topic, now, request.access());
            if (refusal.isPresent()) {
                refused.add(refusal.get());
            } else if (body.data().topicNames().isEmpty()) {
                allowed.topics().add(topic);
            } else {
                allowed.topicNames().add(topic.name());
            }
        }
        return request.narrowedTo(new DeleteTopicsRequest.Builder(allowed).build(body.version()), response -> {
            ((DeleteTopicsResponse) response).data().responses().addAll(refused);
            return response;
        });
    }

    /**
     * An id that this broker cannot resolve is not passed on: the controller may know it already, and would delete its
     * topic unchecked.
     */
    private Optional<DeletableTopicResult> refusal(DeleteTopicState topic, MetadataSnapshot now, Access access) {
        DeletableTopicResult result = KeyedLists.deletedTopic()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setErrorCode(DENIED.code());
        if (!topic.topicId().equals(Uuid.ZERO_UUID)) {
            Optional<String> name = now.topicName(topic.topicId());
            if (name.isEmpty()) {
                Errors error = metadata.missingError(topic.topicId(), Errors.NOT_CONTROLLER);
                return Optional.of(result.setErrorCode(error.code()));
            }
            if (!access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name.get())) {
                return Optional.of(result);
            }
            result.setName(name.get());
        }
        return access.allows(AclOperation.DELETE, ResourceType.TOPIC, result.name())
                ? Optional.empty()
                : Optional.of(result);
    }
}
