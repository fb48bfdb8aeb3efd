package io.regent.broker.group.records;

import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ObjectSerializationCache;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMetadataValue;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupMetadataValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTopologyValue;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Estimates the heap that the state machine keeps for a live record of a modern group: the record's own bytes, and the
 * objects and map entries of each element. A test compares the estimates with the measured heap. Stateless.
 */
public final class RecordHeap {
    private static final long RECORD_BYTES = 300;
    private static final long CONSUMER_GROUP_BYTES = 1_500;
    private static final long STREAMS_GROUP_BYTES = 2_000;

    /** A string in a set or map, without its characters. */
    private static final long NAME_BYTES = 130;

    /** The sets and maps for one topic or subtopology of an assignment. */
    private static final long ASSIGNED_TOPIC_BYTES = 280;

    private static final long PARTITION_BYTES = 85;

    /** A subtopology is kept as the client sent it, and again with the numbers of partitions. */
    private static final long SUBTOPOLOGY_BYTES = 700;

    private static final long TOPOLOGY_TOPIC_BYTES = 300;

    private RecordHeap() {}

    /** Returns 0 for a tombstone. */
    public static long bytesOf(CoordinatorRecord change) {
        if (change.value() == null) {
            return 0;
        }
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ApiMessage value = change.value().message();
        return RECORD_BYTES
                + change.key().size(cache, (short) 0)
                + value.size(cache, change.value().version())
                + ofElements(value);
    }

    private static long ofElements(ApiMessage value) {
        return switch (value) {
            case ConsumerGroupMetadataValue _ -> CONSUMER_GROUP_BYTES;
            case ConsumerGroupMemberMetadataValue member ->
                NAME_BYTES * (member.subscribedTopicNames().size() + classicProtocols(member));
            case ConsumerGroupRegularExpressionValue matched ->
                2 * NAME_BYTES * matched.topics().size();
            case ConsumerGroupTargetAssignmentMemberValue target ->
                ofAssignment(List.of(target.topicPartitions()), topic -> topic.partitions());
            case ConsumerGroupCurrentMemberAssignmentValue current ->
                ofAssignment(
                        List.of(current.assignedPartitions(), current.partitionsPendingRevocation()),
                        topic -> topic.partitions());
            case StreamsGroupMetadataValue _ -> STREAMS_GROUP_BYTES;
            case StreamsGroupMemberMetadataValue member ->
                NAME_BYTES * member.clientTags().size();
            case StreamsGroupTopologyValue topology ->
                topology.subtopologies().stream()
                        .mapToLong(RecordHeap::ofSubtopology)
                        .sum();
            case StreamsGroupTargetAssignmentMemberValue target ->
                ofAssignment(
                        List.of(target.activeTasks(), target.standbyTasks(), target.warmupTasks()),
                        tasks -> tasks.partitions());
            case StreamsGroupCurrentMemberAssignmentValue current ->
                ofAssignment(
                        List.of(
                                current.activeTasks(),
                                current.standbyTasks(),
                                current.warmupTasks(),
                                current.activeTasksPendingRevocation(),
                                current.standbyTasksPendingRevocation(),
                                current.warmupTasksPendingRevocation()),
                        tasks -> tasks.partitions());
            default -> 0;
        };
    }

    private static int classicProtocols(ConsumerGroupMemberMetadataValue member) {
        return member.classicMemberMetadata() == null
                ? 0
                : member.classicMemberMetadata().supportedProtocols().size();
    }

    private static <T> long ofAssignment(List<List<T>> parts, Function<T, List<Integer>> partitions) {
        long bytes = 0;
        for (List<T> topics : parts) {
            for (T topic : topics) {
                bytes += ASSIGNED_TOPIC_BYTES
                        + PARTITION_BYTES * partitions.apply(topic).size();
            }
        }
        return bytes;
    }

    private static long ofSubtopology(StreamsGroupTopologyValue.Subtopology part) {
        long internalTopics = Stream.concat(
                        part.stateChangelogTopics().stream(), part.repartitionSourceTopics().stream())
                .mapToLong(topic -> TOPOLOGY_TOPIC_BYTES
                        + (topic.topicConfigs() == null
                                ? 0
                                : NAME_BYTES * topic.topicConfigs().size()))
                .sum();
        int names = part.sourceTopicRegex().size()
                + part.repartitionSinkTopics().size()
                + part.copartitionGroups().size();
        return SUBTOPOLOGY_BYTES
                + internalTopics
                + TOPOLOGY_TOPIC_BYTES * part.sourceTopics().size()
                + NAME_BYTES * names;
    }
}
