package io.regent.broker.group.records;

import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTopologyKey;
import io.regent.kafka4.server.common.ApiMessageAndVersion;
import java.util.Optional;

/**
 * The kinds of records in {@code __consumer_offsets}. As in Kafka, consumer and streams groups are called modern. Their
 * records are those that ZooKeeper-mode Kafka does not know. Stateless.
 */
public final class GroupRecords {
    /** The newest version of a committed offset that Kafka before 3.4.1 can read. */
    private static final short OFFSET_VERSION = 3;

    private GroupRecords() {}

    /** The group of a modern record; empty for offsets and classic groups. */
    public static Optional<String> modernGroupOf(CoordinatorRecord change) {
        return switch (change.key()) {
            case ConsumerGroupMetadataKey key -> Optional.of(key.groupId());
            case ConsumerGroupPartitionMetadataKey key -> Optional.of(key.groupId());
            case ConsumerGroupMemberMetadataKey key -> Optional.of(key.groupId());
            case ConsumerGroupTargetAssignmentMetadataKey key -> Optional.of(key.groupId());
            case ConsumerGroupTargetAssignmentMemberKey key -> Optional.of(key.groupId());
            case ConsumerGroupCurrentMemberAssignmentKey key -> Optional.of(key.groupId());
            case ConsumerGroupRegularExpressionKey key -> Optional.of(key.groupId());
            case StreamsGroupMetadataKey key -> Optional.of(key.groupId());
            case StreamsGroupMemberMetadataKey key -> Optional.of(key.groupId());
            case StreamsGroupTargetAssignmentMetadataKey key -> Optional.of(key.groupId());
            case StreamsGroupTargetAssignmentMemberKey key -> Optional.of(key.groupId());
            case StreamsGroupCurrentMemberAssignmentKey key -> Optional.of(key.groupId());
            case StreamsGroupTopologyKey key -> Optional.of(key.groupId());

            default -> Optional.empty();
        };
    }

    /** Whether a client decides the size of this record, by joining or by what it subscribes to. */
    public static boolean isChosenByClient(CoordinatorRecord change) {
        return change.key() instanceof ConsumerGroupMemberMetadataKey
                || change.key() instanceof StreamsGroupMemberMetadataKey
                || change.key() instanceof StreamsGroupTopologyKey;
    }

    /**
     * Copies a committed offset to a version that every supported Kafka reads. That version has no topic id. Other
     * records are returned as they are.
     */
    public static CoordinatorRecord readableByAll(CoordinatorRecord change) {
        return OffsetTopicIds.offsetOf(change)
                .map(offset -> new ApiMessageAndVersion(offset.duplicate().setTopicId(Uuid.ZERO_UUID), (short)
                        Math.min(change.value().version(), OFFSET_VERSION)))
                .map(value -> CoordinatorRecord.record(change.key(), value))
                .orElse(change);
    }
}
