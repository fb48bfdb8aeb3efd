package io.regent.view;

import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.feed.TopicSettingsSnapshot;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.BrokerInsight.ControllerInsight;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.txn.OpenTransaction;
import io.regent.controller.status.NoticedDeath;
import io.regent.controller.status.PastTerm;
import io.regent.metadata.Finding;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentEntry;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.EnsembleServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataEndpoint;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.UpdateMetadataRequest;

/** A cluster as broker 1 sees it, whose controller is the test. One thread. */
public final class FakeCluster implements ControllerInsight {
    public static final ListenerName LISTENER = new ListenerName("PLAINTEXT");

    public final MetadataCache metadata = new MetadataCache();
    public final FakeBrokers brokers = new FakeBrokers(metadata);
    public final Metrics sensors = new Metrics();
    public volatile boolean serving = true;
    public volatile HealthReport health = HealthReport.NONE;
    public volatile List<Reassignment> reassignments = List.of();
    public volatile List<OpenTransaction> transactions = List.of();
    public volatile List<Finding> findings = List.of();
    private volatile Set<Integer> suspected = Set.of();
    private final List<Runnable> peerListeners = new CopyOnWriteArrayList<>();
    public volatile Set<Integer> withUncappedMinIsr = Set.of();
    public volatile Map<Integer, Integer> defaultMinIsr = Map.of();
    public volatile List<ForeignRate> lowerRates = List.of();
    public volatile List<PastTerm> terms = List.of();
    public volatile Optional<OperationsState> operations = Optional.empty();
    public volatile OptionalLong zooKeeperUnreachableSinceMs = OptionalLong.empty();
    public volatile List<EnsembleServer> zooKeeperServers = List.of();
    public volatile OptionalInt holder = OptionalInt.of(1);
    public volatile Optional<List<Integer>> registered = Optional.empty();
    public volatile TopicSettingsSnapshot settings = new TopicSettingsSnapshot(Map.of(), 1);

    /** While it is set, requests for reassignments and transactions get no response. */
    public volatile boolean hangs;

    public final Map<String, Uuid> topicIds = new HashMap<>();
    private volatile int controller = 1;
    private final AtomicInteger epoch = new AtomicInteger(1);
    private volatile long electedMs = System.currentTimeMillis();
    private volatile List<NoticedDeath> deaths = List.of();
    private volatile IncidentLog incidents = IncidentLog.EMPTY;

    public BrokerInsight insight() {
        return new BrokerInsight(
                1,
                "a-cluster",
                Set.of("broker-1.example"),
                () -> serving,
                () -> health.stalled(),
                Optional::empty,
                () -> health,
                LISTENER,
                metadata,
                this,
                sensors,
                () -> respond(reassignments),
                () -> respond(transactions),
                () -> CompletableFuture.completedFuture(operations),
                () -> operations,
                () -> respond(lowerRates),
                () -> zooKeeperUnreachableSinceMs,
                () -> zooKeeperServers,
                () -> settings,
                brokers);
    }

    private <T> CompletableFuture<T> respond(T value) {
        return hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(value);
    }

    /** This broker has read the topic's configuration. */
    public void configure(String topic, Map<String, String> overrides) {
        Map<String, Map<String, String>> all = new HashMap<>(settings.overrides());
        all.put(topic, overrides);
        settings = new TopicSettingsSnapshot(all, settings.defaultMinIsr());
    }

    /** This node becomes the controller; the next announcement is its first. */
    public void elect(int node) {
        elect(node, System.currentTimeMillis());
    }

    public void elect(int node, long atMs) {
        controller = node;
        holder = OptionalInt.of(node);
        electedMs = atMs;
        epoch.incrementAndGet();
    }

    public void die(int node) {
        List<NoticedDeath> longer = new ArrayList<>(deaths);
        longer.add(new NoticedDeath(node, System.currentTimeMillis(), "its connection closed"));
        deaths = List.copyOf(longer);
        record(new Step(System.currentTimeMillis(), Stage.VERDICT, node, 1, 0, "its connection closed"));
    }

    public void record(IncidentEntry... entries) {
        incidents = incidents.with(List.of(entries));
    }

    @Override
    public CompletableFuture<IncidentLog> incidents() {
        return respond(incidents);
    }

    /** Announces these live brokers and partition states. */
    public void announce(List<Integer> live, List<UpdateMetadataPartitionState> states) {
        states.forEach(state -> topicIds.computeIfAbsent(state.topicName(), name -> Uuid.randomUuid()));
        List<UpdateMetadataBroker> brokers = live.stream()
                .map(id -> new UpdateMetadataBroker()
                        .setId(id)
                        .setEndpoints(List.of(new UpdateMetadataEndpoint()
                                .setListener(LISTENER.value())
                                .setHost("broker-" + id + ".example")
                                .setPort(9092))))
                .toList();
        metadata.update(
                new UpdateMetadataRequest.Builder((short) 8, controller, epoch.get(), 100, states, brokers, topicIds)
                        .build());
    }

    public static UpdateMetadataPartitionState state(
            String topic, int partition, int leader, List<Integer> isr, List<Integer> replicas) {
        return new UpdateMetadataPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(partition)
                .setLeader(leader)
                .setLeaderEpoch(4)
                .setZkVersion(9)
                .setIsr(isr)
                .setReplicas(replicas)
                .setOfflineReplicas(List.of());
    }

    @Override
    public int epoch() {
        return epoch.get();
    }

    @Override
    public CompletableFuture<Optional<ControllerZnode.Content>> active() {
        return CompletableFuture.completedFuture(Optional.of(new ControllerZnode.Content(controller, electedMs, -1)));
    }

    @Override
    public OptionalInt holder() {
        return holder;
    }

    @Override
    public Optional<List<Integer>> registered() {
        return registered;
    }

    @Override
    public List<PastTerm> terms() {
        return terms;
    }

    @Override
    public List<NoticedDeath> deaths() {
        return deaths;
    }

    @Override
    public Set<Integer> suspected() {
        return suspected;
    }

    @Override
    public void onPeersChanged(Runnable listener) {
        peerListeners.add(listener);
    }

    public void suspect(Set<Integer> brokerIds) {
        suspected = brokerIds;
        peerListeners.forEach(Runnable::run);
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }

    @Override
    public Set<Integer> withUncappedMinIsr() {
        return withUncappedMinIsr;
    }

    @Override
    public Map<Integer, Integer> defaultMinIsr() {
        return defaultMinIsr;
    }
}
