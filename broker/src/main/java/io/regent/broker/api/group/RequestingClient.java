package io.regent.broker.api.group;

import io.regent.broker.api.topic.StreamsTopicCreation;
import io.regent.broker.group.port.GroupClient;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.resource.ResourceType;

/** Applies the rights and the quota of a request's sender to what the group coordinator does for it. */
record RequestingClient(Request request, StreamsTopicCreation creation) implements GroupClient {
    /** Kafka 4 has added the last two, for the configurations of groups. */
    private static final Set<AclOperation> GROUP_OPERATIONS = Set.of(
            AclOperation.READ,
            AclOperation.DESCRIBE,
            AclOperation.DELETE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    @Override
    public RequestContext context() {
        return request.context();
    }

    @Override
    public Predicate<String> mayDescribe(ResourceType type, Collection<String> names) {
        return request.access().allowsEach(AclOperation.DESCRIBE, type, names, Function.identity());
    }

    @Override
    public int operationsOn(String groupId) {
        return request.access().operationsOn(ResourceType.GROUP, groupId, GROUP_OPERATIONS);
    }

    /**
     * The calling thread serves other groups or a follower, so it must not wait for an authorizer or a quota callback.
     */
    @Override
    public CompletableFuture<Optional<String>> createTopics(List<CreatableTopic> topics, long retryMs) {
        return CompletableFuture.supplyAsync(
                () -> denial(topics)
                        .or(() -> creation.create(
                                topics,
                                request::admitMutation,
                                CompletableFuture.delayedExecutor(retryMs, TimeUnit.MILLISECONDS, Runnable::run))),
                request.executor());
    }

    private Optional<String> denial(List<CreatableTopic> topics) {
        Access access = request.access();
        if (access.unaudited().allowsOnCluster(AclOperation.CREATE)) {
            return Optional.empty();
        }
        Predicate<String> creatable =
                access.allowsEach(AclOperation.CREATE, ResourceType.TOPIC, topics, CreatableTopic::name);
        List<String> denied = topics.stream()
                .map(CreatableTopic::name)
                .filter(creatable.negate())
                .toList();
        return denied.isEmpty()
                ? Optional.empty()
                : Optional.of("Unauthorized to CREATE on topics " + String.join(", ", denied) + ".");
    }
}
