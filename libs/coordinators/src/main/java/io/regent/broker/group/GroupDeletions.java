package io.regent.broker.group;

import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.records.GroupRecords;
import io.regent.kafka4.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import io.regent.kafka4.common.message.OffsetDeleteRequestData;
import io.regent.kafka4.common.message.OffsetDeleteResponseData;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorResult;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordHelpers;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.kafka4.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Decides which tombstones a deletion writes. The shard sees a commit only when it is replicated, so its tombstones are
 * corrected here: an expiry spares what is being written, and an explicit deletion includes it.
 *
 * <p>This class changes no state. Used by the partition's events and its loader only.
 *
 * <p>Unused offsets and empty groups are deleted when {@code offsets.retention.minutes} has passed by the compared
 * clocks, and no commit is being written. For the offsets of a modern group without members, that time counts from its
 * last member's departure, as for a classic group. Kafka 4 counts from each commit, and so deletes the offsets of quiet
 * topics while an application restarts. No record has the time of the departure, so after a load it counts from the
 * load.
 */
final class GroupDeletions {
    private final GroupCoordinatorShard groups;
    private final UnreplicatedWrites unreplicated;
    private final OpenTransactions transactions;
    private final GroupMemory memory;
    private final long retentionMs;

    GroupDeletions(
            GroupCoordinatorShard groups,
            UnreplicatedWrites unreplicated,
            OpenTransactions transactions,
            GroupMemory memory,
            long retentionMs) {
        this.retentionMs = retentionMs;
        this.memory = memory;
        this.groups = groups;
        this.unreplicated = unreplicated;
        this.transactions = transactions;
    }

    /** @param expired the tombstones of the shard's clean-up */
    List<CoordinatorRecord> ofExpiry(List<CoordinatorRecord> expired) {
        Set<String> spared = expired.stream()
                .flatMap(tombstone -> groupOfOffset(tombstone).stream())
                .distinct()
                .filter(this::wasLeftRecently)
                .collect(Collectors.toSet());
        return expired.stream()
                .filter(tombstone -> !isBeingWritten(tombstone))
                .filter(tombstone -> groupOfOffset(tombstone)
                        .or(() -> GroupRecords.modernGroupOf(tombstone))
                        .filter(spared::contains)
                        .isEmpty())
                .toList();
    }

    private static Optional<String> groupOfOffset(CoordinatorRecord change) {
        return change.key() instanceof OffsetCommitKey offset ? Optional.of(offset.group()) : Optional.empty();
    }

    /** The last change of a modern group without members is the departure of its last one. */
    private boolean wasLeftRecently(String group) {
        return memory.hasChangedWithin(group, retentionMs)
                && ShardInternals.groupsOf(groups).group(group).isEmpty();
    }

    private boolean isBeingWritten(CoordinatorRecord tombstone) {
        return switch (tombstone.key()) {
            case OffsetCommitKey offset -> unreplicated.commits().contains(offset);
            case GroupMetadataKey group -> isBeingWritten(group.group());
            default ->
                GroupRecords.modernGroupOf(tombstone)
                        .filter(this::isBeingWritten)
                        .isPresent();
        };
    }

    private boolean isBeingWritten(String group) {
        return unreplicated.commits().containsGroup(group) || transactions.haveOffsetsOf(group);
    }

    /** Whether the group has a committed offset, or one that is being replicated or in an open transaction. */
    boolean hasOffsets(String group) {
        OffsetFetchRequestGroup all =
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        return isBeingWritten(group)
                || !groups.fetchOffsets(all, GroupPartition.LATEST).topics().isEmpty();
    }

    /** The tombstone of a classic group that has neither members nor offsets; empty for any other group. */
    List<CoordinatorRecord> ofUnused(String group) {
        return memory.isModern(group) || hasOffsets(group)
                ? List.of()
                : groups.deleteGroups(null, List.of(group)).records();
    }

    CoordinatorResult<DeletableGroupResult, CoordinatorRecord> ofGroup(RequestContext context, String group) {
        var deletion = groups.deleteGroups(Relocated.context(context), List.of(group));
        DeletableGroupResult result = deletion.response().iterator().next().duplicate();
        List<OffsetCommitKey> pending = result.errorCode() == Errors.NONE.code()
                ? unreplicated.commits().keysOf(group)
                : List.of();
        return new CoordinatorResult<>(including(pending.stream(), deletion.records()), result);
    }

    CoordinatorResult<OffsetDeleteResponseData, CoordinatorRecord> ofOffsets(
            RequestContext context, OffsetDeleteRequestData request) {
        var deletion = groups.deleteOffsets(Relocated.context(context), request);
        Stream<OffsetCommitKey> pending = deletion.response().topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code())
                        .map(partition -> new OffsetCommitKey()
                                .setGroup(request.groupId())
                                .setTopic(topic.name())
                                .setPartition(partition.partitionIndex())))
                .filter(unreplicated.commits()::contains);
        return new CoordinatorResult<>(including(pending, deletion.records()), deletion.response());
    }

    /** The pending offsets come first: a group's tombstone must follow those of all its offsets. */
    private static List<CoordinatorRecord> including(Stream<OffsetCommitKey> pending, List<CoordinatorRecord> others) {
        return Stream.concat(pending.map(GroupDeletions::tombstone), others.stream())
                .distinct()
                .toList();
    }

    static CoordinatorRecord tombstone(OffsetCommitKey key) {
        return GroupCoordinatorRecordHelpers.newOffsetCommitTombstoneRecord(key.group(), key.topic(), key.partition());
    }

    /**
     * The tombstones of all records of a modern group, but not of its offsets. The state machine needs the tombstone of
     * the group itself last.
     */
    List<CoordinatorRecord> ofModernRecords(String group, boolean isStreams) {
        List<CoordinatorRecord> last = isStreams
                ? List.of(
                        StreamsCoordinatorRecordHelpers.newStreamsGroupTargetAssignmentMetadataTombstoneRecord(group),
                        StreamsCoordinatorRecordHelpers.newStreamsGroupEpochTombstoneRecord(group))
                : List.of(
                        GroupCoordinatorRecordHelpers.newConsumerGroupTargetAssignmentMetadataTombstoneRecord(group),
                        GroupCoordinatorRecordHelpers.newConsumerGroupEpochTombstoneRecord(group));
        return Stream.concat(
                        memory.keysOf(group).stream()
                                .map(CoordinatorRecord::tombstone)
                                .filter(tombstone -> !last.contains(tombstone)),
                        last.stream())
                .toList();
    }
}
