package io.regent.admin.topics;

import com.google.common.collect.Maps;
import io.regent.admin.connect.ClusterClient;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic or some of its partitions, written as {@code orders} or {@code orders:0,2}. Immutable.
 *
 * @param numbers empty for all partitions
 */
public record Selection(String topic, List<Integer> numbers) {
    public static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    public boolean contains(TopicPartition partition) {
        return partition.topic().equals(topic) && (numbers.isEmpty() || numbers.contains(partition.partition()));
    }

    /** All partitions of these topics, in their order. */
    public static Map<TopicPartition, PartitionMetadata> all(Collection<TopicMetadata> topics) {
        Map<TopicPartition, PartitionMetadata> all = new LinkedHashMap<>();
        for (TopicMetadata topic : topics) {
            topic.partitions().forEach(state -> all.put(new TopicPartition(topic.name(), state.partition()), state));
        }
        return all;
    }

    /**
     * The selected partitions, each once and by name.
     *
     * @throws CommandFailure if a topic or a partition does not exist
     */
    public static Map<TopicPartition, PartitionMetadata> resolve(List<Selection> selections, ClusterClient cluster) {
        Map<TopicPartition, PartitionMetadata> selected = new TreeMap<>(BY_NAME);
        for (Selection selection : selections) {
            TopicMetadata topic = cluster.topic(selection.topic());
            selection.numbers().forEach(number -> ClusterClient.requirePartition(topic, number));
            selected.putAll(Maps.filterKeys(all(List.of(topic)), selection::contains));
        }
        return selected;
    }
}
