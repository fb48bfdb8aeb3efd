package io.regent.admin.maintenance;

import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.broker.replica.DamagedReplica;
import io.regent.controller.core.leadership.AbandonedReplicas;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What it costs to abandon brokers, as {@code regent abandon} reports it. Pure.
 *
 * @param emptied the partitions that have no other replica
 * @param shortened the other partitions without a leader, whose newest records may be only on these brokers
 * @param ranges the damaged ranges of live replicas that these brokers may have the only copy of
 * @param deletions the topics whose deletion waits for these brokers
 * @param partitions how many partitions have a replica on these brokers
 * @param withoutSpare how many of those need more brokers than are left
 */
public record AbandonmentCost(
        SortedSet<Integer> brokers,
        List<PartitionId> emptied,
        List<PartitionId> shortened,
        List<String> ranges,
        List<String> deletions,
        int partitions,
        int withoutSpare) {

    /**
     * @param image has the marks of these brokers already
     * @param damaged as the live brokers report them
     */
    public static AbandonmentCost of(SortedSet<Integer> brokers, ClusterImage image, List<DamagedReplica> damaged) {
        List<PartitionId> held =
                RestartCheck.partitionsOn(brokers, image).stream().sorted().toList();
        Predicate<PartitionId> isEmptied = partition ->
                AbandonedReplicas.areAll(image.assignment(partition).replicas(), image);
        Set<PartitionId> concerned = Set.copyOf(held);
        return new AbandonmentCost(
                brokers,
                held.stream().filter(isEmptied).toList(),
                held.stream()
                        .filter(isEmptied.negate())
                        .filter(partition -> lacksLeader(partition, image))
                        .toList(),
                damaged.stream()
                        .filter(replica -> concerned.contains(new PartitionId(
                                replica.partition().topic(), replica.partition().partition())))
                        .flatMap(replica -> replica.ranges().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                image.deletions().keySet().stream()
                        .filter(name -> image.topic(name)
                                .filter(topic -> brokers.stream().anyMatch(topic.brokers()::contains))
                                .isPresent())
                        .toList(),
                held.size(),
                (int) held.stream()
                        .filter(partition ->
                                image.lacksSpareFor(image.assignment(partition).target()))
                        .count());
    }

    private static boolean lacksLeader(PartitionId partition, ClusterImage image) {
        return !image.isLive(image.state(partition).leader());
    }

    /** Returns the partitions of these brokers that have no leader in a later image. */
    public List<PartitionId> leaderless(ClusterImage later) {
        return Stream.concat(emptied.stream(), shortened.stream())
                .filter(partition -> later.assignment(partition).exists()
                        && !later.isBeingDeleted(partition.topic())
                        && lacksLeader(partition, later))
                .toList();
    }

    /** Whether the controller has ended all waits, except those for other brokers that are down. */
    public boolean isSettledIn(ClusterImage later) {
        Predicate<Integer> isAwaited = id -> !later.isLive(id) && !later.isAbandoned(id);
        return leaderless(later).stream()
                        .allMatch(partition -> later.assignment(partition).replicas().toList().stream()
                                .anyMatch(isAwaited))
                && deletions.stream()
                        .filter(later::isBeingDeleted)
                        .flatMap(name -> later.topic(name).stream())
                        .allMatch(topic -> topic.brokers().stream().anyMatch(isAwaited));
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Without " + Output.brokers(brokers) + ":");
        list(
                lines,
                "Partitions that lose all records, and start empty on a live broker",
                emptied.size(),
                byTopic(emptied));
        list(
                lines,
                "Partitions that may lose their newest records, even acknowledged ones",
                shortened.size(),
                byTopic(shortened));
        list(lines, "Damaged ranges that are lost unless a live replica has them", ranges.size(), ranges);
        if (emptied.isEmpty() && shortened.isEmpty() && ranges.isEmpty()) {
            lines.add("No record is lost.");
        } else if (!emptied.isEmpty() || !shortened.isEmpty()) {
            lines.add(
                    "A group that has committed beyond a partition's new end can skip new records. Before producers continue,"
                            + " find such groups with \"regent group describe\", and run \"regent group reset\".");
        }
        list(lines, "Topics whose deletion waits no longer", deletions.size(), deletions);
        if (withoutSpare > 0) {
            lines.add("Too few brokers are left for " + Units.count(withoutSpare, "partition")
                    + ". Start a new broker, or an empty one with the same id, and the replicas are copied there.");
        } else if (partitions > 0) {
            lines.add("The controller copies the missing replicas to other brokers; see \"regent replicas status\".");
        }
        return lines;
    }

    /** Unlike other lists of the commands, these are never shortened, since the operator agrees to their loss. */
    private static void list(List<String> lines, String heading, int count, List<String> entries) {
        if (count > 0) {
            lines.add(heading + ": " + Units.number(count));
            entries.forEach(entry -> lines.add("  " + entry));
        }
    }

    /** Returns one entry for each topic, such as {@code orders:0,2}. */
    private static List<String> byTopic(List<PartitionId> partitions) {
        return partitions.stream()
                .collect(Collectors.groupingBy(
                        PartitionId::topic,
                        TreeMap::new,
                        Collectors.mapping(each -> Integer.toString(each.partition()), Collectors.joining(","))))
                .entrySet()
                .stream()
                .map(topic -> topic.getKey() + ":" + topic.getValue())
                .toList();
    }

    public Document document() {
        return Document.of("brokers", brokers)
                .with("emptied", Output.partitions(emptied))
                .with("mayLoseNewest", Output.partitions(shortened))
                .with("ranges", ranges)
                .with("deletions", deletions)
                .with("withoutSpare", withoutSpare);
    }
}
