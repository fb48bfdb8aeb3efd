package io.regent.broker.api.controller;

import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.controller.port.Protection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/**
 * Serves requests on a controller-only node. Such a node gets no metadata while another node is the active controller,
 * so it closes the connections of clients, which then try the next node that they know.
 *
 * <p>A node that lacks a protection of the brokers can still win an election that no other node wins. It then refuses
 * each request that the brokers might refuse, because it cannot apply an authorizer or policy that it does not have.
 *
 * <p>Any request thread may call it. It never responds with metadata of an earlier term.
 *
 * @param ofBrokers the listeners to which other nodes connect
 */
public record ControllerOnlyHandler(
        RequestHandler inner,
        LocalController controller,
        Supplier<List<Protection>> missing,
        List<ListenerName> ofBrokers)
        implements RequestHandler {
    /** Always served. UpdateMetadata comes from this node's own controller as soon as it is active. */
    private static final Set<ApiKeys> ALWAYS = EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.UPDATE_METADATA);

    /** Any broker responds to these, so a client whose connection closes can ask another one. */
    private static final Set<ApiKeys> OF_ANY_BROKER =
            EnumSet.of(ApiKeys.METADATA, ApiKeys.FIND_COORDINATOR, ApiKeys.DESCRIBE_CLUSTER);

    /** Without one of these, this node auto-creates no topic. A client's next Metadata request may reach a broker. */
    private static final Set<Protection> OF_NEW_TOPICS =
            EnumSet.of(Protection.CREATE_POLICY, Protection.NO_AUTO_CREATION, Protection.REPLICATION_FACTOR);

    private static final short FIRST_WITH_DELETION_DISABLED = 3;

    @Override
    public void handle(Request request) {
        if (!controller.isActive() && !ALWAYS.contains(request.apiKey())) {
            request.disconnect("this node has the controller role only, and is not the active controller");
            return;
        }
        List<Protection> lacked = missing.get();
        if (request.body() instanceof MetadataRequest body && lacked.stream().anyMatch(OF_NEW_TOPICS::contains)) {
            body.data().setAllowAutoTopicCreation(false);
        }
        lacked.stream()
                .filter(protection -> concerns(protection, request))
                .findFirst()
                .ifPresentOrElse(protection -> refuse(request, protection), () -> inner.handle(request));
    }

    private boolean concerns(Protection protection, Request request) {
        ApiKeys key = request.apiKey();
        return switch (protection) {
            // The cluster could not work without the brokers' own requests to their controller.
            case AUTHORIZER ->
                key != ApiKeys.API_VERSIONS
                        && !(key.clusterAction && ofBrokers.contains(request.context().listenerName));
            case CREATE_POLICY -> key == ApiKeys.CREATE_TOPICS;
            case ALTER_POLICY -> key == ApiKeys.ALTER_CONFIGS || key == ApiKeys.INCREMENTAL_ALTER_CONFIGS;
            case NO_DELETION -> key == ApiKeys.DELETE_TOPICS;
            case NO_AUTO_CREATION -> false;
            case REPLICATION_FACTOR -> usesDefaultReplicas(request);
        };
    }

    private static boolean usesDefaultReplicas(Request request) {
        return request.body() instanceof CreateTopicsRequest body
                && body.data().topics().stream()
                        .anyMatch(topic -> topic.replicationFactor() == CreateTopicsRequest.NO_REPLICATION_FACTOR
                                && topic.assignments().isEmpty());
    }

    private static void refuse(Request request, Protection protection) {
        String reason = "The controller lacks the brokers' value of " + protection.key();
        if (OF_ANY_BROKER.contains(request.apiKey())) {
            request.disconnect(reason);
            return;
        }
        Errors error = switch (protection) {
            case AUTHORIZER -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case NO_DELETION ->
                request.header().apiVersion() < FIRST_WITH_DELETION_DISABLED
                        ? Errors.INVALID_REQUEST
                        : Errors.TOPIC_DELETION_DISABLED;
            case REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
            case CREATE_POLICY, ALTER_POLICY, NO_AUTO_CREATION -> Errors.POLICY_VIOLATION;
        };
        request.fail(error.exception(reason));
    }

    @Override
    public ApiVersionsResponse apiVersions() {
        return inner.apiVersions();
    }
}
