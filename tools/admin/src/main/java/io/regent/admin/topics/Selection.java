package io.regent.admin.topics;

import io.regent.admin.connect.ClusterClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/**
 * A topic or some of its partitions, written as {@code orders} or {@code orders:0,2}. Immutable.
 *
 * @param numbers empty for all partitions
 */
public record Selection(String topic, List<Integer> numbers) {
    public static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    public boolean contains(TopicPartition partition) {
        return partition.topic().equals(topic) && (numbers.isEmpty() || numbers.contains(partition.partition()));
    }

    /**
     * The selected partitions, each once and by name.
     *
     * @throws CommandFailure if a topic or a partition does not exist
     */
    public static List<PartitionMetadata> resolve(List<Selection> selections, ClusterClient cluster) {
        Map<TopicPartition, PartitionMetadata> selected = new TreeMap<>(BY_NAME);
        for (Selection selection : selections) {
            TopicMetadata topic = cluster.topic(selection.topic());
            selection.numbers().forEach(number -> ClusterClient.requirePartition(topic, number));
            topic.partitionMetadata().stream()
                    .filter(partition -> selection.contains(partition.topicPartition))
                    .forEach(partition -> selected.put(partition.topicPartition, partition));
        }
        return List.copyOf(selected.values());
    }
}
