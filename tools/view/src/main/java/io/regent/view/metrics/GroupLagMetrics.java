package io.regent.view.metrics;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.reading.Group;
import io.regent.admin.reading.Groups;
import io.regent.broker.group.outline.GroupOutline;
import io.regent.view.metrics.Exposition.MetricType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The lag of groups under the names of kafka_exporter, which existing dashboards know. One thread, for one scrape. */
final class GroupLagMetrics {
    /** Series for groups and their topics; and twice as many for their partitions. Any client can create groups. */
    static final int MAX_SUM_SERIES = 20_000;

    static final int MAX_PARTITION_SERIES = 2 * MAX_SUM_SERIES;

    /** A series counts once more for each of these many characters of its group's id, which may have 32,767. */
    private static final int CHARACTERS_PER_SERIES = 256;

    private static final String PREFIX = "kafka_consumergroup_";

    private final Exposition all;
    private long sumsLeft = MAX_SUM_SERIES;
    private long partitionsLeft = MAX_PARTITION_SERIES;
    private long omitted;

    private GroupLagMetrics(Exposition all) {
        this.all = all;
    }

    /** @param groups those that this broker coordinates; empty if they are not known */
    static void addTo(Exposition all, Optional<Groups> groups) {
        GroupLagMetrics metrics = new GroupLagMetrics(all);
        // The largest lag comes first, so that the limits leave out the groups that matter least.
        for (Group group : groups.map(Groups::all).orElse(List.of())) {
            group.details().ifPresent(details -> metrics.add(group.id(), details));
        }
        all.add(
                "regent_consumergroup_complete",
                MetricType.GAUGE,
                "1 if all groups that this broker coordinates could be read, with their lag",
                "",
                groups.filter(Groups::isComplete).isPresent() ? 1 : 0);
        all.add(
                "regent_consumergroup_omitted_series",
                MetricType.GAUGE,
                "Series of groups that are left out, since there are too many",
                "",
                metrics.omitted);
    }

    private void add(String group, Group.Details details) {
        List<Group.Position> committed = details.positions().stream()
                .filter(position -> position.committed().isPresent())
                .toList();
        Map<String, List<Group.Position>> topics = committed.stream()
                .collect(Collectors.groupingBy(Group.Position::topic, TreeMap::new, Collectors.toList()));
        long weight = 1L + group.length() / CHARACTERS_PER_SERIES;
        long sums = 1 + 2L * topics.size();
        if (sums * weight <= sumsLeft) {
            sumsLeft -= sums * weight;
            all.add(
                    PREFIX + "members",
                    MetricType.GAUGE,
                    "Members of a group",
                    Exposition.labels(Map.of("consumergroup", group)),
                    details.members().size());
            addType(group, details);
            topics.forEach((topic, positions) -> addSums(group, topic, positions));
        } else {
            omitted += sums;
        }
        long partitions = 2L * committed.size();
        if (partitions * weight <= partitionsLeft) {
            partitionsLeft -= partitions * weight;
            committed.forEach(position -> addPartition(group, position));
        } else {
            omitted += partitions;
        }
    }

    /** These series accompany that of the members, so its limit bounds them too. */
    private void addType(String group, Group.Details details) {
        all.add(
                "regent_consumergroup_info",
                MetricType.GAUGE,
                "Always 1; the label has the type of a group",
                Exposition.labels(ImmutableMap.of(
                        "consumergroup", group, "type", details.type().toString())),
                1);
        if (details.type() != GroupOutline.Type.CLASSIC) {
            all.add(
                    "regent_consumergroup_reconciling_members",
                    MetricType.GAUGE,
                    "Members of a group whose current assignment differs from their target",
                    Exposition.labels(Map.of("consumergroup", group)),
                    details.members().stream()
                            .filter(GroupOutline.Member::isReconciling)
                            .count());
        }
    }

    /** They are untyped, since promtool allows no gauge whose name ends in {@code _sum}. */
    private void addSums(String group, String topic, List<Group.Position> positions) {
        String labels = Exposition.labels(ImmutableMap.of("consumergroup", group, "topic", topic));
        all.add(
                PREFIX + "current_offset_sum",
                MetricType.UNTYPED,
                "Sum of a group's committed offsets in a topic",
                labels,
                positions.stream()
                        .mapToLong(position -> position.committed().getAsLong())
                        .sum());
        Group.lagOf(positions)
                .ifPresent(lag ->
                        all.add(PREFIX + "lag_sum", MetricType.UNTYPED, "Lag of a group in a topic", labels, lag));
    }

    private void addPartition(String group, Group.Position position) {
        String labels = Exposition.labels(ImmutableMap.of(
                "consumergroup",
                group,
                "partition",
                Integer.toString(position.partition()),
                "topic",
                position.topic()));
        all.add(
                PREFIX + "current_offset",
                MetricType.GAUGE,
                "Committed offset of a group in a partition",
                labels,
                position.committed().getAsLong());
        position.lag()
                .ifPresent(lag -> all.add(
                        PREFIX + "lag",
                        MetricType.GAUGE,
                        "High watermark of a partition less a group's committed offset",
                        labels,
                        lag));
    }
}
