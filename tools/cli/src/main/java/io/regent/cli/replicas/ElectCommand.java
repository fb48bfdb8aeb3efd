package io.regent.cli.replicas;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.health.UncleanLoss;
import io.regent.admin.output.Output;
import io.regent.admin.topics.Selection;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import io.regent.cli.client.PartitionChanges;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.client.SelectionConverter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code regent replicas elect}. Unlike its siblings it is an ordinary client, and needs neither ZooKeeper nor Regent's
 * controller.
 */
@Command(
        name = "elect",
        description = {
            "Elect the preferred leaders, or a replica that is out of sync.",
            "Works with any Kafka cluster. Changes nothing without --execute."
        })
public final class ElectCommand implements Callable<Integer> {
    private static final String NEW_LEADER = "newLeader";

    @Parameters(
            arity = "0..*",
            paramLabel = SelectionConverter.LABEL,
            converter = SelectionConverter.class,
            description = "The topics, or some of their partitions (default without --unclean: all).")
    private List<Selection> topics = List.of();

    @Option(
            names = "--unclean",
            description =
                    "Give partitions without a leader a live replica as leader. The records that it lacks are lost.")
    private boolean unclean;

    @Mixin
    private ExecuteOption execute;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public Integer call() {
        if (unclean && topics.isEmpty()) {
            throw new CommandFailure("an unclean election loses records, so name its partitions, such as orders:0,2");
        }
        try (ClusterClient cluster = options.connect(timeout.get())) {
            List<PartitionMetadata> partitions = topics.isEmpty()
                    ? cluster.topics().stream()
                            .flatMap(topic -> topic.partitionMetadata().stream())
                            .toList()
                    : Selection.resolve(topics, cluster);
            if (partitions.isEmpty()) {
                options.warn("the cluster has no topic that this user may describe");
            }
            return unclean ? electUnclean(cluster, partitions) : electPreferred(cluster, partitions);
        }
    }

    private int electPreferred(ClusterClient cluster, List<PartitionMetadata> partitions) {
        List<PartitionMetadata> displaced = partitions.stream()
                .filter(partition -> !hasPreferredLeader(partition))
                .toList();
        PartitionChanges changes = new PartitionChanges();
        for (PartitionMetadata partition : displaced) {
            Integer preferred = partition.replicaIds.getFirst();
            changes.add(
                    partition.topicPartition,
                    true,
                    ImmutableMap.of("oldLeader", partition.leaderId, NEW_LEADER, preferred));
            boolean isOffline = partition.offlineReplicaIds.contains(preferred);
            if (isOffline || !partition.inSyncReplicaIds.contains(preferred)) {
                changes.fail(
                        partition.topicPartition,
                        "the preferred replica of " + partition.topicPartition + ", on broker " + preferred + ", is "
                                + (isOffline ? "offline" : "not in sync"));
            }
        }
        if (execute.isGiven()) {
            elect(cluster, ElectionType.PREFERRED, changes, ElectCommand::hasPreferredLeader);
        }
        return changes.print(
                options,
                displaced.isEmpty()
                        ? "Each partition" + (topics.isEmpty() ? " that this user may describe" : "")
                                + " has its preferred leader already."
                        : "Election of the preferred leader in " + Units.number(displaced.size()) + " of "
                                + Units.count(partitions.size(), "partition") + ":",
                List.of());
    }

    private static boolean hasPreferredLeader(PartitionMetadata partition) {
        return partition.leaderId.equals(partition.replicaIds.stream().findFirst());
    }

    private int electUnclean(ClusterClient cluster, List<PartitionMetadata> partitions) {
        Map<TopicPartition, UncleanLoss> losses =
                new LinkedHashMap<>(UncleanLoss.read(cluster, partitions, options::warn));
        PartitionChanges changes = new PartitionChanges();
        for (PartitionMetadata partition : partitions) {
            Optional<UncleanLoss> loss = Optional.ofNullable(losses.get(partition.topicPartition));
            changes.add(
                    partition.topicPartition,
                    loss.isPresent(),
                    ImmutableMap.<String, Object>builder()
                            .put("oldLeader", partition.leaderId)
                            .putAll(facts(loss))
                            .buildOrThrow());
            if (partition.leaderId.isEmpty() && loss.isEmpty()) {
                changes.fail(
                        partition.topicPartition,
                        "no replica of " + partition.topicPartition + " is online; it is stored on "
                                + Output.brokers(partition.replicaIds));
            }
        }
        if (execute.isGiven()) {
            Map<TopicPartition, Integer> leaders =
                    elect(cluster, ElectionType.UNCLEAN, changes, partition -> partition.leaderId.isPresent());
            losses.replaceAll((partition, loss) -> loss.ledBy(leaders.getOrDefault(partition, loss.candidate())));
            losses.forEach((partition, loss) ->
                    facts(Optional.of(loss)).forEach((field, value) -> changes.set(partition, field, value)));
        }
        List<String> warnings = new ArrayList<>(
                losses.values().stream().map(UncleanLoss::sentence).toList());
        Set<TopicPartition> planned = changes.planned();
        List<Integer> missed = partitions.stream()
                .filter(partition -> planned.contains(partition.topicPartition))
                .flatMap(partition -> partition.offlineReplicaIds.stream()
                        .filter(id ->
                                !losses.get(partition.topicPartition).logEnds().containsKey(id)))
                .distinct()
                .sorted()
                .toList();
        if (!missed.isEmpty()) {
            warnings.add("To keep these records, bring back " + Output.brokers(missed) + " instead.");
        }
        return changes.print(options, "Unclean election in the partitions without a leader:", warnings);
    }

    private static Map<String, Object> facts(Optional<UncleanLoss> loss) {
        return ImmutableMap.of(
                NEW_LEADER,
                loss.map(UncleanLoss::candidate),
                "lostFrom",
                loss.flatMap(UncleanLoss::lostFrom),
                "lostAtLeast",
                loss.flatMap(UncleanLoss::lostAtLeast));
    }

    /**
     * Holds the planned elections, waits until the brokers know their results, and returns the leaders of the affected
     * topics.
     */
    private Map<TopicPartition, Integer> elect(
            ClusterClient cluster,
            ElectionType type,
            PartitionChanges changes,
            Predicate<PartitionMetadata> isElected) {
        if (changes.planned().isEmpty()) {
            return Map.of();
        }
        var results = cluster.await(
                cluster.admin().electLeaders(type, changes.planned()).partitions(), "elect leaders");
        Set<TopicPartition> elected = new HashSet<>();
        changes.complete("elected", partition -> {
            // An election is not needed if the client has repeated a request whose response was lost.
            Optional<Throwable> error = results.getOrDefault(partition, Optional.empty())
                    .filter(cause -> !(cause instanceof ElectionNotNeededException));
            if (error.isPresent()) {
                throw cluster.failure("elect a leader of " + partition, error.get());
            }
            elected.add(partition);
        });
        List<String> names =
                elected.stream().map(TopicPartition::topic).distinct().toList();
        if (!cluster.awaitEverywhere(
                names,
                topic -> topic.partitionMetadata().stream()
                        .filter(partition -> elected.contains(partition.topicPartition))
                        .allMatch(isElected))) {
            options.warn("not every broker reports the new leaders after " + Units.duration(timeout.get()));
        }
        return cluster.contact().metadata(names).topicMetadata().stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .filter(partition -> partition.leaderId.isPresent())
                .collect(
                        Collectors.toMap(partition -> partition.topicPartition, partition -> partition.leaderId.get()));
    }
}
