package io.regent.broker.group;

import io.regent.kafka4.common.message.ListGroupsResponseData.ListedGroup;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorResult;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataValue;
import io.regent.kafka4.server.common.ApiMessageAndVersion;
import io.regent.metadata.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.utils.Time;

/** Replaces modern groups of a partition by empty classic groups, which keep their offsets. Any thread may call it. */
record GroupConversion(GroupPartition partition, Time time) {
    /** The newest version of a classic group's record that every supported Kafka reads. */
    private static final short CLASSIC_VERSION = 3;

    /** The most groups that one call converts, so that other requests are served between the calls. */
    private static final int MAX_GROUPS = 500;

    CompletableFuture<List<ListedGroup>> list(List<String> types) {
        return partition.read(shard -> shard.listGroups(List.of(), types, GroupPartition.LATEST));
    }

    /**
     * Converts the first of these groups. The future completes when their records are replicated.
     *
     * @param isDue gets a group's present state, in the event that would convert it
     */
    CompletableFuture<Void> convert(List<ListedGroup> groups, Predicate<String> isDue) {
        return all(groups.stream()
                .limit(MAX_GROUPS)
                .map(group -> partition.change(group.groupId(), shard -> toClassic(shard, group, isDue))));
    }

    private CoordinatorResult<Void, CoordinatorRecord> toClassic(
            GroupCoordinatorShard shard, ListedGroup group, Predicate<String> isDue) {
        String id = group.groupId();
        boolean isStreams = group.groupType().equals(Feature.STREAMS.groupType());
        List<CoordinatorRecord> records = new ArrayList<>();
        if (stateOf(shard, id, isStreams).filter(isDue).isPresent()) {
            records.addAll(partition.deletions().ofModernRecords(id, isStreams));
            records.add(emptyClassicGroup(id));
        }
        return new CoordinatorResult<>(records);
    }

    /** Returns nothing if the group was deleted after it was listed, or a classic member has converted it. */
    private static Optional<String> stateOf(GroupCoordinatorShard shard, String id, boolean isStreams) {
        return isStreams
                ? shard.streamsGroupDescribe(List.of(id), GroupPartition.LATEST).describedGroups().stream()
                        .filter(group -> group.errorCode() == Errors.NONE.code())
                        .map(group -> group.groupState())
                        .findFirst()
                : shard.consumerGroupDescribe(List.of(id), GroupPartition.LATEST).stream()
                        .filter(group -> group.errorCode() == Errors.NONE.code())
                        .map(group -> group.groupState())
                        .findFirst();
    }

    /**
     * The group gets a protocol type, so that the retention of the offsets counts from now and not from their commits.
     */
    private CoordinatorRecord emptyClassicGroup(String id) {
        GroupMetadataValue value = new GroupMetadataValue()
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setProtocol(null)
                .setLeader(null)
                .setCurrentStateTimestamp(time.milliseconds());
        return CoordinatorRecord.record(
                new GroupMetadataKey().setGroup(id), new ApiMessageAndVersion(value, CLASSIC_VERSION));
    }

    static CompletableFuture<Void> all(Stream<CompletableFuture<Void>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }
}
