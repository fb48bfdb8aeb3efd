package io.regent.admin.health;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.groups.GroupReader;
import io.regent.admin.groups.GroupReport;
import io.regent.broker.metadata.PartitionMetadata;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * What an unclean election would cost a partition. Only the offline replicas know where the log ended, so the amount
 * has only a lower bound. Immutable.
 *
 * @param candidate the first live replica, which every controller elects unless it knows a better one
 * @param logEnds of the live replicas that have responded, by broker id
 * @param commits the committed offsets, by group
 */
public record UncleanLoss(
        TopicPartition partition, int candidate, Map<Integer, Long> logEnds, Map<String, Long> commits) {

    /** For those of the partitions that have a live replica and no leader. A missing log counts as an empty one. */
    public static Map<TopicPartition, UncleanLoss> read(
            ClusterClient cluster,
            Map<TopicPartition, PartitionMetadata> partitions,
            MissingReplicas missing,
            Consumer<String> warnings) {
        Map<Integer, Node> brokers = Maps.uniqueIndex(cluster.contact().brokers(), Node::id);
        var leaderless = Maps.filterValues(partitions, partition -> !partition.hasLeader());
        ListMultimap<Integer, TopicPartition> held = LinkedListMultimap.create();
        leaderless.forEach((name, partition) ->
                partition.replicas().stream().filter(brokers::containsKey).forEach(id -> held.put(id, name)));
        if (held.isEmpty()) {
            return Map.of();
        }
        var pending = Maps.toMap(
                held.keySet(),
                id -> new BrokerDetails(brokers.get(id), cluster.destination().settings()).logEnds(held.get(id)));
        Table<TopicPartition, String, Long> commits = readCommits(cluster, warnings);
        Map<TopicPartition, UncleanLoss> losses = new LinkedHashMap<>();
        leaderless.forEach((name, partition) -> {
            Map<Integer, Long> logEnds = new HashMap<>(Maps.filterValues(
                    Maps.transformValues(pending, ends -> ends.join().get(name)), Objects::nonNull));
            missing.brokerOf(name).ifPresent(id -> logEnds.put(id, 0L));
            // Metadata may still list a replica as offline after its broker has returned, so its own response counts
            // first.
            partition.replicas().stream()
                    .filter(id -> logEnds.containsKey(id)
                            || (brokers.containsKey(id)
                                    && !partition.offlineReplicas().contains(id)))
                    .findFirst()
                    .ifPresent(first -> losses.put(
                            name, new UncleanLoss(name, first, Map.copyOf(logEnds), Map.copyOf(commits.row(name)))));
        });
        return Collections.unmodifiableMap(losses);
    }

    private static Table<TopicPartition, String, Long> readCommits(ClusterClient cluster, Consumer<String> warnings) {
        Table<TopicPartition, String, Long> commits = HashBasedTable.create();
        try {
            for (GroupReport group : GroupReader.read(cluster, List.of(), warnings)) {
                group.commits()
                        .forEach((partition, offset) ->
                                commits.put(partition, group.group().id(), offset));
            }
        } catch (CommandFailure e) {
            // The outage that calls for the election may affect the coordinators too.
            warnings.accept(e.getMessage());
        }
        return commits;
    }

    public UncleanLoss ledBy(int leader) {
        return new UncleanLoss(partition, leader, logEnds, commits);
    }

    /** Expects the longest log to lead, as it does if it contains the others. A tie favours the ISR. */
    public UncleanLoss ledByLongest(List<Integer> isr) {
        return ledBy(logEnds.keySet().stream()
                .sorted()
                .max(Comparator.<Integer, Long>comparing(logEnds::get).thenComparing(isr::contains))
                .orElse(candidate));
    }

    /** The first offset that the candidate lacks; empty if it has not responded. */
    public Optional<Long> lostFrom() {
        return Optional.ofNullable(logEnds.get(candidate));
    }

    /**
     * How many further offsets a group has read or another replica holds. Empty without such evidence, which does not
     * mean no loss.
     */
    public Optional<Long> lostAtLeast() {
        return lostFrom()
                .map(from -> commits.values().stream().reduce(Collections.max(logEnds.values()), Math::max) - from)
                .filter(lost -> lost > 0);
    }

    public String sentence() {
        return "With broker " + candidate + " as leader, " + partition
                + lostFrom()
                        .map(from -> " loses every record from offset " + from + " on"
                                + lostAtLeast()
                                        .map(lost -> ": at least " + Units.number(lost) + ".")
                                        .orElse("; only the offline replicas know how many there are."))
                        .orElse(" may lose all records: the broker has not reported the end of its log.")
                + aboutGroups();
    }

    private String aboutGroups() {
        long end = lostFrom().orElse(Long.MAX_VALUE);
        Set<String> ahead =
                new TreeSet<>(Maps.filterValues(commits, offset -> offset > end).keySet());
        return ahead.isEmpty()
                ? ""
                : " Groups that have committed beyond that offset need a reset: " + String.join(", ", ahead) + ".";
    }
}
