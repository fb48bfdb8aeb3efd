package io.regent.broker.api.topic;

import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.DoubtfulLeaders;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataResponses;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.protocol.KeyedLists;
import io.regent.common.Blocking;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBrokerCollection;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves Metadata and DescribeCluster. A missing topic is created if the client and the configuration allow it.
 *
 * <p>Any request thread may call it. Responses are built from the controller's UpdateMetadata requests; only the
 * controller's id comes from {@code /controller}, unless a later controller has announced itself. Just after a start,
 * responses wait a moment for the first UpdateMetadata.
 */
public final class MetadataHandler {
    private static final short FIRST_WITH_TOPIC_IDS = 12;
    private static final short LAST_WITH_CLUSTER_OPERATIONS = 10;

    /** Describing more partitions would delay the other connections of a network thread by a millisecond or more. */
    private static final int MAX_QUICK_PARTITIONS = 2_000;

    private final String clusterId;
    private final MetadataCache metadata;
    private final LocalController controller;
    private final UnannouncedTopics unannounced;
    private final DoubtfulLeaders leaders;
    private final boolean autoCreate;
    private final AutoTopicCreation creation;

    /** @param autoCreate auto.create.topics.enable */
    public MetadataHandler(
            String clusterId,
            MetadataCache metadata,
            UnannouncedTopics first,
            LocalController controller,
            boolean autoCreate,
            AutoTopicCreation creation) {
        this.clusterId = clusterId;
        this.metadata = metadata;
        this.unannounced = first;
        this.controller = controller;
        this.leaders = new DoubtfulLeaders(metadata, controller::mayHaveJustDied);
        this.autoCreate = autoCreate;
        this.creation = creation;
    }

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.METADATA, Rule.IN_HANDLER, this::metadata)
                .register(ApiKeys.DESCRIBE_CLUSTER, Rule.OPEN, this::describeCluster);
    }

    private void metadata(Request request) {
        MetadataRequest body = request.body(MetadataRequest.class);
        checkTopics(body);
        if (isLarge(body, metadata.current())) {
            Blocking.begins();
        }
        Responses.sendWhenDone(
                awaitAnnounced(body)
                        .thenCompose(announced -> leaders.awaitFailover(() -> names(body, metadata.current())))
                        .thenCompose(settled -> responseTo(request, body)),
                request,
                done -> done);
    }

    private static boolean isLarge(MetadataRequest body, MetadataSnapshot now) {
        return now.partitionCount() > MAX_QUICK_PARTITIONS
                && (body.isAllTopics()
                        || names(body, now).stream()
                                        .mapToLong(name -> now.topic(name)
                                                .map(TopicMetadata::partitionCount)
                                                .orElse(0))
                                        .sum()
                                > MAX_QUICK_PARTITIONS);
    }

    private CompletableFuture<Void> awaitAnnounced(MetadataRequest body) {
        // A topic id may mean any topic. Java clients send it with an empty name.
        boolean namesAll = !body.isAllTopics()
                && body.data().topics().stream()
                        .allMatch(
                                topic -> topic.name() != null && topic.topicId().equals(Uuid.ZERO_UUID));
        return namesAll
                ? unannounced.awaitAnnounced(body.data().topics().stream()
                        .map(MetadataRequestTopic::name)
                        .toList())
                : unannounced.awaitAllAnnounced();
    }

    private static Collection<String> names(MetadataRequest body, MetadataSnapshot now) {
        if (body.isAllTopics()) {
            return now.topicNames();
        }
        return body.data().topics().stream()
                .map(topic -> nameOf(topic, now))
                .flatMap(Optional::stream)
                .distinct()
                .toList();
    }

    /** Empty for an unknown id. */
    private static Optional<String> nameOf(MetadataRequestTopic topic, MetadataSnapshot now) {
        return topic.topicId().equals(Uuid.ZERO_UUID)
                ? Optional.ofNullable(topic.name())
                : now.topicName(topic.topicId());
    }

    private CompletableFuture<MetadataResponse> responseTo(Request request, MetadataRequest body) {
        boolean knowsAllTopics = unannounced.isEmpty();
        MetadataSnapshot now = metadata.current();
        MetadataResponses describe = new MetadataResponses(now, request.context().listenerName, body.version());
        List<MetadataResponseTopic> topics = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        Access access = body.isAllTopics() ? request.access().unaudited() : request.access();
        Predicate<String> visible =
                access.allowsEach(AclOperation.DESCRIBE, ResourceType.TOPIC, names(body, now), Function.identity());
        if (body.isAllTopics()) {
            topics.addAll(
                    describe.topics(now.topicNames().stream().filter(visible).toList()));
        } else {
            for (MetadataRequestTopic topic : distinct(body)) {
                if (nameOf(topic, now).filter(visible.negate()).isPresent()) {
                    // Only what the request said: neither the name of an id, nor whether a name exists.
                    topics.add(erroneous(Errors.TOPIC_AUTHORIZATION_FAILED, topic.name(), topic.topicId())
                            .setIsInternal(false));
                } else {
                    describe(topic, now, describe).ifPresentOrElse(topics::add, () -> missing.add(topic.name()));
                }
            }
        }
        if (!knowsAllTopics || hasEmptyNames(body)) {
            // A consumer asks again for an id that is left out.
            topics.removeIf(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_ID.code());
        }
        return missingTopics(request, body, missing).thenApply(errors -> {
            errors.forEach((topic, error) -> topics.add(erroneous(error, topic, Uuid.ZERO_UUID)));
            return response(request, body, topics);
        });
    }

    /**
     * Java's clients send empty names beside their ids, and their consumer cannot handle UNKNOWN_TOPIC_ID. After an
     * entry with a null name it never updates its metadata again, and it takes any other name for the topic's.
     */
    private static boolean hasEmptyNames(MetadataRequest body) {
        return !body.isAllTopics() && body.data().topics().stream().anyMatch(topic -> "".equals(topic.name()));
    }

    /** Each topic once. A name is ignored if the entry also has an id. */
    private static List<MetadataRequestTopic> distinct(MetadataRequest body) {
        return body.data().topics().stream()
                .map(topic -> topic.topicId().equals(Uuid.ZERO_UUID)
                        ? topic
                        : topic.duplicate().setName(null))
                .distinct()
                .toList();
    }

    private static void checkTopics(MetadataRequest body) {
        if (body.isAllTopics() || body.version() >= FIRST_WITH_TOPIC_IDS) {
            return;
        }
        for (MetadataRequestTopic topic : body.data().topics()) {
            if (topic.name() == null) {
                throw new InvalidRequestException("Topic name can not be null for version " + body.version());
            }
            if (!topic.topicId().equals(Uuid.ZERO_UUID)) {
                throw new InvalidRequestException(
                        "Topic IDs are not supported in requests for version " + body.version());
            }
        }
    }

    /** Empty for an unknown name; an unknown id is described with UNKNOWN_TOPIC_ID. */
    private static Optional<MetadataResponseTopic> describe(
            MetadataRequestTopic topic, MetadataSnapshot now, MetadataResponses describe) {
        if (topic.topicId().equals(Uuid.ZERO_UUID)) {
            return describe.topic(topic.name());
        }
        return now.topicName(topic.topicId())
                .flatMap(describe::topic)
                .or(() -> Optional.of(erroneous(Errors.UNKNOWN_TOPIC_ID, null, topic.topicId())));
    }

    /**
     * The errors of topics without metadata. Existing topics not yet announced to this broker get a retriable error.
     */
    private CompletableFuture<Map<String, Errors>> missingTopics(
            Request request, MetadataRequest body, Collection<String> topics) {
        Map<String, Errors> errors = new LinkedHashMap<>();
        List<String> missing = new ArrayList<>();
        for (String topic : topics) {
            if (unannounced.contains(topic)) {
                errors.put(topic, Errors.LEADER_NOT_AVAILABLE);
            } else {
                missing.add(topic);
            }
        }
        if (autoCreate && body.allowAutoTopicCreation() && !missing.isEmpty()) {
            Predicate<String> creatable = TopicRightsHandler.creatable(request.access(), missing);
            missing.stream()
                    .filter(creatable.negate())
                    .forEach(topic -> errors.put(topic, Errors.TOPIC_AUTHORIZATION_FAILED));
            return creation.create(missing.stream().filter(creatable).toList(), request::admitMutation)
                    .thenApply(created -> {
                        errors.putAll(created);
                        return errors;
                    });
        }
        for (String topic : missing) {
            boolean valid = AutoTopicCreation.isValid(topic);
            errors.put(
                    topic,
                    valid ? metadata.missingError(topic, Errors.LEADER_NOT_AVAILABLE) : Errors.INVALID_TOPIC_EXCEPTION);
        }
        return CompletableFuture.completedFuture(errors);
    }

    private static MetadataResponseTopic erroneous(Errors error, String name, Uuid id) {
        return KeyedLists.refusedTopic()
                .setErrorCode(error.code())
                .setName(name)
                .setTopicId(id)
                .setIsInternal(name != null && Topic.isInternal(name));
    }

    private MetadataResponse response(Request request, MetadataRequest body, List<MetadataResponseTopic> topics) {
        int clusterOperations = MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED;
        if (body.data().includeClusterAuthorizedOperations() && body.version() <= LAST_WITH_CLUSTER_OPERATIONS) {
            clusterOperations = clusterOperations(request.access());
        }
        if (body.data().includeTopicAuthorizedOperations()) {
            Access access = request.access();
            topics.stream()
                    .filter(topic ->
                            topic.name() != null && topic.errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .forEach(topic ->
                            topic.setTopicAuthorizedOperations(access.operationsOn(ResourceType.TOPIC, topic.name())));
        }
        MetadataSnapshot now = metadata.current();
        return MetadataResponse.prepareResponse(
                body.version(),
                0,
                nodes(now, request.context().listenerName),
                clusterId,
                controllerId(now),
                topics,
                clusterOperations);
    }

    private static int clusterOperations(Access access) {
        return access.allowsOnCluster(AclOperation.DESCRIBE)
                ? access.operationsOn(ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                : 0;
    }

    private static List<Node> nodes(MetadataSnapshot now, ListenerName listener) {
        return now.aliveBrokers().stream()
                .map((BrokerMetadata broker) -> broker.node(listener.value()))
                .flatMap(Optional::stream)
                .toList();
    }

    private int controllerId(MetadataSnapshot now) {
        return controller.controllerId().orElseGet(() -> now.controllerId().orElse(MetadataResponse.NO_CONTROLLER_ID));
    }

    private void describeCluster(Request request) {
        DescribeClusterRequest body = request.body(DescribeClusterRequest.class);
        byte endpointType = body.data().endpointType();
        if (endpointType != EndpointType.BROKER.id()) {
            Errors error = endpointType == EndpointType.CONTROLLER.id()
                    ? Errors.MISMATCHED_ENDPOINT_TYPE
                    : Errors.UNSUPPORTED_ENDPOINT_TYPE;
            throw error.exception("this is a broker endpoint, not one of type " + endpointType);
        }
        MetadataSnapshot now = metadata.current();
        DescribeClusterBrokerCollection brokers = new DescribeClusterBrokerCollection();
        for (Node node : nodes(now, request.context().listenerName)) {
            brokers.add(new DescribeClusterBroker()
                    .setBrokerId(node.id())
                    .setHost(node.host())
                    .setPort(node.port())
                    .setRack(node.rack()));
        }
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(clusterId)
                .setControllerId(controllerId(now))
                .setBrokers(brokers);
        if (body.data().includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(clusterOperations(request.access()));
        }
        request.reply(new DescribeClusterResponse(response));
    }
}
