package io.regent.cli.group;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.math.LongMath;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.groups.GroupReader;
import io.regent.admin.groups.GroupReport;
import io.regent.admin.output.Document;
import io.regent.admin.topics.LogRanges;
import io.regent.admin.topics.Selection;
import io.regent.admin.topics.TimeSearch;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import io.regent.cli.client.PartitionChanges;
import io.regent.cli.client.Position;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.client.SelectionConverter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent group reset}. */
@Command(
        name = "reset",
        description = {
            "Set the offsets at which a group continues to read.",
            "The group's consumers must be stopped. Changes nothing without --execute."
        })
final class GroupResetCommand implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "The group. With --topic it may be a new one.")
    private String name;

    @Option(
            names = "--to",
            paramLabel = "POSITION",
            converter = Position.Converter.class,
            description = "The new offset in each partition: " + Position.FORMS)
    private Position to;

    @Option(
            names = "--by",
            paramLabel = "N",
            description = "Skip N offsets in each partition with a commit, or go back with -N.")
    private Long by;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = SelectionConverter.LABEL,
            converter = SelectionConverter.class,
            description = "A topic, or some of its partitions; may be repeated (default: the group's topics).")
    private List<Selection> topics = new ArrayList<>();

    @Mixin
    private ExecuteOption execute;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public Integer call() {
        if ((to == null) == (by == null)) {
            throw new CommandFailure("give either --to, such as --to beginning, or --by, such as --by -10");
        }
        if (name.isBlank()) {
            throw new CommandFailure("the name of the group is empty");
        }
        try (ClusterClient cluster = options.connect(timeout.get())) {
            Optional<GroupReport> group = topics.isEmpty()
                            || GroupReader.existing(cluster, List.of(name)).contains(name)
                    ? Optional.of(GroupReader.read(cluster, List.of(name), options::warn)
                            .getFirst())
                    : Optional.empty();
            Optional<String> inUse = group.flatMap(GroupReport::whyInUse);
            if (inUse.isPresent() && execute.isGiven()) {
                throw new CommandFailure(inUse.get());
            }
            List<String> warnings = group.isEmpty()
                    ? List.of("The group is new: none of this name was found.")
                    : inUse.map(reason -> "The reset is not possible yet: " + reason + ".").stream()
                            .toList();
            return reset(
                            cluster,
                            LogRanges.read(cluster, partitions(cluster, group)),
                            group.map(GroupReport::commits).orElse(Map.of()))
                    .print(
                            options,
                            "Reset of group " + name + (to == null ? " by " + by : " to " + to.text()) + ":",
                            warnings);
        }
    }

    private List<TopicPartition> partitions(ClusterClient cluster, Optional<GroupReport> group) {
        if (!topics.isEmpty()) {
            return List.copyOf(Selection.resolve(topics, cluster).keySet());
        }
        List<TopicPartition> consumed = group.orElseThrow().topics().stream()
                .flatMap(topic -> cluster.findTopic(topic).stream())
                .flatMap(topic -> topic.partitionIds())
                .toList();
        if (consumed.isEmpty()) {
            throw new CommandFailure("group " + name + " has no offsets; name a topic with --topic");
        }
        return consumed;
    }

    private PartitionChanges reset(ClusterClient cluster, LogRanges logs, Map<TopicPartition, Long> commits) {
        Map<TopicPartition, Long> targets = to == null
                ? shifted(logs, commits)
                : to.startIn(logs, new TimeSearch(cluster, timeout.get(), options::warn), Instant.now());
        PartitionChanges changes = new PartitionChanges();
        logs.ends().forEach((partition, end) -> {
            Optional<Long> old = Optional.ofNullable(commits.get(partition));
            Optional<Long> target = Optional.ofNullable(targets.get(partition));
            changes.add(
                    partition,
                    !target.equals(old),
                    Document.of("oldOffset", old)
                            .with("newOffset", target)
                            .with("newLag", target.map(offset -> end - offset)));
        });
        if (execute.isGiven() && !changes.planned().isEmpty()) {
            var result = cluster.admin()
                    .alterConsumerGroupOffsets(
                            name,
                            Maps.toMap(changes.planned(), partition -> new OffsetAndMetadata(targets.get(partition))));
            changes.complete(
                    "reset",
                    partition -> cluster.await(result.partitionResult(partition), "reset the offset of " + partition));
        }
        return changes;
    }

    private Map<TopicPartition, Long> shifted(LogRanges logs, Map<TopicPartition, Long> commits) {
        Set<TopicPartition> committed = Sets.intersection(logs.ends().keySet(), commits.keySet());
        if (committed.isEmpty()) {
            throw new CommandFailure(
                    "group " + name + " has no commit in these partitions from which --by could count; give --to");
        }
        return Maps.toMap(
                committed, partition -> logs.nearest(partition, LongMath.saturatedAdd(commits.get(partition), by)));
    }
}
