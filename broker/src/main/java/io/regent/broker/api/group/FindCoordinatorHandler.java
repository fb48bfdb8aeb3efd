package io.regent.broker.api.group;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.topic.AutoTopicCreation;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.metadata.DoubtfulLeaders;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.txn.TransactionRequests;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves FindCoordinator: a group's coordinator is the leader of its partition of {@code __consumer_offsets}, that of a
 * transactional id the leader of its partition of {@code __transaction_state}. The first request creates the topic.
 *
 * <p>Any request thread may call it. Requests for coordinators of share groups get an error.
 */
public record FindCoordinatorHandler(
        GroupRequests groups,
        TransactionRequests transactions,
        MetadataCache metadata,
        DoubtfulLeaders leaders,
        AutoTopicCreation creation)
        implements RequestHandler {
    private static final short FIRST_WITH_BATCHES = 4;
    private static final short FIRST_WITH_SHARE_GROUPS = 6;

    @Override
    public void handle(Request request) {
        FindCoordinatorRequest body = request.body(FindCoordinatorRequest.class);

        // A client that is sent to a dead coordinator backs off for up to a second.
        Responses.sendWhenDone(
                leaders.awaitFailoverOf(partitionsOf(body)), request, settled -> responseTo(body, request));
    }

    private Set<TopicPartition> partitionsOf(FindCoordinatorRequest body) {
        boolean ofGroups = body.data().keyType() == CoordinatorType.GROUP.id();
        String topic = ofGroups ? Topic.GROUP_METADATA_TOPIC_NAME : Topic.TRANSACTION_STATE_TOPIC_NAME;
        if (!metadata.current().contains(topic)) {
            return Set.of();
        }
        List<String> keys = body.version() >= FIRST_WITH_BATCHES
                ? body.data().coordinatorKeys()
                : List.of(body.data().key());
        return keys.stream()
                .map(key ->
                        new TopicPartition(topic, ofGroups ? groups.partitionFor(key) : transactions.partitionFor(key)))
                .collect(Collectors.toSet());
    }

    private FindCoordinatorResponse responseTo(FindCoordinatorRequest body, Request request) {
        byte type = body.data().keyType();
        FindCoordinatorResponseData response = new FindCoordinatorResponseData();
        if (body.version() >= FIRST_WITH_BATCHES) {
            boolean ofShareGroups = type == CoordinatorType.SHARE.id() && body.version() >= FIRST_WITH_SHARE_GROUPS;
            response.setCoordinators(body.data().coordinatorKeys().stream()
                    .map(key -> ofShareGroups ? ofShareGroup(key, request) : find(type, key, request))
                    .toList());
        } else {
            Coordinator found = find(type, body.data().key(), request);
            response.setErrorCode(found.errorCode())
                    .setErrorMessage(
                            found.errorCode() == Errors.NONE.code() ? Errors.NONE.message() : found.errorMessage())
                    .setNodeId(found.nodeId())
                    .setHost(found.host())
                    .setPort(found.port());
        }
        return new FindCoordinatorResponse(response);
    }

    private Coordinator find(byte type, String key, Request request) {
        Access access = request.access();
        ListenerName listener = request.context().listenerName;
        if (type == CoordinatorType.GROUP.id()) {
            return access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, key)
                    ? leader(Topic.GROUP_METADATA_TOPIC_NAME, groups::partitionFor, key, listener)
                    : refused(key, Errors.GROUP_AUTHORIZATION_FAILED);
        }
        if (type == CoordinatorType.TRANSACTION.id()) {
            return access.allows(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, key)
                    ? leader(Topic.TRANSACTION_STATE_TOPIC_NAME, transactions::partitionFor, key, listener)
                    : refused(key, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
        return refused(key, Errors.INVALID_REQUEST, "Unsupported coordinator key type " + type);
    }

    private Coordinator leader(String topic, ToIntFunction<String> partitionFor, String key, ListenerName listener) {
        MetadataSnapshot now = metadata.current();
        if (!now.contains(topic)) {
            var _ = creation.create(List.of(topic));
            return unavailable(key);
        }
        TopicPartition partition = new TopicPartition(topic, partitionFor.applyAsInt(key));
        Optional<Node> leader = now.partition(partition).flatMap(state -> now.node(state.leader(), listener));
        return leader.map(node -> new Coordinator()
                        .setKey(key)
                        .setErrorCode(Errors.NONE.code())
                        .setNodeId(node.id())
                        .setHost(node.host())
                        .setPort(node.port()))
                .orElseGet(() -> unavailable(key));
    }

    private static Coordinator unavailable(String key) {
        return refused(key, Errors.COORDINATOR_NOT_AVAILABLE);
    }

    private static Coordinator ofShareGroup(String key, Request request) {
        return request.access().allowsOnCluster(AclOperation.CLUSTER_ACTION)
                ? unavailable(key)
                : refused(key, Errors.CLUSTER_AUTHORIZATION_FAILED);
    }

    private static Coordinator refused(String key, Errors error) {
        return refused(key, error, error.message());
    }

    private static Coordinator refused(String key, Errors error, String why) {
        return new Coordinator()
                .setKey(key)
                .setErrorCode(error.code())
                .setErrorMessage(why)
                .setNodeId(Node.noNode().id())
                .setHost(Node.noNode().host())
                .setPort(Node.noNode().port());
    }
}
