package io.regent.cli.replicas;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import io.regent.admin.health.MissingReplicas;
import io.regent.admin.health.UncleanLoss;
import io.regent.admin.operations.Polling;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.topics.Selection;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import io.regent.cli.client.PartitionChanges;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.client.SelectionConverter;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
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
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.EligibleLeadersNotAvailableException;
import org.apache.kafka.common.requests.ApiVersionsResponse;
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
        description = {"Elect the preferred leaders, or a replica that is out of sync.", "Works with any Kafka cluster."
        })
@CommandHelp(
        effect = Effect.PREVIEWS,
        examples = {
            "regent replicas elect --execute",
            "regent replicas elect orders:3 --unclean",
            "regent replicas elect --lost-storage"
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

    @Option(
            names = "--lost-storage",
            description =
                    "Elect a leader only in the partitions that wait for all replicas because a broker has lost its"
                            + " storage. The records that only the awaited brokers have are lost.")
    private boolean lostStorage;

    @Mixin
    private ExecuteOption execute;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public Integer call() {
        if (unclean && lostStorage) {
            throw new CommandFailure("give either --unclean or --lost-storage, which selects fewer partitions");
        }
        if (unclean && topics.isEmpty()) {
            throw new CommandFailure("an unclean election loses records, so name its partitions, such as orders:0,2");
        }
        try (ClusterClient cluster = options.connect(timeout.get())) {
            var partitions = topics.isEmpty() ? Selection.all(cluster.topics()) : Selection.resolve(topics, cluster);
            if (partitions.isEmpty()) {
                options.warn("the cluster has no topic that this user may describe");
            }
            if (lostStorage) {
                return electAfterLostStorage(cluster, partitions);
            }
            return unclean ? electUnclean(cluster, partitions) : electPreferred(cluster, partitions);
        }
    }

    private int electPreferred(ClusterClient cluster, Map<TopicPartition, PartitionMetadata> partitions) {
        var displaced = Maps.filterValues(partitions, partition -> !hasPreferredLeader(partition));
        PartitionChanges changes = new PartitionChanges();
        displaced.forEach((name, partition) -> {
            Integer preferred = partition.replicas().getFirst();
            changes.add(name, true, ImmutableMap.of("oldLeader", partition.leaderId(), NEW_LEADER, preferred));
            boolean isOffline = partition.offlineReplicas().contains(preferred);
            if (isOffline || !partition.isr().contains(preferred)) {
                changes.fail(
                        name,
                        "the preferred replica of " + name + ", on broker " + preferred + ", is "
                                + (isOffline ? "offline" : "not in sync"));
            }
        });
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
        return partition.leaderId().equals(partition.replicas().stream().findFirst());
    }

    private int electAfterLostStorage(ClusterClient cluster, Map<TopicPartition, PartitionMetadata> partitions) {
        var waiting = Maps.filterKeys(partitions, waitingPartitions(cluster)::contains);
        if (waiting.isEmpty()) {
            String subject = topics.isEmpty() ? "No partition that this user may describe" : "None of these partitions";
            return new PartitionChanges().print(options, subject + " waits because of lost storage.", List.of());
        }
        return electUnclean(cluster, waiting);
    }

    /** Asks the active controller. Kafka's controller reports no partition, and lets none wait. */
    private static Set<TopicPartition> waitingPartitions(ClusterClient cluster) {
        Node controller = cluster.metadata(List.of()).controller();
        if (controller == null) {
            throw new CommandFailure("there is no active controller; run regent health");
        }
        var response = (ApiVersionsResponse) cluster.send(Contact.addressOf(controller), HealthReport.request());
        HealthReport report = HealthReport.in(response.data());
        if (report.stalled()) {
            throw new CommandFailure("the disk of controller " + controller.id() + " has stalled; run regent health");
        }
        return report.waiting();
    }

    private int electUnclean(ClusterClient cluster, Map<TopicPartition, PartitionMetadata> partitions) {
        MissingReplicas missing = MissingReplicas.read(cluster, partitions);
        Map<TopicPartition, UncleanLoss> losses =
                new LinkedHashMap<>(UncleanLoss.read(cluster, partitions, missing, options::warn));
        if (lostStorage) {
            losses.replaceAll(
                    (name, loss) -> loss.ledByLongest(partitions.get(name).isr()));
        }
        PartitionChanges changes = new PartitionChanges();
        partitions.forEach((name, partition) -> {
            Optional<UncleanLoss> loss = Optional.ofNullable(losses.get(name));
            changes.add(
                    name,
                    loss.isPresent(),
                    Document.of("oldLeader", partition.leaderId()).with(facts(loss)));
            if (partition.leaderId().isEmpty() && loss.isEmpty()) {
                changes.fail(
                        name,
                        "no replica of " + name + " is online; it is stored on "
                                + Output.brokers(partition.replicas()));
            }
        });
        if (execute.isGiven()) {
            // The report names the final loss, but there is none if the command fails or is interrupted.
            sentences(losses).forEach(options::warn);
            startEmpty(cluster, missing);
            Map<TopicPartition, Integer> leaders =
                    elect(cluster, ElectionType.UNCLEAN, changes, PartitionMetadata::hasLeader);
            losses.replaceAll((partition, loss) -> loss.ledBy(leaders.getOrDefault(partition, loss.candidate())));
            losses.forEach((partition, loss) ->
                    facts(Optional.of(loss)).forEach((field, value) -> changes.set(partition, field, value)));
        }
        List<String> warnings = new ArrayList<>(sentences(losses));
        List<Integer> missed = changes.planned().stream()
                .flatMap(name -> partitions.get(name).offlineReplicas().stream()
                        .filter(id -> !losses.get(name).logEnds().containsKey(id)))
                .distinct()
                .sorted()
                .toList();
        if (!missed.isEmpty()) {
            warnings.add("To keep these records, bring back " + Output.brokers(missed) + " instead.");
        }
        if (!execute.isGiven() && !missing.brokers().isEmpty()) {
            var brokers = missing.brokers().values().stream()
                    .map(Node::id)
                    .distinct()
                    .sorted()
                    .toList();
            warnings.add("Logs are missing on " + Output.brokers(brokers)
                    + ". To keep their records, restart with the disk that has them instead.");
        }
        String subject = lostStorage ? "that wait because of lost storage:" : "without a leader:";
        return changes.print(options, "Unclean election in the partitions " + subject, warnings);
    }

    /** Gives up missing logs, and repeats their election until the controller knows that the replicas are online. */
    private void startEmpty(ClusterClient cluster, MissingReplicas missing) {
        if (missing.brokers().isEmpty()) {
            return;
        }
        missing.giveUp(cluster);
        Set<TopicPartition> names = missing.brokers().keySet();
        var _ = new Polling(options.output(), timeout.get())
                .until(
                        () -> cluster.await(
                                cluster.admin()
                                        .electLeaders(ElectionType.UNCLEAN, names)
                                        .partitions(),
                                "elect leaders"),
                        results -> results.values().stream()
                                .flatMap(Optional::stream)
                                .noneMatch(EligibleLeadersNotAvailableException.class::isInstance));
    }

    /** Describes the losses. Thousands of partitions may wait, so those without a known loss share one sentence. */
    private List<String> sentences(Map<TopicPartition, UncleanLoss> losses) {
        List<String> sentences = losses.values().stream()
                .filter(loss -> !lostStorage
                        || loss.lostFrom().isEmpty()
                        || loss.lostAtLeast().isPresent())
                .map(UncleanLoss::sentence)
                .collect(Collectors.toCollection(ArrayList::new));
        if (sentences.size() < losses.size()) {
            sentences.add("Each partition loses the records beyond the end of its new leader's log, even acknowledged"
                    + " ones. Only the awaited brokers know whether there are any.");
        }
        return sentences;
    }

    private static Document facts(Optional<UncleanLoss> loss) {
        return Document.of(NEW_LEADER, loss.map(UncleanLoss::candidate))
                .with("lostFrom", loss.flatMap(UncleanLoss::lostFrom))
                .with("lostAtLeast", loss.flatMap(UncleanLoss::lostAtLeast));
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
        boolean isConfirmed = cluster.awaitEverywhere(
                names,
                now -> elected.stream()
                        .flatMap(name -> now.partition(name).stream())
                        .allMatch(isElected));
        if (!isConfirmed) {
            options.warn("not every broker reports the new leaders after " + Units.duration(timeout.get()));
        }
        var states =
                Selection.all(ClusterClient.snapshot(cluster.metadata(names)).topics());
        if (!isConfirmed) {
            Maps.filterValues(Maps.filterKeys(states, elected::contains), state -> !isElected.test(state))
                    .keySet()
                    .forEach(name ->
                            changes.fail(name, "the election in " + name + " was accepted, but has not taken effect"));
        }
        return Maps.transformValues(Maps.filterValues(states, PartitionMetadata::hasLeader), PartitionMetadata::leader);
    }
}
