package io.regent.broker.group;

import io.regent.broker.group.message.DescribedGroups;
import io.regent.broker.group.message.Kafka4Error;
import io.regent.broker.group.message.Kafka4Request;
import io.regent.broker.group.message.Kafka4Response;
import io.regent.broker.group.port.GroupClient;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorResult;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.resource.ResourceType;

/** Describes consumer and streams groups, as far as a client may see them. Any thread may call it. */
public record GroupDescriptions(GroupRequests groups, GroupClient client) {
    public CompletableFuture<Kafka4Response> serve(Kafka4Request request) {
        return describeAll(request, DescribedGroups.of(request));
    }

    private <G> CompletableFuture<Kafka4Response> describeAll(Kafka4Request request, DescribedGroups<G> kind) {
        // Drop duplicates: repeating a large group's name costs a client bytes, but the broker megabytes.
        List<String> ids = request.groupIds().stream().distinct().toList();
        Predicate<String> visible = client.mayDescribe(ResourceType.GROUP, ids);
        Stream<G> denied = ids.stream()
                .filter(visible.negate())
                .map(id -> kind.refused(id, new Kafka4Error(Errors.GROUP_AUTHORIZATION_FAILED)));
        return GroupRequests.each(
                        ids.stream().filter(visible).toList(),
                        id -> describe(id, kind)
                                .exceptionally(failure -> kind.refused(
                                        id,
                                        new Kafka4Error(
                                                Kafka4Error.of(request.api(), failure)
                                                        .code(),
                                                null))))
                .thenApply(described ->
                        kind.response(Stream.concat(denied, described.stream()).toList()));
    }

    /**
     * A description waits for replication as a change does, so that it shows no assignment that a failover can lose.
     */
    private <G> CompletableFuture<G> describe(String groupId, DescribedGroups<G> kind) {
        return groups.partitionOfNamed(groupId)
                .thenCompose(partition -> partition.change(
                        groupId,
                        shard -> new CoordinatorResult<>(List.of(), kind.read(shard, groupId, GroupPartition.LATEST))))
                .thenApply(group -> {
                    Set<String> topics = kind.topics(group).collect(Collectors.toSet());
                    return topics.stream().allMatch(client.mayDescribe(ResourceType.TOPIC, topics))
                            ? kind.completed(group, client)
                            : kind.refused(
                                    groupId,
                                    new Kafka4Error(
                                            Errors.TOPIC_AUTHORIZATION_FAILED.code(), kind.hiddenTopicsMessage()));
                });
    }
}
