package io.regent.broker.api.config;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.group.message.Kafka4Request;
import io.regent.broker.group.message.Kafka4Response;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.GroupConfigZnode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves ListConfigResources (KIP-1142), by which tools find the groups that have overrides even if they do not exist.
 *
 * <p>Any request thread may call it; the groups are read from ZooKeeper without blocking the thread.
 */
public record ListConfigResourcesHandler(MetadataCache metadata, ConfigStore store) implements RequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ListConfigResourcesHandler.class);

    @Override
    public void handle(Request request) {
        Set<ResourceKind> kinds = kindsOf(request.body(Kafka4Request.class));
        if (kinds.contains(ResourceKind.UNKNOWN)) {
            throw Errors.UNSUPPORTED_VERSION.exception("The request names an unknown resource type");
        }
        CompletableFuture<List<String>> configured = kinds.contains(ResourceKind.GROUP)
                ? store.all(EntityType.GROUPS).thenApply(ListConfigResourcesHandler::groupsWithOverrides)
                : CompletableFuture.completedFuture(List.of());
        Responses.sendWhenDone(
                configured,
                request,
                groups -> Kafka4Response.ofConfigResources(kinds.stream()
                        .collect(Collectors.toMap(
                                ResourceKind::id, kind -> namesOf(kind, request.context().listenerName, groups)))));
    }

    /** The znode of a group remains when its last override is deleted. */
    static List<String> groupsWithOverrides(Map<String, Map<String, String>> znodes) {
        List<String> groups = new ArrayList<>();
        znodes.forEach((name, stored) -> {
            try {
                if (!stored.isEmpty()) {
                    groups.add(GroupConfigZnode.group(name, stored));
                }
            } catch (IllegalArgumentException malformed) {
                LOG.warn("Not listing the znode /config/groups/{}: its name is not a percent-encoded group id", name);
            }
        });
        return groups;
    }

    private static Set<ResourceKind> kindsOf(Kafka4Request request) {
        if (request.version() == 0) {
            return Set.of(ResourceKind.CLIENT_METRICS);
        }
        return request.resourceTypes().isEmpty()
                ? EnumSet.complementOf(EnumSet.of(ResourceKind.UNKNOWN))
                : request.resourceTypes().stream()
                        .distinct()
                        .map(ResourceKind::of)
                        .collect(Collectors.toSet());
    }

    private Collection<String> namesOf(ResourceKind kind, ListenerName listener, List<String> groups) {
        MetadataSnapshot cluster = metadata.current();
        return switch (kind) {
            case TOPIC -> cluster.topicNames();
            case BROKER, BROKER_LOGGER ->
                cluster.aliveBrokers().stream()
                        .flatMap(broker -> cluster.node(broker.id(), listener).stream())
                        .map(Node::idString)
                        .toList();
            case GROUP -> groups;
            // Only KRaft clusters can have subscriptions to the metrics of clients.
            case CLIENT_METRICS, UNKNOWN -> List.of();
        };
    }
}
