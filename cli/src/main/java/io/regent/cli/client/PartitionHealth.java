package io.regent.cli.client;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import io.regent.cli.common.Units;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/**
 * The partitions that lack a leader or replicas, by name. Each is in one list only. Immutable.
 *
 * @param underMinIsr those that refuse writes with acks=all
 * @param unjudged the topics that lack replicas, and whose {@code min.insync.replicas} could not be read
 */
record PartitionHealth(
        int total,
        List<TopicPartition> leaderless,
        List<TopicPartition> underMinIsr,
        List<TopicPartition> underReplicated,
        List<String> unjudged) {
    private static final int MAX_NAMED = 5;

    static PartitionHealth read(Contact contact, Collection<TopicMetadata> topics) {
        List<PartitionMetadata> partitions = topics.stream()
                .sorted(Comparator.comparing(TopicMetadata::isInternal).thenComparing(TopicMetadata::topic))
                .flatMap(topic ->
                        topic.partitionMetadata().stream().sorted(Comparator.comparing(PartitionMetadata::partition)))
                .toList();
        // Brokers require no more in-sync replicas than a partition has replicas, so a full ISR is always enough.
        List<PartitionMetadata> lacking = partitions.stream()
                .filter(partition -> partition.leaderId.isPresent()
                        && partition.inSyncReplicaIds.size() < partition.replicaIds.size())
                .toList();
        List<String> names =
                lacking.stream().map(PartitionMetadata::topic).distinct().toList();
        Map<String, Integer> minIsr = contact.setting(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, names);
        Predicate<PartitionMetadata> refusesWrites =
                partition -> partition.inSyncReplicaIds.size() < minIsr.getOrDefault(partition.topic(), 1);
        return new PartitionHealth(
                partitions.size(),
                select(partitions, partition -> partition.leaderId.isEmpty()),
                select(lacking, refusesWrites),
                select(lacking, refusesWrites.negate()),
                names.stream().filter(name -> !minIsr.containsKey(name)).toList());
    }

    private static List<TopicPartition> select(
            List<PartitionMetadata> partitions, Predicate<PartitionMetadata> condition) {
        return partitions.stream()
                .filter(condition)
                .map(partition -> partition.topicPartition)
                .toList();
    }

    /** A clause for each reason why writes fail. */
    List<String> problems() {
        return Stream.concat(
                        clause(leaderless, "partition", "without a leader"),
                        clause(underMinIsr, "partition", "below min.insync.replicas, refusing writes with acks=all"))
                .toList();
    }

    List<String> warnings() {
        return Stream.concat(
                        clause(underReplicated, "partition", "under-replicated"),
                        clause(unjudged, "topic", "whose min.insync.replicas cannot be read"))
                .toList();
    }

    private static Stream<String> clause(List<?> subjects, String noun, String condition) {
        return subjects.isEmpty()
                ? Stream.empty()
                : Stream.of(Units.count(subjects.size(), noun) + " " + condition + ": "
                        + Joiner.on(", ").join(subjects.subList(0, Math.min(MAX_NAMED, subjects.size())))
                        + (subjects.size() > MAX_NAMED
                                ? " and " + Units.number(subjects.size() - MAX_NAMED) + " more"
                                : ""));
    }

    Map<String, Object> document() {
        return ImmutableMap.of(
                "total",
                total,
                "leaderless",
                leaderless,
                "underMinIsr",
                underMinIsr,
                "underReplicated",
                underReplicated);
    }
}
