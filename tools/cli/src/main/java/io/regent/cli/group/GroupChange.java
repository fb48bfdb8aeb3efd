package io.regent.cli.group;

import com.google.common.collect.Maps;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.groups.GroupReport;
import io.regent.admin.groups.OffsetUndo;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.cli.client.PartitionChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** New offsets for one group, as {@code reset} and {@code restore} show and commit them. One thread. */
final class GroupChange {
    private final String name;
    private final Map<TopicPartition, Long> commits;
    private final Map<TopicPartition, Long> targets;
    private final PartitionChanges changes = new PartitionChanges();
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param group empty for a new one
     * @param ends of the partitions to show
     */
    GroupChange(
            String name,
            Optional<GroupReport> group,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, Long> targets) {
        this.name = name;
        this.commits = group.map(GroupReport::commits).orElse(Map.of());
        this.targets = targets;
        if (group.isEmpty()) {
            warnings.add("The group is new: none of this name was found.");
        }
        group.flatMap(GroupReport::whyInUse)
                .ifPresent(reason -> warnings.add("The reset is not possible yet: " + reason + "."));
        ends.forEach((partition, end) -> {
            Optional<Long> old = Optional.ofNullable(commits.get(partition));
            Optional<Long> target = Optional.ofNullable(targets.get(partition));
            changes.add(
                    partition,
                    !target.equals(old),
                    Document.of("oldOffset", old)
                            .with("newOffset", target)
                            .with("newLag", target.map(offset -> end - offset)));
        });
    }

    String name() {
        return name;
    }

    PartitionChanges changes() {
        return changes;
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** Says first how to undo the commit, since that may take effect even if the command is interrupted or fails. */
    void execute(ClusterClient cluster, Output output) {
        Set<TopicPartition> planned = changes.planned();
        if (planned.isEmpty()) {
            return;
        }
        output.note("Changing " + Units.count(planned.size(), "offset") + " of group " + name + ". To undo that:");
        OffsetUndo.commands(name, planned, commits, cluster.destination())
                .forEach(command -> output.note("  " + command));
        output.note("");
        var result = cluster.admin()
                .alterConsumerGroupOffsets(
                        name, Maps.toMap(planned, partition -> new OffsetAndMetadata(targets.get(partition))));
        changes.complete(
                "reset",
                partition -> cluster.await(
                        result.partitionResult(partition), "reset the offset of group " + name + " in " + partition));
    }
}
