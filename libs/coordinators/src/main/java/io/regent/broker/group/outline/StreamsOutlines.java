package io.regent.broker.group.outline;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.SetMultimap;
import io.regent.broker.group.outline.CoordinatorClient.Described;
import io.regent.broker.group.outline.GroupOutline.Assignment;
import io.regent.broker.group.outline.GroupOutline.Member;
import io.regent.broker.protocol.RawRequest;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData.Subtopology;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData.TaskIds;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import io.regent.kafka4.common.protocol.MessageUtil;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * The client's side of StreamsGroupDescribe. It is a class of its own, so that only a streams group loads Kafka 4's
 * messages. Pure.
 */
final class StreamsOutlines {
    /** The version of the request that every broker with streams groups supports. */
    private static final short VERSION = 0;

    /** Sorts the ids of subtopologies as numbers, so that 10 follows 9. */
    private static final Comparator<TaskIds> BY_SUBTOPOLOGY = Comparator.comparingInt(
                    (TaskIds tasks) -> tasks.subtopologyId().length())
            .thenComparing(TaskIds::subtopologyId);

    private StreamsOutlines() {}

    static RawRequest request(List<String> ids) {
        StreamsGroupDescribeRequestData request = new StreamsGroupDescribeRequestData().setGroupIds(ids);
        return new RawRequest(
                request.apiKey(),
                VERSION,
                MessageUtil.toByteBufferAccessor(request, VERSION).buffer());
    }

    static List<Described> parse(ByteBuffer response, Predicate<TopicPartition> exists) {
        return new StreamsGroupDescribeResponseData(new ByteBufferAccessor(response), VERSION)
                .groups().stream()
                        .map(group -> new Described(outline(group, exists), Errors.forCode(group.errorCode())))
                        .toList();
    }

    private static GroupOutline outline(DescribedGroup group, Predicate<TopicPartition> exists) {
        SetMultimap<String, String> sources = sourceTopics(group);
        List<Member> members = group.members().stream()
                .map(member -> new Member(
                        member.memberId(),
                        Optional.ofNullable(member.instanceId()),
                        member.clientId(),
                        member.clientHost(),
                        Optional.of(assignment(member.assignment(), sources, exists)),
                        Optional.of(assignment(member.targetAssignment(), sources, exists))))
                .toList();
        return new GroupOutline(group.groupId(), GroupOutline.Type.STREAMS, group.groupState(), members);
    }

    /** The topics that each subtopology reads. A group that is not ready may have no subtopologies. */
    private static SetMultimap<String, String> sourceTopics(DescribedGroup group) {
        SetMultimap<String, String> sources = HashMultimap.create();
        if (group.topology() != null && group.topology().subtopologies() != null) {
            for (Subtopology each : group.topology().subtopologies()) {
                sources.putAll(each.subtopologyId(), each.sourceTopics());
                each.repartitionSourceTopics().forEach(topic -> sources.put(each.subtopologyId(), topic.name()));
            }
        }
        return sources;
    }

    /** Task N reads partition N of each source topic that has so many partitions. */
    private static Assignment assignment(
            StreamsGroupDescribeResponseData.Assignment tasks,
            SetMultimap<String, String> sources,
            Predicate<TopicPartition> exists) {
        List<TopicPartition> read = new ArrayList<>();
        for (TaskIds active : tasks.activeTasks()) {
            for (String topic : sources.get(active.subtopologyId())) {
                active.partitions().forEach(number -> read.add(new TopicPartition(topic, number)));
            }
        }
        return new Assignment(
                read.stream().filter(exists).toList(),
                ImmutableMap.of(
                        "active",
                        ids(tasks.activeTasks()),
                        "standby",
                        ids(tasks.standbyTasks()),
                        "warmup",
                        ids(tasks.warmupTasks())));
    }

    private static List<String> ids(List<TaskIds> tasks) {
        return tasks.stream()
                .sorted(BY_SUBTOPOLOGY)
                .flatMap(each -> each.partitions().stream().sorted().map(number -> each.subtopologyId() + "_" + number))
                .toList();
    }
}
