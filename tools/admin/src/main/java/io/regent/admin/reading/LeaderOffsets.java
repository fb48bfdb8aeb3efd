package io.regent.admin.reading;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.regent.broker.group.outline.CoordinatorClient.Connection;
import io.regent.broker.metadata.MetadataSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * The first or the end offsets of partitions that one broker leads, by one ListOffsets. The end is the high watermark.
 * Immutable.
 *
 * @param offsets by topic and partition
 * @param errors why the other partitions are missing
 */
public record LeaderOffsets(Table<String, Integer, Long> offsets, Set<Errors> errors) {

    /** @param timestamp a time, or one of the constants of {@link ListOffsetsRequest} */
    public static LeaderOffsets read(Connection leader, Collection<TopicPartition> partitions, long timestamp)
            throws IOException {
        return read(leader, partitions, partition -> timestamp);
    }

    /** Asks for another timestamp in each partition. */
    public static LeaderOffsets read(
            Connection leader, Collection<TopicPartition> partitions, ToLongFunction<TopicPartition> timestamp)
            throws IOException {
        var request = ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED);
        return send(leader, request, partitions, timestamp);
    }

    /** @param request says who asks, which decides whether a follower responds too */
    public static LeaderOffsets read(
            Connection leader,
            ListOffsetsRequest.Builder request,
            Collection<TopicPartition> partitions,
            long timestamp)
            throws IOException {
        return send(leader, request, partitions, partition -> timestamp);
    }

    private static LeaderOffsets send(
            Connection leader,
            ListOffsetsRequest.Builder request,
            Collection<TopicPartition> partitions,
            ToLongFunction<TopicPartition> timestamp)
            throws IOException {
        Table<String, Integer, Long> offsets = HashBasedTable.create();
        Set<Errors> errors = EnumSet.noneOf(Errors.class);
        if (partitions.isEmpty()) {
            return new LeaderOffsets(offsets, errors);
        }
        Map<String, ListOffsetsTopic> topics = new HashMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setTimestamp(timestamp.applyAsLong(partition)));
        }
        request.setTargetTimes(List.copyOf(topics.values()));
        for (ListOffsetsTopicResponse topic :
                leader.send(request, ListOffsetsResponse.class).topics()) {
            for (ListOffsetsPartitionResponse partition : topic.partitions()) {
                if (partition.errorCode() == Errors.NONE.code()) {
                    offsets.put(topic.name(), partition.partitionIndex(), partition.offset());
                } else {
                    errors.add(Errors.forCode(partition.errorCode()));
                }
            }
        }
        return new LeaderOffsets(offsets, errors);
    }

    public OptionalLong of(TopicPartition partition) {
        return OptionalLongs.of(offsets, partition);
    }

    /** The partitions that have a live leader, by its id. */
    public static SortedMap<Integer, List<TopicPartition>> byLeader(
            MetadataSnapshot now, Stream<TopicPartition> partitions) {
        SortedMap<Integer, List<TopicPartition>> led = new TreeMap<>();
        partitions.forEach(partition -> now.partition(partition)
                .filter(state -> now.isAlive(state.leader()))
                .ifPresent(state -> led.computeIfAbsent(state.leader(), id -> new ArrayList<>())
                        .add(partition)));
        return led;
    }

    /** A sentence for each error. */
    List<String> problems(int leader) {
        return errors.stream()
                .map(error ->
                        "Broker " + leader + " did not report the offsets of some partitions: " + Rights.explain(error))
                .toList();
    }
}
