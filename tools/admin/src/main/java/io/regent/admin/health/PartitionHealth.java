package io.regent.admin.health;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import io.regent.admin.common.Units;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;

/**
 * The partitions that lack a leader or replicas, by name. Each is in one list only. Immutable.
 *
 * @param underMinIsr those that refuse writes with acks=all
 * @param unjudged the topics that may refuse writes, and whose {@code min.insync.replicas} could not be read
 */
public record PartitionHealth(
        int total,
        List<TopicPartition> leaderless,
        List<TopicPartition> underMinIsr,
        List<TopicPartition> underReplicated,
        List<String> unjudged) {
    private static final int MAX_NAMED = 5;

    /**
     * The brokers that count as leaders and as members of an ISR. A dead one may stay either until its session ends.
     *
     * @param uncapped those that require {@code min.insync.replicas} even of a partition with fewer replicas, as Kafka
     *     does before 3.7
     */
    public record Serving(Set<Integer> brokers, Set<Integer> uncapped) {
        boolean isOnline(PartitionMetadata partition, int replica) {
            return brokers.contains(replica) && !partition.offlineReplicaIds.contains(replica);
        }

        boolean leads(PartitionMetadata partition) {
            return partition.leaderId.filter(brokers::contains).isPresent();
        }

        List<Integer> inSync(PartitionMetadata partition) {
            return partition.inSyncReplicaIds.stream().filter(brokers::contains).toList();
        }

        boolean lacksReplicas(PartitionMetadata partition) {
            return leads(partition) && inSync(partition).size() < partition.replicaIds.size();
        }

        /** Whether it depends on {@code min.insync.replicas} if the partition takes writes. */
        boolean mayRefuseWrites(PartitionMetadata partition) {
            return lacksReplicas(partition)
                    || partition.leaderId.filter(uncapped::contains).isPresent();
        }
    }

    /**
     * @param minIsr the setting at the leader, if it is known. It is needed only for the partitions that may refuse
     *     writes
     * @param adding the replicas that reassignments are adding. While they are online, they do not count as missing
     */
    public static PartitionHealth of(
            List<PartitionMetadata> partitions,
            Serving serving,
            Function<PartitionMetadata, Optional<Integer>> minIsr,
            Map<TopicPartition, List<Integer>> adding) {
        List<PartitionMetadata> doubtful =
                partitions.stream().filter(serving::mayRefuseWrites).toList();
        Predicate<PartitionMetadata> refusesWrites = partition ->
                serving.inSync(partition).size() < minIsr.apply(partition).orElse(1);
        Predicate<PartitionMetadata> missesReplica = partition -> partition.replicaIds.stream()
                .filter(id -> !serving.inSync(partition).contains(id))
                .anyMatch(id -> !serving.isOnline(partition, id)
                        || !adding.getOrDefault(partition.topicPartition, List.of())
                                .contains(id));
        return new PartitionHealth(
                partitions.size(),
                select(partitions, partition -> !serving.leads(partition)),
                select(doubtful, refusesWrites),
                select(doubtful, refusesWrites.negate().and(missesReplica)),
                doubtful.stream()
                        .filter(partition -> minIsr.apply(partition).isEmpty())
                        .map(PartitionMetadata::topic)
                        .distinct()
                        .toList());
    }

    private static List<TopicPartition> select(
            List<PartitionMetadata> partitions, Predicate<PartitionMetadata> condition) {
        return partitions.stream()
                .filter(condition)
                .map(partition -> partition.topicPartition)
                .toList();
    }

    /** A clause for each reason why writes fail. */
    public List<String> problems() {
        return Stream.concat(
                        clause(leaderless, "partition", "without a leader"),
                        clause(underMinIsr, "partition", "below min.insync.replicas, refusing writes with acks=all"))
                .toList();
    }

    public List<String> warnings() {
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

    public Map<String, Object> document() {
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
