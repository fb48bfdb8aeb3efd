package io.regent.broker.api.group;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse.PartitionData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves version 0 of OffsetCommit and OffsetFetch, which keeps offsets in ZooKeeper and can be sent to any broker.
 *
 * <p>Any request thread may call it; the thread that completes the ZooKeeper call sends the response.
 *
 * @param maxMetadataLength offset.metadata.max.bytes, which Kafka counts in characters
 */
public record ZooKeeperOffsetsHandler(
        ZooKeeperOffsets offsets, GroupRequests groups, MetadataCache metadata, int maxMetadataLength) {

    private record Outcome<T>(TopicPartition partition, T value) {}

    void commit(Request request) {
        OffsetCommitRequest body = request.body(OffsetCommitRequest.class);
        Predicate<String> readable = request.access()
                .allowsEach(
                        AclOperation.READ, ResourceType.TOPIC, body.data().topics(), OffsetCommitRequestTopic::name);
        List<CompletableFuture<Outcome<Errors>>> commits = new ArrayList<>();
        body.data()
                .topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    TopicPartition id = new TopicPartition(topic.name(), partition.partitionIndex());
                    String note = partition.committedMetadata();
                    CompletableFuture<Errors> commit;
                    if (!readable.test(topic.name())) {
                        commit = CompletableFuture.completedFuture(Errors.TOPIC_AUTHORIZATION_FAILED);
                    } else if (!metadata.current().contains(id)) {
                        commit = CompletableFuture.completedFuture(
                                metadata.missingError(topic.name(), Errors.COORDINATOR_LOAD_IN_PROGRESS));
                    } else if (note != null && note.length() > maxMetadataLength) {
                        commit = CompletableFuture.completedFuture(Errors.OFFSET_METADATA_TOO_LARGE);
                    } else {
                        commit = offsets.write(body.data().groupId(), id, partition.committedOffset())
                                .handle((done, failure) ->
                                        failure == null ? Errors.NONE : Errors.forException(failure));
                    }
                    commits.add(commit.thenApply(error -> new Outcome<>(id, error)));
                }));
        Responses.sendWhenDone(all(commits), request, outcomes -> {
            OffsetCommitResponse.Builder response = new OffsetCommitResponse.Builder();
            outcomes.forEach(outcome -> response.addPartition(
                    outcome.partition().topic(), outcome.partition().partition(), outcome.value()));
            return response.build();
        });
    }

    void fetch(Request request) {
        OffsetFetchRequest body = request.body(OffsetFetchRequest.class);
        Access access = request.access();
        if (!access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, body.groupId())) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        Predicate<String> visible =
                access.allowsEach(AclOperation.DESCRIBE, ResourceType.TOPIC, body.partitions(), TopicPartition::topic);
        List<CompletableFuture<Outcome<PartitionData>>> fetches = body.partitions().stream()
                .map(id -> fetch(body.groupId(), id, visible).thenApply(found -> new Outcome<>(id, found)))
                .toList();
        Responses.sendWhenDone(all(fetches), request, outcomes -> {
            Map<TopicPartition, PartitionData> found =
                    outcomes.stream().collect(Collectors.toMap(Outcome::partition, Outcome::value, (a, b) -> a));
            return new OffsetFetchResponse(Errors.NONE, found);
        });
    }

    private CompletableFuture<PartitionData> fetch(String group, TopicPartition id, Predicate<String> visible) {
        if (!visible.test(id.topic())) {
            return CompletableFuture.completedFuture(OffsetFetchResponse.UNAUTHORIZED_PARTITION);
        }
        if (!metadata.current().contains(id)) {
            Errors error = metadata.missingError(id.topic(), Errors.COORDINATOR_LOAD_IN_PROGRESS);
            return CompletableFuture.completedFuture(data(OffsetFetchResponse.INVALID_OFFSET, error));
        }
        return offsets.read(group, id)
                // ZooKeeper's thread must not run an event of the group.
                .thenComposeAsync(offset -> offset.isPresent()
                        ? CompletableFuture.completedFuture(data(offset.getAsLong(), Errors.NONE))
                        : fetchFromGroup(group, id))
                .exceptionally(failure -> data(OffsetFetchResponse.INVALID_OFFSET, Errors.forException(failure)));
    }

    /** Reads an offset from the group coordinator, which is where Regent's first versions stored these commits. */
    private CompletableFuture<PartitionData> fetchFromGroup(String group, TopicPartition id) {
        OffsetFetchRequestGroup wanted = new OffsetFetchRequestGroup()
                .setGroupId(group)
                .setTopics(List.of(new OffsetFetchRequestTopics()
                        .setName(id.topic())
                        .setPartitionIndexes(List.of(id.partition()))));
        return groups.fetch(wanted, false)
                .thenApply(found -> found.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> partition.committedOffset() != OffsetFetchResponse.INVALID_OFFSET)
                        .findFirst()
                        .map(partition -> data(partition.committedOffset(), Errors.NONE))
                        .orElse(OffsetFetchResponse.UNKNOWN_PARTITION));
    }

    private static PartitionData data(long offset, Errors error) {
        return new PartitionData(offset, Optional.empty(), OffsetFetchResponse.NO_METADATA, error);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
