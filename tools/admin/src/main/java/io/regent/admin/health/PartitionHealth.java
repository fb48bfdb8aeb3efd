package io.regent.admin.health;

import com.google.common.base.Joiner;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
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
        ListMultimap<Condition, TopicPartition> judged = ArrayListMultimap.create();
        for (PartitionMetadata partition : partitions) {
            int required =
                    serving.mayRefuseWrites(partition) ? minIsr.apply(partition).orElse(1) : 1;
            List<Integer> added = adding.getOrDefault(partition.topicPartition, List.of());
            IntPredicate isCopying = id -> serving.isOnline(partition, id) && added.contains(id);
            Condition condition = serving.leads(partition)
                    ? Condition.ofLed(partition.replicaIds, serving.inSync(partition), required, isCopying)
                    : Condition.LEADERLESS;
            judged.put(condition, partition.topicPartition);
        }
        return new PartitionHealth(
                partitions.size(),
                List.copyOf(judged.get(Condition.LEADERLESS)),
                List.copyOf(judged.get(Condition.BELOW_MIN_ISR)),
                List.copyOf(judged.get(Condition.UNDER_REPLICATED)),
                partitions.stream()
                        .filter(serving::mayRefuseWrites)
                        .filter(partition -> minIsr.apply(partition).isEmpty())
                        .map(PartitionMetadata::topic)
                        .distinct()
                        .toList());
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
        return Document.of("total", total)
                .with("leaderless", leaderless)
                .with("underMinIsr", underMinIsr)
                .with("underReplicated", underReplicated);
    }
}
