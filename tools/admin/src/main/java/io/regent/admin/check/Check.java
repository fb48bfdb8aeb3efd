package io.regent.admin.check;

import com.google.common.collect.Maps;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Reads;
import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.cluster.controller.LocalControllerNode;
import io.regent.broker.cluster.join.JoinRules;
import io.regent.broker.cluster.join.StoredFactsReader;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.cluster.registration.SharedAddresses;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.PropertiesFile;
import io.regent.broker.config.StoredOverrides;
import io.regent.broker.plugin.SecurityProviders;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.Term;
import io.regent.controller.election.Fitness;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.NettyTransport;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.controller.zk.store.ClusterReader;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.ReadOnlySession;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.Znode;
import io.regent.zk.cluster.ClusterSearch;
import io.regent.zk.cluster.ClusterZnodes;
import io.regent.zk.cluster.Lockout;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ListenerName;

/**
 * Reads what a starting node would read, in the same order, and collects the findings. A step that fails is a finding,
 * and so are the checks that it prevents. ZooKeeper is reached over a {@link ReadOnlySession}. Used once, by one
 * thread.
 */
public final class Check {
    private static final String OF_IMAGE =
            "ids in assignments, the znodes of topics, what the cluster uses and this node lacks, reassignments, throttles and the takeover";
    private static final String OF_BROKERS = "the brokers' reach, listeners, versions, rights and settings";
    private static final String OF_CLUSTER =
            "ids, racks, a migration to KRaft, failure detection, plug-ins, log directories, " + OF_BROKERS + ", "
                    + OF_IMAGE;
    private static final String OF_ZOOKEEPER = "ZooKeeper's ACLs, " + OF_CLUSTER;
    private static final int GENERATED_ID = -1;

    private final BrokerConfig config;
    private final int nodeId;
    private final ZkSettings zooKeeper;
    private final Consumer<String> progress;
    private final List<Finding> findings = new ArrayList<>();
    private final Reads reads = new Reads();

    /**
     * The node's configuration, including the dynamic values once they are read from ZooKeeper. Those may replace
     * listeners and stores.
     */
    private BrokerConfig current;

    private Optional<StoredOverrides> overrides = Optional.empty();

    private Check(BrokerConfig config, Consumer<String> progress) {
        SecurityProviders.install(config);
        this.config = config;
        this.current = config;
        this.nodeId = BrokerIdentity.known(config).orElse(GENERATED_ID);
        this.zooKeeper = ClusterConnection.settings(config);
        this.progress = progress;
    }

    /**
     * Runs all checks, blocking until they are done.
     *
     * @param progress receives a line for each step, and a line per second during a long step
     */
    public static CheckReport run(Path file, Map<String, String> overrides, Consumer<String> progress) {
        List<Finding> findings = new ArrayList<>();
        Check check;
        try {
            PropertiesFile read = PropertiesFile.read(file, overrides);
            findings.addAll(NodeChecks.warnings(read.warnings()));
            check = new Check(configOf(read.values(), findings), progress);
        } catch (KafkaException | StartupException | IllegalArgumentException e) {
            findings.addAll(NodeChecks.invalid(e));
            findings.add(Findings.notChecked(
                    "this node's listeners, certificates and plug-ins, ZooKeeper and the cluster",
                    "the configuration is invalid"));
            return new CheckReport(findings);
        }
        check.findings.addAll(findings);
        return check.run();
    }

    /**
     * A broker refuses Kafka's key for tiered storage. The check reports that and continues without the key, because
     * only the cluster's topics show whether this broker can be replaced.
     */
    private static BrokerConfig configOf(Map<String, String> values, List<Finding> findings) {
        try {
            return BrokerConfig.fromMap(values);
        } catch (KafkaException e) {
            if (!values.containsKey(TieredTopics.BROKER_KEY)) {
                throw e;
            }
            findings.addAll(NodeChecks.invalid(e));
            return BrokerConfig.fromMap(Maps.filterKeys(values, key -> !key.equals(TieredTopics.BROKER_KEY)));
        }
    }

    private CheckReport run() {
        Optional<Observation> seen = observe();
        findings.addAll(NodeChecks.warnings(config));
        findings.addAll(NodeChecks.logDirs(config));
        findings.addAll(NodeChecks.certificates(current, Instant.now()));
        findings.addAll(NodeChecks.zooKeeperCertificates(zooKeeper.security(), Instant.now()));
        findings.addAll(
                NodeChecks.ports(current, seen.filter(MemberChecks::isRunning).isPresent()));
        findings.addAll(NodeChecks.advertisedHosts(
                current, seen.map(cluster -> cluster.brokers().values()).orElse(List.of())));
        overrides.ifPresent(stored -> findings.replaceAll(finding -> NodeChecks.withOrigin(finding, stored)));
        seen.ifPresent(this::judge);
        return new CheckReport(findings);
    }

    /** The checks that need nothing but what was read. */
    private void judge(Observation seen) {
        findings.addAll(MemberChecks.of(seen));
        findings.addAll(SettingChecks.of(seen));
        findings.addAll(SettingChecks.forgottenByKafka(seen.surveys().values()));
        seen.image().ifPresent(image -> findings.addAll(StoredSettingChecks.ofTopics(image, config.hasBrokerRole())));
        findings.addAll(RecordFormatChecks.of(seen));
        findings.addAll(DetectionChecks.of(seen));
        findings.addAll(PluginChecks.of(seen));
        findings.addAll(LogDirChecks.of(seen));
        findings.addAll(MappingChecks.of(seen.config()));
    }

    private Optional<Observation> observe() {
        progress.accept("Connecting to ZooKeeper at " + zooKeeper.connect());
        try (ReadOnlySession session = ReadOnlySession.open(zooKeeper, reads)) {
            List<ServerReport> servers = ServerReport.readAll(zooKeeper);
            servers.forEach(server -> findings.add(ZooKeeperVersions.of(server)));
            boolean isSetAclGiven = config.given().containsKey(ZkSecurity.SET_ACL);
            findings.addAll(ZooKeeperRights.read(session, isSetAclGiven).findings());
            Lockout.ofNode(zooKeeper).map(ZooKeeperRights::refusedStart).ifPresent(findings::add);
            Optional<Observation> seen = clusterId(session).map(id -> observe(session, id));
            findings.addAll(HostLossChecks.of(
                    servers, seen.map(DetectionChecks::ofLostHosts).orElse(List.of())));
            return seen;
        } catch (ZkUnreachableException e) {
            findings.add(Findings.ofKey(
                    "zookeeper-unreachable",
                    Level.ERROR,
                    "zookeeper.connect",
                    Findings.sentence(e.getMessage()),
                    "Check that ZooKeeper runs at this address, and this node's settings for TLS and the login."));
            findings.add(
                    Findings.notChecked("ZooKeeper's version, " + OF_ZOOKEEPER, "there is no session with ZooKeeper"));
        } catch (StartupException e) {
            readFailed(e, OF_CLUSTER);
        }
        return Optional.empty();
    }

    private Optional<String> clusterId(ReadOnlySession session) {
        Optional<Znode> znode =
                StartupCalls.await(RetriedCall.call(session, handle -> handle.read(ClusterIdZnode.PATH)));
        if (znode.isEmpty()) {
            findings.add(
                    Findings.ofKey(
                            "no-cluster",
                            Level.ERROR,
                            "zookeeper.connect",
                            whereClustersAre(),
                            "Give the brokers' zookeeper.connect, with its path. With this one, a broker would begin a new cluster."));
            findings.add(Findings.notChecked(OF_CLUSTER, "there is no cluster"));
            return Optional.empty();
        }
        try {
            return Optional.of(ClusterIdZnode.decode(znode.get().data()));
        } catch (BadZnodeException e) {
            throw StartupException.of(e);
        }
    }

    private String whereClustersAre() {
        try {
            ClusterSearch.require(zooKeeper);
            return "The cluster was created while it was checked.";
        } catch (IllegalStateException | ZkUnreachableException e) {
            return Findings.sentence(e.getMessage());
        }
    }

    private Observation observe(ReadOnlySession session, String clusterId) {
        ClusterReader reader = new ClusterReader(session, nodeId);
        ClusterReader.Members members = StartupCalls.await(reader.members());
        members.controller()
                .filter(ControllerZnode.Content::isKRaft)
                .ifPresent(kraft -> findings.add(Findings.ofNodes(
                        Fitness.KRAFT_MIGRATION,
                        Level.ERROR,
                        List.of(kraft.brokerId()),
                        Findings.sentence(ClusterConnection.ledByKRaft(kraft.brokerId())),
                        "Do not start this node in this cluster.")));
        applyDynamicConfig(new ClusterZnodes(session));
        findings.addAll(SharedAddresses.among(members.brokers(), members.controllers(), current)
                .conflicts(nodeId, SharedAddresses.exclusiveTo(current)));
        Map<Integer, BrokerSurvey> surveys = survey(members.brokers());
        Optional<StoreEvent.Loaded> loaded = load(reader, members.nextTerm());
        findings.addAll(DataChecks.unreadable(reader.unreadable()));
        findings.addAll(DataChecks.oversized(reads.oversized()));
        loaded.ifPresent(cluster -> findings.addAll(DataChecks.underWay(
                cluster.image(), StartupCalls.await(new OperationZnodes(session).throttlesOfOpenPlan()))));
        loaded.ifPresent(cluster -> applyJoinRules(session, cluster.image()));
        if (config.hasControllerRole()) {
            loaded.ifPresent(cluster -> checkRights(cluster.image(), surveys.values()));
            loaded.ifPresent(cluster -> previewTakeover(cluster, surveys.values(), new OperationZnodes(session)));
        }
        return new Observation(
                config,
                nodeId,
                clusterId,
                members.controller().map(ControllerZnode.Content::brokerId),
                byId(members.brokers()),
                byId(members.controllers()),
                new TreeSet<>(members.preferred()),
                surveys,
                loaded.map(StoreEvent.Loaded::image));
    }

    private void applyJoinRules(ReadOnlySession session, ClusterImage image) {
        Map<String, Map<String, String>> topics = new TreeMap<>();
        image.topics().forEach(topic -> topics.put(topic.name(), topic.config()));
        findings.addAll(JoinRules.of(new StoredFactsReader(session).read(config, nodeId, topics)));
    }

    private static SortedMap<Integer, BrokerRegistration> byId(List<BrokerRegistration> nodes) {
        SortedMap<Integer, BrokerRegistration> byId = new TreeMap<>();
        nodes.forEach(node -> byId.put(node.id(), node));
        return byId;
    }

    private void applyDynamicConfig(ClusterZnodes znodes) {
        DynamicConfig dynamic = new DynamicConfig(config, new DynamicKeys(BrokerConfig.definitions()), config::with);
        try {
            dynamic.update(
                    StartupCalls.await(znodes.config(EntityType.BROKERS, ConfigZnode.DEFAULT_ENTITY)),
                    StartupCalls.await(znodes.config(EntityType.BROKERS, Integer.toString(nodeId))));
            current = (BrokerConfig) dynamic.layers().effective();
            findings.addAll(StoredSettingChecks.ofNode(dynamic, config.hasBrokerRole()));
            overrides = Optional.of(new StoredOverrides(nodeId, dynamic.layers()));
        } catch (StartupException e) {
            // The exception's message is omitted because it may quote a password. The load of the cluster reads the
            // same znodes, and names the fault.
            findings.add(Findings.notChecked(
                    "listeners and stores that are configured dynamically",
                    EntityType.BROKERS.parent() + " cannot be read"));
        }
    }

    /**
     * Surveys the brokers on each listener that the node uses. Returns the surveys from the listener that the
     * controller uses.
     */
    private Map<Integer, BrokerSurvey> survey(List<BrokerRegistration> brokers) {
        if (brokers.isEmpty()) {
            findings.add(Findings.notChecked(OF_BROKERS, "no broker is registered"));
            return Map.of();
        }
        if (!current.interBrokerListenerName().equals(current.controllerListenerName())) {
            survey(brokers, current.interBrokerListenerName());
        }
        return survey(brokers, current.controllerListenerName());
    }

    private Map<Integer, BrokerSurvey> survey(List<BrokerRegistration> brokers, ListenerName listener) {
        progress.accept("Asking " + Units.count(brokers.size(), "broker") + " on listener " + listener.value());
        Map<Integer, BrokerSurvey> surveys = new TreeMap<>();
        askBrokers(listener, (connector, transport) -> {
            brokers.stream().map(transport::survey).toList().stream()
                    .map(CompletableFuture::join)
                    .forEach(survey -> surveys.put(survey.id(), survey));
            Fitness.Node node = new Fitness.Node(
                    nodeId,
                    config.hasBrokerRole(),
                    config.hasControllerRole(),
                    BrokerIdentity.endpoints(current.advertisedListeners(), name -> 0),
                    connector.principal());
            findings.addAll(Fitness.of(node, surveys.values()));
        });
        List<Integer> failed = surveys.values().stream()
                .filter(survey -> survey.failure().isPresent())
                .map(BrokerSurvey::id)
                .toList();
        if (!failed.isEmpty()) {
            findings.add(Findings.notChecked(
                    "the versions, rights and settings of brokers " + failed, "they could not be asked"));
        }
        return surveys;
    }

    private void checkRights(ClusterImage image, Collection<BrokerSurvey> surveys) {
        List<BrokerRegistration> brokers = surveys.stream()
                .filter(BrokerSurvey::responded)
                .map(BrokerSurvey::broker)
                .toList();
        if (!brokers.isEmpty()) {
            progress.accept("Checking this node's rights on the topics");
            askBrokers(
                    current.controllerListenerName(),
                    (connector, transport) -> findings.addAll(RightsChecks.of(brokers, image, connector, transport)));
        }
    }

    /**
     * Runs the questions with this node's stores and login for the listener. If those cannot be used, that is a
     * finding.
     */
    private void askBrokers(ListenerName listener, BiConsumer<Connector, NettyTransport> questions) {
        LinkSettings link = LocalControllerNode.linkSettings(config, nodeId, Optional.empty());
        try (OutgoingSecurity security = OutgoingSecurity.of(current, listener)) {
            Connector connector = new Connector(listener.value(), HostResolver.SYSTEM, security);
            try (NettyTransport transport = new NettyTransport(link, connector)) {
                questions.accept(connector, transport);
            }
        } catch (KafkaException | IllegalArgumentException e) {
            findings.addAll(NodeChecks.invalid(e));
            findings.add(Findings.notChecked(OF_BROKERS, "this node's stores or login cannot be used"));
        }
    }

    private Optional<StoreEvent.Loaded> load(ClusterReader reader, Term term) {
        progress.accept("Loading the cluster");
        try {
            StoreEvent.Loaded loaded = reads.await(reader.load(term), zooKeeper, progress);
            progress.accept("Loaded " + Units.count(loaded.image().topics().size(), "topic") + " with "
                    + Units.count(loaded.image().partitionCount(), "partition"));
            return Optional.of(loaded);
        } catch (StartupException e) {
            readFailed(e, OF_IMAGE);
            return Optional.empty();
        }
    }

    private void readFailed(StartupException failure, String prevented) {
        findings.add(Findings.of(
                "load-failed",
                Level.ERROR,
                Findings.sentence("The cluster cannot be read: " + failure.getMessage()),
                "Remove the cause; the node needs the same znodes."));
        findings.add(Findings.notChecked(prevented, "the cluster cannot be read"));
    }

    private void previewTakeover(StoreEvent.Loaded loaded, Collection<BrokerSurvey> surveys, OperationZnodes znodes) {
        OperationsPreview operations = new OperationsPreview(
                StartupCalls.await(znodes.read().thenCompose(znodes::unsettledMoves)),
                config.getBoolean(RegentConfigs.HEALING_ENABLE_CONFIG));
        OptionalInt controllerOnly = config.hasBrokerRole() ? OptionalInt.empty() : OptionalInt.of(nodeId);
        findings.addAll(TakeoverPreview.of(
                new Controller(LocalControllerNode.controllerSettings(config), loaded.term(), controllerOnly),
                loaded,
                BrokerSurvey.lowestProtocol(surveys),
                operations));
    }
}
