package io.regent.cli.client;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import io.regent.cli.common.Units;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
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

    /** @param serving the brokers that count as leaders and as members of an ISR. A dead one may stay either until its session ends */
    static PartitionHealth read(Contact contact, Collection<TopicMetadata> topics, Set<Integer> serving) {
        return of(topics, serving, names -> contact.setting(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, names));
    }

    /** @param minIsrOf reads {@code min.insync.replicas} of those of the given topics for which it can */
    static PartitionHealth of(
            Collection<TopicMetadata> topics,
            Set<Integer> serving,
            Function<List<String>, Map<String, Integer>> minIsrOf) {
        Predicate<PartitionMetadata> isLed =
                partition -> partition.leaderId.filter(serving::contains).isPresent();
        ToLongFunction<PartitionMetadata> inSync = partition ->
                partition.inSyncReplicaIds.stream().filter(serving::contains).count();
        List<PartitionMetadata> partitions = topics.stream()
                .sorted(Comparator.comparing(TopicMetadata::isInternal).thenComparing(TopicMetadata::topic))
                .flatMap(topic ->
                        topic.partitionMetadata().stream().sorted(Comparator.comparing(PartitionMetadata::partition)))
                .toList();
        // Brokers require no more in-sync replicas than a partition has replicas, so a full ISR is always enough.
        List<PartitionMetadata> lacking = partitions.stream()
                .filter(isLed)
                .filter(partition -> inSync.applyAsLong(partition) < partition.replicaIds.size())
                .toList();
        List<String> names =
                lacking.stream().map(PartitionMetadata::topic).distinct().toList();
        Map<String, Integer> minIsr = minIsrOf.apply(names);
        Predicate<PartitionMetadata> refusesWrites =
                partition -> inSync.applyAsLong(partition) < minIsr.getOrDefault(partition.topic(), 1);
        return new PartitionHealth(
                partitions.size(),
                select(partitions, isLed.negate()),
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
