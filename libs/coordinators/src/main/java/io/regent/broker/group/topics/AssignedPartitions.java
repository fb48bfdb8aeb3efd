package io.regent.broker.group.topics;

import com.google.common.collect.Lists;
import io.regent.broker.group.records.GroupRecords;
import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataImage;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTopologyValue;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTopologyValue.Subtopology;
import io.regent.kafka4.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The partitions that stored target assignments rely on. If one is missing from the metadata, its topic has been
 * announced only in part. Immutable.
 */
public final class AssignedPartitions {
    public static final AssignedPartitions NONE = new AssignedPartitions(Stream.empty());

    private record SubtopologyId(String group, String id) {}

    private final Map<Uuid, Integer> highestPartition = new HashMap<>();
    private final Map<SubtopologyId, Integer> highestTask = new HashMap<>();
    private final Map<SubtopologyId, Subtopology> subtopologies = new HashMap<>();

    /** @param records the records of modern groups, without tombstones */
    public AssignedPartitions(Stream<CoordinatorRecord> records) {
        records.forEach(this::add);
        highestTask.keySet().retainAll(subtopologies.keySet());
    }

    private void add(CoordinatorRecord change) {
        String group = GroupRecords.modernGroupOf(change).orElseThrow();
        switch (change.value().message()) {
            case ConsumerGroupTargetAssignmentMemberValue target ->
                target.topicPartitions().forEach(topic -> raise(highestPartition, topic.topicId(), topic.partitions()));
            case StreamsGroupTargetAssignmentMemberValue target ->
                target.activeTasks()
                        .forEach(tasks -> raise(
                                highestTask, new SubtopologyId(group, tasks.subtopologyId()), tasks.partitions()));
            case StreamsGroupTopologyValue topology ->
                topology.subtopologies()
                        .forEach(each -> subtopologies.put(new SubtopologyId(group, each.subtopologyId()), each));
            default -> {}
        }
    }

    private static <K> void raise(Map<K, Integer> highest, K key, List<Integer> numbers) {
        numbers.forEach(number -> highest.merge(key, number, Math::max));
    }

    /**
     * Whether the image has these partitions. A topic that the image lacks altogether has been deleted, and does not
     * count.
     */
    boolean areIn(CoordinatorMetadataImage image) {
        return highestPartition.entrySet().stream()
                        .allMatch(each -> image.topicMetadata(each.getKey())
                                .filter(topic -> topic.partitionCount() <= each.getValue())
                                .isEmpty())
                && highestTask.entrySet().stream()
                        .allMatch(each -> hasTask(image, subtopologies.get(each.getKey()), each.getValue()));
    }

    /** A task has a partition in the largest input topic and in each changelog, and joined topics have equal counts. */
    private static boolean hasTask(CoordinatorMetadataImage image, Subtopology part, int task) {
        List<String> sources = part.sourceTopics();
        List<String> repartitioned = Lists.transform(part.repartitionSourceTopics(), TopicInfo::name);
        IntSummaryStatistics inputs = counts(image, Stream.concat(sources.stream(), repartitioned.stream()))
                .summaryStatistics();
        return (inputs.getCount() < sources.size() + repartitioned.size() || inputs.getMax() > task)
                && counts(image, part.stateChangelogTopics().stream().map(TopicInfo::name))
                        .allMatch(count -> count > task)
                && part.copartitionGroups().stream()
                        .map(joined -> Stream.concat(
                                joined.sourceTopics().stream().map(sources::get),
                                joined.repartitionSourceTopics().stream().map(repartitioned::get)))
                        .allMatch(joined -> counts(image, joined).distinct().count() <= 1);
    }

    private static IntStream counts(CoordinatorMetadataImage image, Stream<String> topics) {
        return topics.flatMap(name -> image.topicMetadata(name).stream())
                .mapToInt(CoordinatorMetadataImage.TopicMetadata::partitionCount);
    }
}
