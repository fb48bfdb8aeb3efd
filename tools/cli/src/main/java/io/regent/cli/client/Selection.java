package io.regent.cli.client;

import com.google.common.base.Splitter;
import io.regent.common.Printable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A topic or some of its partitions, written as {@code orders} or {@code orders:0,2}. Immutable.
 *
 * @param numbers empty for all partitions
 */
record Selection(String topic, List<Integer> numbers) {
    static final String LABEL = "TOPIC[:N,N]";
    static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    /** For an option or a parameter. */
    static final class Converter implements ITypeConverter<Selection> {
        @Override
        public Selection convert(String text) {
            List<String> parts = Splitter.on(':').limit(2).splitToList(text);
            List<String> numbers = parts.size() == 1
                    ? List.of()
                    : Splitter.on(',').trimResults().splitToList(parts.getLast());
            if (!Topic.isValid(parts.getFirst()) || !numbers.stream().allMatch(number -> number.matches("\\d{1,9}"))) {
                throw new TypeConversionException(
                        "'" + Printable.of(text) + "' is not a topic, or a topic with partitions such as orders:0,2");
            }
            return new Selection(
                    parts.getFirst(), numbers.stream().map(Integer::valueOf).toList());
        }
    }

    boolean contains(TopicPartition partition) {
        return partition.topic().equals(topic) && (numbers.isEmpty() || numbers.contains(partition.partition()));
    }

    /**
     * The selected partitions, each once and by name.
     *
     * @throws CommandFailure if a topic or a partition does not exist
     */
    static List<PartitionMetadata> resolve(List<Selection> selections, ClusterClient cluster) {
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
