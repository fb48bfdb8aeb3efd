package io.regent.admin.health;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import io.regent.admin.connect.Destination;
import io.regent.admin.health.Overview.Row;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.registration.SharedAddresses;
import io.regent.broker.health.MissingBrokers;
import io.regent.broker.health.UnreplicatedTopics;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.common.HealthFinding;
import io.regent.metadata.Abandonment;
import io.regent.metadata.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The brokers and partitions of a cluster, as one broker reports them. Immutable.
 *
 * <p>A leader's reasons that usually follow from another problem, such as {@code leader-fenced}, are reported only if
 * there is no other problem.
 *
 * @param live the ids of the brokers in the metadata
 * @param down the ids of the brokers that have replicas or belong to the local cluster, and are not in the metadata
 * @param unreachable why a live broker does not respond at its advertised address, by id
 * @param reports what the live brokers know themselves
 */
public record ClusterHealth(
        Optional<Integer> controller,
        List<Integer> live,
        SortedSet<Integer> down,
        SortedMap<Integer, String> unreachable,
        List<DiskFailure> disks,
        PartitionHealth partitions,
        HealthReports reports) {
    private static final HealthFinding.Kind NO_CONTROLLER =
            new HealthFinding.Kind("no-controller", "there is no active controller");

    private static final HealthFinding.Kind DOWN = new HealthFinding.Kind("broker-down", "{}{} down{}");

    private static final HealthFinding.Kind UNREACHABLE =
            new HealthFinding.Kind("broker-unreachable", "cannot reach broker {} at its advertised address {}");

    /**
     * @param firstTimeout how long to wait for any broker of the destination
     * @param timeout how long to wait for each live broker afterwards
     * @param topics reads the metadata of the topics to check
     * @throws CommandFailure if no broker responds
     */
    public static ClusterHealth read(
            Destination destination,
            Duration firstTimeout,
            Duration timeout,
            Function<Contact, MetadataResponse> topics) {
        MetadataResponse metadata;
        try (Contact contact = Contact.first(destination, firstTimeout)) {
            metadata = topics.apply(contact);
        }
        Map<Integer, Node> live = new TreeMap<>(metadata.brokersById());
        Optional<Integer> controller =
                Optional.ofNullable(metadata.controller()).map(Node::id);
        MetadataSnapshot now = ClusterClient.snapshot(metadata);
        List<PartitionMetadata> partitions =
                now.topics().stream().flatMap(TopicMetadata::partitions).toList();
        Set<Integer> storing = partitions.stream()
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.toSet());
        SortedSet<Integer> down = new TreeSet<>(storing);
        down.addAll(destination.expectedBrokers());
        down.removeAll(live.keySet());

        // Kafka's brokers report nothing, but the metadata shows this much.
        SharedAddresses addresses = SharedAddresses.in(now);
        HealthReport evident = HealthReport.NONE
                .with(addresses.problems(), addresses.warnings())
                .with(List.of(), UnreplicatedTopics.warnings(now));
        HealthReports reports = HealthReports.request(
                        live.values().stream().map(Contact::addressOf).toList(), destination.settings(), timeout)
                .with(evident);
        var caps = Maps.toMap(live.keySet(), id -> capsMinIsr(live.get(id), destination, timeout));
        SortedMap<Integer, String> unreachable = new TreeMap<>();
        caps.forEach((id, probe) -> Background.failureOf(probe)
                .ifPresent(reason -> unreachable.put(id, Contact.addressOf(live.get(id)) + " (" + reason + ")")));
        Map<Integer, BrokerDetails> reached = Maps.toMap(
                Sets.difference(live.keySet(), unreachable.keySet()),
                id -> new BrokerDetails(live.get(id), destination.settings()));
        Set<Integer> uncapped =
                Sets.filter(reached.keySet(), id -> !caps.get(id).join());
        var directories = Maps.toMap(
                Sets.intersection(reached.keySet(), storing),
                id -> reached.get(id).directories());
        PartitionHealth judged = judge(now.without(unreachable.keySet()), uncapped, reached, controller);
        List<DiskFailure> disks = directories.keySet().stream()
                .flatMap(id -> DiskFailure.of(id, directories.get(id).join(), partitions).stream())
                .toList();
        return new ClusterHealth(controller, List.copyOf(live.keySet()), down, unreachable, disks, judged, reports);
    }

    /**
     * Asks whether a broker caps min.insync.replicas. The future fails if the broker does not respond at its advertised
     * address.
     */
    private static CompletableFuture<Boolean> capsMinIsr(Node broker, Destination destination, Duration timeout) {
        return Background.start(() -> {
                    try (Contact contact = Contact.open(Contact.addressOf(broker), destination.settings(), timeout)) {
                        return contact.probe().capsMinIsr();
                    }
                })
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Reads {@code min.insync.replicas} from the leaders, since each broker may have another default. */
    private static PartitionHealth judge(
            MetadataSnapshot now,
            Set<Integer> uncapped,
            Map<Integer, BrokerDetails> brokers,
            Optional<Integer> controller) {
        List<Row> rows = now.topics().stream()
                .sorted(TopicMetadata.LISTED)
                .flatMap(topic -> topic.partitions()
                        .map(state -> Row.of(
                                now,
                                topic.name(),
                                state,
                                OptionalInt.empty(),
                                uncapped.contains(state.leader()),
                                id -> false)))
                .toList();
        Map<Integer, Set<String>> doubtful = rows.stream()
                .filter(Row::isUncertain)
                .collect(Collectors.groupingBy(
                        row -> row.state().leader(), Collectors.mapping(Row::topic, Collectors.toSet())));
        var minIsr = Maps.toMap(doubtful.keySet(), id -> brokers.get(id).minIsr(List.copyOf(doubtful.get(id))));
        Map<TopicPartition, List<Integer>> adding = controller
                .filter(id -> rows.stream().anyMatch(row -> row.condition() == Condition.UNDER_REPLICATED))
                .map(brokers::get)
                .map(broker -> broker.addingReplicas().join())
                .orElse(Map.of());
        List<Row> judged = new ArrayList<>();
        for (Row row : rows) {
            int leader = row.state().leader();
            Integer read = row.isUncertain() ? minIsr.get(leader).join().get(row.topic()) : null;
            OptionalInt setting = read == null ? OptionalInt.empty() : OptionalInt.of(read);
            List<Integer> added = adding.getOrDefault(row.id(), List.of());
            judged.add(Row.of(now, row.topic(), row.state(), setting, uncapped.contains(leader), added::contains));
        }
        return PartitionHealth.of(judged);
    }

    public List<HealthFinding> warnings() {
        return Streams.concat(
                        disks.stream().filter(disk -> !disk.isProblem()).map(DiskFailure::finding),
                        partitions.warnings().stream(),
                        reports.warnings().stream())
                .toList();
    }

    public List<HealthFinding> problems() {
        return problems(id -> Optional.empty());
    }

    /**
     * Returns the problems.
     *
     * @param absences what else is known of a broker that is down, as a sentence without its subject
     */
    public List<HealthFinding> problems(IntFunction<Optional<String>> absences) {
        List<HealthFinding> problems = new ArrayList<>();
        if (controller.isEmpty()) {
            problems.add(NO_CONTROLLER.of());
        }
        if (!down.isEmpty()) {
            String details = down.stream()
                    .flatMap(id -> absences.apply(id).stream()
                            .map(text -> (down.size() == 1 ? "; it " : "; broker " + id + " ") + text))
                    .collect(Collectors.joining());
            problems.add(
                    DOWN.of(Output.brokers(down), down.size() == 1 ? " is" : " are", details + remedies(absences)));
        }
        unreachable.forEach((id, reason) -> problems.add(UNREACHABLE.of(id, reason)));
        disks.stream().filter(DiskFailure::isProblem).forEach(disk -> problems.add(disk.finding()));
        problems.addAll(partitions.problems());
        problems.addAll(reports.stalls());
        // A leader's own reasons are mostly consequences of the problems above.
        problems.addAll(problems.isEmpty() ? reports.ofPartitions() : reports.independentObstacles());
        problems.addAll(reports.problems());
        return problems;
    }

    /** Says how to end the wait for those brokers that are down without a known reason. */
    private String remedies(IntFunction<Optional<String>> absences) {
        Replicas missing = Replicas.of(down)
                .filter(id -> absences.apply(id).isEmpty() && !MissingBrokers.isAbandoned(id, reports.problems()));
        if (missing.isEmpty()) {
            return "";
        }
        String election = partitions.leaderless().isEmpty()
                ? ""
                : "; \"regent replicas elect --unclean\" lets an out-of-sync replica lead, and loses records";
        return election + "; " + Abandonment.advice(missing);
    }

    public String summary() {
        return Units.count(live.size(), "live broker") + ", "
                + controller.map(id -> "controller " + id).orElse("no controller") + ", "
                + Units.count(partitions.total(), "partition");
    }

    public Map<String, Object> brokers() {
        return Document.of("live", live)
                .with("down", down)
                .with("unreachable", unreachable.keySet())
                .with(
                        "failedDirectories",
                        disks.stream().map(DiskFailure::document).toList());
    }
}
