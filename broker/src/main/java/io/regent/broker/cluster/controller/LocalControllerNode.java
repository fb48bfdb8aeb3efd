package io.regent.broker.cluster.controller;

import com.google.common.collect.Maps;
import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.cluster.registration.NodeRegistration;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.common.HealthFinding;
import io.regent.common.net.HostResolver;
import io.regent.controller.ControllerNode;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.healing.HealingSettings;
import io.regent.controller.detect.HeartbeatTimeouts;
import io.regent.controller.detect.SocketPeerWatch;
import io.regent.controller.detect.history.SilenceMeter;
import io.regent.controller.election.Fitness;
import io.regent.controller.link.BrokerChannels;
import io.regent.controller.link.JitWarmUp;
import io.regent.controller.link.SimulatedTakeover;
import io.regent.controller.link.transport.ConnectionSecurity;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.Protection;
import io.regent.controller.status.LoopStatus;
import io.regent.controller.status.UnreliablePeers;
import io.regent.controller.zk.healing.Healer;
import io.regent.controller.zk.shared.IncidentRecorder;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.controller.zk.shared.StoredIncidents;
import io.regent.controller.zk.store.CommitWarmup;
import io.regent.controller.zk.store.ZkStore;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Finding;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.network.SocketServerConfigs;

/**
 * This broker's own controller, and the address of the active controller.
 *
 * <p>Thread-safe; no call blocks.
 */
public final class LocalControllerNode implements LocalController, AutoCloseable {
    /** The system property that disables the JIT warm-up, for benchmarks and tests. */
    private static final String NO_WARM_UP = "regent.no.warm.up";

    private final ControllerNode node;
    private final ZkStore store;
    private final Consumer<Runnable> networkThreads;
    private final Optional<SocketPeerWatch> peers;
    private final Optional<JitWarmUp> warmUp;
    private final IncidentRecorder recorder;
    private final MetadataCache metadata;
    private final Function<ListenerName, Node> self;

    /**
     * @param networkThreads runs a task on every thread that talks to other nodes
     * @param warmUp compiles what a takeover runs; empty on a node that never becomes the controller
     * @param self returns this broker's address on a listener, even before the controller has announced the broker
     */
    private LocalControllerNode(
            ControllerNode node,
            ZkStore store,
            Consumer<Runnable> networkThreads,
            Optional<SocketPeerWatch> peers,
            Optional<JitWarmUp> warmUp,
            IncidentRecorder recorder,
            MetadataCache metadata,
            Function<ListenerName, Node> self) {
        this.node = node;
        this.store = store;
        this.networkThreads = networkThreads;
        this.peers = peers;
        this.warmUp = warmUp;
        this.recorder = recorder;
        this.metadata = metadata;
        this.self = self;
    }

    /**
     * Creates the controller over this node's ZooKeeper session. It reads the topics, but does not run for controller
     * yet.
     *
     * @param registration this node, as it will announce itself
     * @param security the security of the inter-broker listener
     * @param controlSecurity the security of {@link BrokerConfig#controllerListenerName}
     */
    public static LocalControllerNode create(
            BrokerConfig config,
            ClusterConnection cluster,
            NodeRegistration nodeRegistration,
            MetadataCache metadata,
            BrokerRegistration registration,
            ConnectionSecurity security,
            ConnectionSecurity controlSecurity) {
        ListenerName interBroker = config.interBrokerListenerName();
        Node self = node(registration, interBroker);
        ControllerSettings controllerSettings = controllerSettings(config);
        NodeSettings settings = new NodeSettings(
                self.id(),
                candidacy(config),
                !config.hasBrokerRole(),
                protections(config),
                controllerSettings,
                config.autoLeaderRebalanceEnable(),
                TimeUnit.SECONDS.toMillis(config.leaderImbalanceCheckIntervalSeconds()),
                config.unsafeFailoverEnable(),
                config.onlyObservesFailures());
        LinkSettings link =
                linkSettings(config, self.id(), config.hasBrokerRole() ? Optional.empty() : Optional.of(registration));
        ZkStore store = new ZkStore(cluster.session(), self.id(), nodeRegistration::isRegistered);
        if (settings.onlyObserves()) {
            store.silenceReporter().onlyObserve();
        }
        if (config.watchesPeers()) {
            store.silenceReporter().promiseObjections();
        }
        store.silenceReporter().joinRing(registration.rack());
        store.prepare();
        Connector connector =
                new Connector(config.controllerListenerName().value(), HostResolver.SYSTEM, controlSecurity);
        link.unregistered().ifPresent(own -> {
            store.listForOldBrokers(own);
            connector.onVersion(store::brokerVersionFound);
        });
        BrokerChannels channels = new BrokerChannels(link, connector);
        // Kafka has one thread for the control plane, so a heartbeat there would wait for the controller's requests.
        Connector toPeers = config.controlPlaneListenerName().isEmpty()
                ? connector
                : new Connector(interBroker.value(), HostResolver.SYSTEM, security);
        Optional<SocketPeerWatch> peers = peerWatch(config, self, toPeers);
        ControllerNode node = new ControllerNode(
                settings,
                store,
                channels,
                peers.<PeerWatch>map(each -> onlyMeasures(config) ? each.measuringOnly() : each)
                        .orElse(PeerWatch.NONE));
        Consumer<Runnable> networkThreads = task -> {
            channels.executeOnNetworkThreads(task);
            peers.ifPresent(each -> each.executeOnNetworkThread(task));
        };
        Optional<JitWarmUp> warmUp = config.hasControllerRole() && !Boolean.getBoolean(NO_WARM_UP)
                ? Optional.of(new JitWarmUp(
                        new SimulatedTakeover(controllerSettings, link, CommitWarmup::write),
                        () -> channels.warmUp(registration),
                        () -> !node.isActive() && node.controllerId().isPresent() && !node.hasRecentDisconnects(),
                        store::cachedPartitions))
                : Optional.empty();
        node.onReplaceabilityChanged(nodeRegistration::replaceabilityChanged);
        IncidentRecorder recorder =
                new IncidentRecorder(settings, node.history().sightings(), cluster.session());
        return new LocalControllerNode(
                node,
                store,
                networkThreads,
                peers,
                warmUp,
                recorder,
                metadata,
                listener -> node(registration.withEndpoints(nodeRegistration.advertised()), listener));
    }

    /** See {@link NodeSettings#protections}. */
    public static Map<Protection, String> protections(BrokerConfig config) {
        return Maps.toMap(config.hasBrokerRole() ? List.of() : List.of(Protection.values()), each -> {
            Object value = config.get(each.key());
            return value instanceof Class<?> plugin ? plugin.getName() : Objects.toString(value, "");
        });
    }

    public static ControllerSettings controllerSettings(BrokerConfig config) {
        return new ControllerSettings(
                config.uncleanLeaderElectionEnable(),
                config.numPartitions(),
                (short) config.defaultReplicationFactor(),
                config.deleteTopicEnable(),
                config.leaderImbalancePerBrokerPercentage(),
                BrokerIdentity.protocolLevel(config),
                config.getLong(RegentConfigs.LEADER_RECOVERY_TIMEOUT_MS_CONFIG),
                ControllerSettings.DEFAULT_HANDOVER_STEP);
    }

    /** @param unregistered see {@link LinkSettings} */
    public static LinkSettings linkSettings(
            BrokerConfig config, int nodeId, Optional<BrokerRegistration> unregistered) {
        return new LinkSettings(
                nodeId,
                config.interBrokerListenerName().value(),
                config.controllerSocketTimeoutMs(),
                config.getInt(SocketServerConfigs.SOCKET_REQUEST_MAX_BYTES_CONFIG),
                unregistered);
    }

    private static Node node(BrokerRegistration registration, ListenerName listener) {
        return registration
                .endpoint(listener.value())
                .map(own -> new Node(
                        registration.id(),
                        own.host(),
                        own.port(),
                        registration.rack().orElse(null)))
                .orElseThrow(() -> new StartupException(
                        "the inter-broker listener " + listener.value() + " is not among the advertised listeners"));
    }

    private static Candidacy candidacy(BrokerConfig config) {
        if (!config.hasControllerRole()) {
            return Candidacy.NEVER;
        }
        return config.controllerPreferred() ? Candidacy.PREFERRED : Candidacy.ORDINARY;
    }

    /** Without detectors, heartbeats are still sent to measure silences. */
    private static boolean onlyMeasures(BrokerConfig config) {
        return !config.watchesPeers();
    }

    private static Optional<SocketPeerWatch> peerWatch(BrokerConfig config, Node self, Connector connector) {
        long silenceMs = config.getLong(RegentConfigs.SILENCE_TIMEOUT_MS_CONFIG);
        return !onlyMeasures(config) || silenceMs > 0
                ? Optional.of(new SocketPeerWatch(
                        self.id(), connector, new HeartbeatTimeouts(config.heartbeatTimeoutMs(), silenceMs)))
                : Optional.empty();
    }

    /** As {@link ControllerNode#setIdleTopics}. */
    public void setIdleTopics(Supplier<Set<String>> idleTopics) {
        node.setIdleTopics(idleTopics);
    }

    /** As {@link SocketPeerWatch#setStalled}. */
    public void setStalled(boolean stalled) {
        peers.ifPresent(watch -> watch.setStalled(stalled));
    }

    /** As {@link SocketPeerWatch#roundTripMs}. */
    public OptionalLong roundTripMs(int nodeId) {
        return peers.map(watch -> watch.roundTripMs(nodeId)).orElse(OptionalLong.empty());
    }

    /** As {@link LoopStatus#image}. */
    public ClusterImage image() {
        return node.status().image();
    }

    @Override
    public Set<Integer> suspected() {
        return node.status().suspected();
    }

    /** The codes of the errors for which this node would not replace a working controller. */
    public List<String> fitnessErrors() {
        return node.status().findings().stream()
                .filter(finding -> finding.level() == Finding.Level.ERROR)
                .map(Finding::code)
                .distinct()
                .toList();
    }

    /** The number of brokers in the metadata. That also lists an active controller-only node, which does not count. */
    public int liveBrokers() {
        return (int) node.status().registered().orElse(List.of()).stream()
                .filter(broker -> metadata.current().isAlive(broker.id()))
                .count();
    }

    /** The protections that all brokers have, and this controller-only node lacks. */
    public List<Protection> missingProtections() {
        return node.status().findings().stream()
                .filter(finding -> finding.code().equals(Fitness.SETTING_DIFFERS))
                .flatMap(finding -> finding.key().flatMap(Protection::ofKey).stream())
                .toList();
    }

    /** The finding for which this node lets others be the controller. */
    public Optional<Finding> disqualification(int nodeId) {
        LoopStatus seen = node.status();
        return seen.registered().flatMap(brokers -> Fitness.disqualification(nodeId, seen.findings(), brokers.size()));
    }

    /** As {@link ZkStore#incompatibleNodes}. */
    public List<HealthFinding> incompatibleNodes() {
        return store.incompatibleNodes();
    }

    /** As {@link ZkStore#unreadableZnodes}. */
    public List<HealthFinding> unreadableZnodes() {
        return store.unreadableZnodes();
    }

    /** Makes this node a candidate in controller elections. */
    public void start() {
        recorder.start();
        node.start();
        warmUp.ifPresent(JitWarmUp::start);
    }

    /** Runs the task on every thread that talks to other nodes. */
    public void executeOnNetworkThreads(Runnable task) {
        networkThreads.accept(task);
    }

    /** Stores the last steps of an incident, and waits briefly for ZooKeeper. Further calls do not wait. */
    public void stopRecording() {
        recorder.close();
    }

    /** Resigns if this node is the active controller. */
    @Override
    public void close() {
        warmUp.ifPresent(JitWarmUp::close);
        stopRecording();
        node.close();
    }

    /** Completes with the reason why this node must stop, when a KRaft controller has taken over the cluster. */
    public CompletableFuture<String> replacedByKRaft() {
        return node.replacedByKRaft().thenApply(ClusterConnection::ledByKRaft);
    }

    /** The nodes that are cut off from this one, or have hung repeatedly. */
    public UnreliablePeers unreliablePeers() {
        return node.status().unreliablePeers();
    }

    /** As {@link ControllerNode#onPeersChanged}. */
    public void onPeersChanged(Runnable listener) {
        node.onPeersChanged(listener);
    }

    /** The controller epoch last seen in {@code /controller_epoch}. */
    public int knownEpoch() {
        return node.knownControllerEpoch();
    }

    /**
     * Creates the healer, which replaces the replicas of dead brokers while this node is the active controller. The
     * caller starts and closes it.
     */
    public Healer healer(HealingSettings settings, ClusterConnection cluster) {
        return new Healer(settings, node::status, node::disks, new OperationZnodes(cluster.session()));
    }

    /** Empty if this node does not watch its peers. */
    public Optional<SilenceMeter> silenceMeter() {
        return peers.map(SocketPeerWatch::meter);
    }

    public BrokerInsight.ControllerInsight insight(ClusterConnection cluster) {
        return new KnownController(node, cluster.znodes(), new StoredIncidents(cluster.session()));
    }

    @Override
    public boolean isActive() {
        return node.isActive();
    }

    @Override
    public OptionalInt controllerId() {
        // While this node's session is cut off, a new controller is known only by its requests.
        LoopStatus seen = node.status();
        OptionalInt announced = metadata.controllerAfter(seen.knownEpoch());
        return announced.isPresent() ? announced : seen.controllerId();
    }

    @Override
    public boolean mayHaveJustDied(int brokerId) {
        return node.mayHaveJustDied(brokerId);
    }

    @Override
    public CompletableFuture<ControllerResponse> request(Event.Request request) {
        return node.submit(request).exceptionallyCompose(failure -> {
            Throwable cause = Errors.maybeUnwrapException(failure);
            return CompletableFuture.failedFuture(
                    cause instanceof io.regent.controller.loop.NotControllerException
                            ? new NotControllerException(cause.getMessage())
                            : cause);
        });
    }

    /** The address of the active controller on this listener; empty if there is none or it is not known here. */
    public Optional<Node> activeController(ListenerName listener) {
        MetadataSnapshot now = metadata.current();
        OptionalInt holder = controllerId();
        OptionalInt id = holder.isPresent() ? holder : now.controllerId();
        if (id.isEmpty()) {
            return Optional.empty();
        }
        Node own = self.apply(listener);
        return id.getAsInt() == own.id() ? Optional.of(own) : now.node(id.getAsInt(), listener);
    }

    public static HealingSettings healingSettings(BrokerConfig config) {
        return new HealingSettings(
                config.getBoolean(RegentConfigs.HEALING_ENABLE_CONFIG),
                config.getLong(RegentConfigs.HEALING_DELAY_MS_CONFIG),
                config.getInt(RegentConfigs.HEALING_MAX_DEAD_BROKERS_CONFIG),
                config.getLong(RegentConfigs.HEALING_BYTES_PER_SECOND_CONFIG));
    }
}
