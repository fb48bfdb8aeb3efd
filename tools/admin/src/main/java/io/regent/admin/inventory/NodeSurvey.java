package io.regent.admin.inventory;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import io.regent.admin.inventory.NodeEntry.Role;
import io.regent.admin.inventory.NodeEntry.State;
import io.regent.admin.inventory.Registry.Member;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.reading.NodeReport;
import io.regent.admin.reading.Software;
import io.regent.metadata.BrokerMarks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Combines the metadata, the registrations in ZooKeeper and each node's own report into a {@link NodeList}.
 *
 * <p>A broker that is down is listed while it has replicas that the user may describe, is in maintenance, or belongs to
 * the local cluster. Its address is then that of its first listener, as the controller has last recorded it. A
 * controller-only node that is down is listed only until its registration ends.
 */
public final class NodeSurvey {
    private final MetadataResponse metadata;
    private final Optional<Registry> registry;
    private final Map<Integer, CompletableFuture<NodeReport>> reports;
    private final Multiset<Integer> leaders = HashMultiset.create();
    private final Multiset<Integer> replicas = HashMultiset.create();

    /** @param reports of each node that is in the metadata or the registry; each has a timeout */
    NodeSurvey(
            MetadataResponse metadata,
            Optional<Registry> registry,
            Map<Integer, CompletableFuture<NodeReport>> reports) {
        this.metadata = metadata;
        this.registry = registry;
        this.reports = reports;
        metadata.data()
                .topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    leaders.add(partition.leaderId());
                    replicas.addAll(partition.replicaNodes());
                }));
    }

    /**
     * @param zooKeeper connects, on another thread. If it fails, the list says what is missing
     * @param wait how long to wait for ZooKeeper, and for each node
     */
    public static NodeList read(ClusterClient cluster, Supplier<OperatedCluster> zooKeeper, Duration wait) {
        CompletableFuture<Registry> pending = Background.start(() -> {
                    try (OperatedCluster opened = zooKeeper.get()) {
                        return Registry.read(opened);
                    }
                })
                .orTimeout(wait.toMillis(), TimeUnit.MILLISECONDS);
        MetadataResponse metadata = cluster.metadata();
        Map<Integer, CompletableFuture<NodeReport>> reports = new HashMap<>();
        metadata.brokers().forEach(node -> reports.put(node.id(), cluster.ask(node, NodeReport::read, wait)));

        Optional<String> failure = Background.failureOf(pending);
        Optional<Registry> registry = failure.isPresent() ? Optional.empty() : Optional.of(pending.join());
        registry.map(Registry::nodes).orElse(Map.of()).forEach((id, member) -> {
            if (!reports.containsKey(id)) {
                reports.put(id, ask(cluster, member, wait));
            }
        });

        List<String> notes = new ArrayList<>();
        failure.ifPresent(reason -> notes.add(
                "Controller-only nodes and maintenance may be missing, since ZooKeeper was not read: " + reason + "."));
        if (!cluster.destination().settings().isPlaintext()) {
            notes.add("Leaders, replicas and dead brokers are those of the "
                    + Units.count(metadata.data().topics().size(), "topic") + " that this user may describe.");
        }
        return new NodeList(
                new NodeSurvey(metadata, registry, reports)
                        .entries(cluster.destination().expectedBrokers()),
                controllerOf(cluster, metadata),
                notes);
    }

    private static CompletableFuture<NodeReport> ask(ClusterClient cluster, Member member, Duration wait) {
        return member.listener()
                .map(node -> cluster.ask(node, NodeReport::read, wait))
                .orElseGet(() -> CompletableFuture.failedFuture(new CommandFailure(
                        "it has no " + cluster.destination().settings().protocol() + " listener")));
    }

    private static Optional<Integer> controllerOf(ClusterClient cluster, MetadataResponse metadata) {
        try {
            return Optional.of(cluster.contact().probe().controller(metadata).brokerId())
                    .filter(id -> id >= 0);
        } catch (IOException e) {
            // In KRaft mode the metadata names an arbitrary broker, so it cannot stand in for the lost response.
            return Optional.empty();
        }
    }

    /** Waits for the reports. The expected brokers are listed even if nothing else names them. */
    List<NodeEntry> entries(Set<Integer> expected) {
        SortedSet<Integer> ids = new TreeSet<>(expected);
        ids.addAll(reports.keySet());
        ids.addAll(replicas.elementSet());
        registry.ifPresent(known -> ids.addAll(known.marks().maintenance().keySet()));
        return ids.stream().map(this::entryOf).toList();
    }

    private NodeEntry entryOf(int id) {
        Optional<Node> live = Optional.ofNullable(metadata.brokersById().get(id));
        Optional<Member> member = registry.map(known -> known.nodes().get(id));
        Optional<CompletableFuture<NodeReport>> call = Optional.ofNullable(reports.get(id));
        Optional<String> failure = call.flatMap(Background::failureOf);
        Optional<NodeReport> report = failure.isPresent() ? Optional.empty() : call.map(CompletableFuture::join);
        Optional<Software> software = report.map(NodeReport::software).or(() -> member.map(Member::software));
        return new NodeEntry(
                id,
                live.or(() -> member.flatMap(Member::listener))
                        .map(Contact::addressOf)
                        .or(() -> registry.filter(read -> member.isEmpty())
                                .flatMap(read -> read.known().address(id))),
                member.map(Member::rack).orElseGet(() -> live.map(Node::rack)),
                member.map(known -> known.isControllerOnly() ? Role.CONTROLLER_ONLY : Role.BROKER)
                        .or(() -> roleByMetadata(id, software)),
                software,
                stateOf(
                        live.isPresent()
                                || member.filter(Member::isControllerOnly).isPresent(),
                        report),
                failure,
                registry.map(known -> marksOf(id, known)),
                leaders.count(id),
                replicas.count(id));
    }

    /** The metadata shows an active controller-only node like a broker without replicas. */
    private Optional<Role> roleByMetadata(int id, Optional<Software> software) {
        boolean isBroker = id != metadata.data().controllerId()
                || replicas.contains(id)
                || software.filter(known -> known.name().equals(Software.KAFKA)).isPresent();
        return isBroker ? Optional.of(Role.BROKER) : Optional.empty();
    }

    private static State stateOf(boolean isLive, Optional<NodeReport> report) {
        if (report.isEmpty()) {
            return isLive ? State.UNREACHABLE : State.DOWN;
        }
        if (report.get().health().stalled()) {
            return State.STALLED;
        }
        return isLive ? State.UP : State.INACTIVE;
    }

    private static List<String> marksOf(int id, Registry registry) {
        BrokerMarks marks = registry.marks();
        List<String> words = new ArrayList<>();
        if (marks.isInMaintenance(id)) {
            words.add("maintenance");
        }
        if (marks.isDrained(id)) {
            words.add("drained");
        }
        if (marks.isAbandoned(id, registry.known()) && !registry.nodes().containsKey(id)) {
            words.add("abandoned");
        }
        return words;
    }
}
