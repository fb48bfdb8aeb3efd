package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.cluster.ClusterFiles;
import io.regent.cli.cluster.ClusterState;
import io.regent.cli.cluster.LocalCluster;
import io.regent.cli.cluster.NodeName;
import io.regent.cli.cluster.Readiness;
import io.regent.cli.common.ClientSettings;
import io.regent.cli.node.ActiveController;
import io.regent.cli.node.BrokerProbe;
import io.regent.cli.node.NodeLauncher;
import io.regent.cli.node.ProcessState;
import io.regent.cli.node.RegentLauncher;
import io.regent.cli.node.Signal;
import io.regent.cli.node.ZooKeeperView;
import io.regent.controller.zk.registry.SilenceReporter;
import io.regent.lab.node.StoredLogs;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.metadata.znode.TopicZnode;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.zookeeper.KeeperException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * A cluster of brokers and a ZooKeeper, each a process of its own, which a test can kill, pause and restart.
 *
 * <p>One thread. {@link #close} stops and deletes everything.
 */
final class ItCluster implements AutoCloseable {

    /** Generous, as other tests' processes may run on the same two cores. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final int ZOOKEEPER_TIMEOUT_MS = 20_000;

    /** The logs of four nodes fit into the output of a failed class. */
    private static final int SHOWN_LOG_LINES = 200;

    /** A broker that has just started may delay a response for two seconds. */
    private static final int ANSWER_TIMEOUT_MS = 10_000;

    private final LocalCluster cluster;
    private final Set<Integer> ended = new HashSet<>();
    private ClientSettings security = ClientSettings.NONE;

    private ItCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts ZooKeeper and this many brokers with these settings, and waits until all serve. */
    static ItCluster start(int brokers, Map<String, String> settings) throws IOException {
        return startZooKeeperFor(brokers, settings, new RegentLauncher()).withBrokers();
    }

    /** Starts this many brokers over a ZooKeeper of the test's own, and waits until all serve. */
    static ItCluster startOver(String zooKeeperConnect, int brokers, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("zookeeper.connect", zooKeeperConnect);
        return prepare(brokers, all, new RegentLauncher()).withBrokers();
    }

    private ItCluster withBrokers() {
        try {
            cluster.brokers().forEach(cluster::start);
            readiness().awaitBrokers(cluster.brokers());
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Starts only ZooKeeper; the test starts the brokers. */
    static ItCluster startZooKeeperFor(int brokers, Map<String, String> settings, NodeLauncher launcher)
            throws IOException {
        ItCluster cluster = prepare(brokers, settings, launcher);
        try {
            cluster.startZooKeeper();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Writes the files of a cluster, and starts nothing. */
    static ItCluster prepare(int brokers, Map<String, String> settings, NodeLauncher launcher) throws IOException {
        NodeArguments.use();
        Path directory = Files.createTempDirectory("regent-it-");
        List<Integer> ports = TestPorts.next(brokers + 1);
        SortedMap<Integer, Integer> brokerPorts = new TreeMap<>();
        for (int id = 1; id <= brokers; id++) {
            brokerPorts.put(id, ports.get(id));
        }
        Map<String, String> overrides = new HashMap<>(Map.of("offsets.topic.num.partitions", "5"));
        // Otherwise a short session is also the limit for the first connection of a JVM that has just started.
        overrides.put("zookeeper.connection.timeout.ms", Integer.toString(ZOOKEEPER_TIMEOUT_MS));
        overrides.putAll(settings);
        ClusterState state = new ClusterState(ports.get(0), brokerPorts, Map.of());
        LocalCluster local = new LocalCluster(new ClusterFiles(directory), launcher, state);
        local.writeProperties(overrides);
        return new ItCluster(local);
    }

    LocalCluster local() {
        return cluster;
    }

    String bootstrap() {
        return cluster.bootstrap();
    }

    int portOf(int broker) {
        return cluster.portOf(NodeName.broker(broker));
    }

    /** Sets the keys for TLS and SASL with which this class and its users connect to brokers. */
    void connectWith(Map<String, String> keys) {
        security = ClientSettings.of(keys);
    }

    /** What a Java client needs to connect. */
    Map<String, String> clientSettings() {
        return Settings.merged(security.kafka(), Map.of("bootstrap.servers", bootstrap()));
    }

    ZooKeeperView zooKeeper() {
        // Secured brokers may use ZooKeeper's port for TLS. Tests read through the plain one, without a login.
        String address = security.isPlaintext()
                ? cluster.zooKeeperConnect()
                : cluster.state().zooKeeperConnect();
        return ZooKeeperView.connect(address, ZOOKEEPER_TIMEOUT_MS);
    }

    Admin admin() {
        return Admin.create(Map.<String, Object>copyOf(clientSettings()));
    }

    /** Creates a topic, and waits until all of its replicas are in sync in the metadata of every broker. */
    void create(NewTopic topic) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(topic)).all().get();
        }
        var placed = topic.replicasAssignments();
        awaitIsr(
                topic.name(),
                placed == null ? topic.replicationFactor() : placed.get(0).size());
    }

    /** A new topic with the given replicas of each partition. */
    static NewTopic placed(String topic, List<List<Integer>> replicas) {
        Map<Integer, List<Integer>> assignment = new TreeMap<>();
        replicas.forEach(list -> assignment.put(assignment.size(), list));
        return new NewTopic(topic, assignment);
    }

    /** Waits for a configuration, which brokers apply a moment after a change has been answered. */
    void awaitConfig(ConfigResource.Type type, String name, Predicate<Config> expected) {
        ConfigResource resource = new ConfigResource(type, name);
        try (Admin admin = admin()) {
            await("the configuration of " + resource)
                    .until(
                            () -> admin.describeConfigs(List.of(resource))
                                    .all()
                                    .get()
                                    .get(resource),
                            expected);
        }
    }

    /** Starts to reassign the partitions of a topic. */
    void reassign(String topic, List<List<Integer>> replicas) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        for (List<Integer> each : replicas) {
            targets.put(new TopicPartition(topic, targets.size()), Optional.of(new NewPartitionReassignment(each)));
        }
        try (Admin admin = admin()) {
            admin.alterPartitionReassignments(targets).all().get();
        }
    }

    /** Waits until all reassignments have ended, and these replicas are in sync in the metadata of every broker. */
    void awaitReassigned(String topic, List<List<Integer>> replicas) {
        try (Admin admin = admin()) {
            await("an end of all reassignments")
                    .atMost(TIMEOUT.multipliedBy(2))
                    .until(() -> admin.listPartitionReassignments()
                            .reassignments()
                            .get()
                            .isEmpty());
        }
        awaitMetadata(
                topic + " on " + replicas,
                topic,
                metadata -> metadata.size() == replicas.size()
                        && metadata.stream()
                                .allMatch(partition -> partition.replicaIds.equals(replicas.get(partition.partition()))
                                        && partition.inSyncReplicaIds.size() == partition.replicaIds.size()));
    }

    /**
     * Retries until all preferred replicas lead. Each attempt uses a new client, as a client that still has the former
     * controller in its metadata does not retry.
     */
    void electPreferredLeaders(String topic) {
        await("each partition of " + topic + " led by its preferred replica").until(() -> {
            try (Admin admin = admin()) {
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            }
            return allBrokersAnswer(
                    topic,
                    metadata -> !metadata.isEmpty()
                            && metadata.stream()
                                    .allMatch(partition ->
                                            partition.leaderId.equals(Optional.of(partition.replicaIds.get(0)))));
        });
    }

    /** The active controller; waits until there is one. */
    ActiveController controller() {
        return awaitControllerAfter(ActiveController.UNKNOWN_EPOCH);
    }

    /** Waits until there is a controller with a higher epoch. */
    ActiveController awaitControllerAfter(int epoch) {
        try (ZooKeeperView view = zooKeeper()) {
            return await("a controller with an epoch over " + epoch)
                    .until(view::controller, controller -> controller.exists() && controller.epoch() > epoch);
        }
    }

    /** Whether a broker answers as the active controller, independent of ZooKeeper. */
    boolean actsAsController(int broker) throws IOException {
        short version = ApiKeys.LIST_PARTITION_REASSIGNMENTS.latestVersion();
        AbstractRequest request = new ListPartitionReassignmentsRequest.Builder(
                        new ListPartitionReassignmentsRequestData())
                .build(version);
        try (BrokerProbe probe = probe(NodeName.broker(broker))) {
            return !probe.send(request.apiKey(), version, request).errorCounts().containsKey(Errors.NOT_CONTROLLER);
        }
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).pollDelay(Duration.ZERO).atMost(TIMEOUT).ignoreExceptions();
    }

    int leaderOf(String topic, int partition) {
        try (ZooKeeperView view = zooKeeper()) {
            return view.leaderOf(topic, partition);
        }
    }

    /** The leader and leader epoch of each partition in ZooKeeper. */
    List<String> leadersOf(String topic) throws Exception {
        try (ZooKeeperView view = zooKeeper()) {
            return statesOf(view, topic).stream()
                    .map(state -> state.leader() + " in epoch " + state.leaderEpoch())
                    .toList();
        }
    }

    private static List<PartitionState> statesOf(ZooKeeperView view, String topic)
            throws KeeperException, InterruptedException, BadZnodeException {
        byte[] placed = view.client().getData(TopicZnode.path(topic), false, null);
        int partitions = TopicZnode.decode(topic, placed).assignments().length;
        List<PartitionState> states = new ArrayList<>();
        for (int number = 0; number < partitions; number++) {
            PartitionId id = new PartitionId(topic, number);
            byte[] state = view.client().getData(PartitionStateZnode.path(id), false, null);
            states.add(PartitionStateZnode.decode(id, state, 0));
        }
        return states;
    }

    /**
     * Waits until all partitions of a topic have a leader and an ISR of this size, in ZooKeeper and in the metadata of
     * every running broker. An ISR that still has a dead broker does not count.
     */
    void awaitIsr(String topic, int size) {
        awaitIsr(topic, size, TIMEOUT);
    }

    /** The same, with another timeout. */
    void awaitIsr(String topic, int size, Duration within) {
        try (ZooKeeperView view = zooKeeper()) {
            await(size + " replicas in sync of " + topic).atMost(within).until(() -> {
                List<PartitionState> states = statesOf(view, topic);
                return states.stream()
                                .allMatch(state -> state.hasLeader()
                                        && state.isr().size() == size
                                        && state.isr().stream().noneMatch(this::isDead))
                        && allBrokersAnswer(
                                topic,
                                metadata -> metadata.size() == states.size()
                                        && metadata.stream()
                                                .allMatch(partition -> partition.leaderId.isPresent()
                                                        && partition.inSyncReplicaIds.size() == size));
            });
        }
    }

    /**
     * Waits until the metadata of every running broker fulfils a condition. For an unknown topic the list of partitions
     * is empty.
     */
    void awaitMetadata(String what, String topic, Predicate<List<PartitionMetadata>> expected) {
        await(what + ", in the metadata of each broker").until(() -> allBrokersAnswer(topic, expected));
    }

    /** Whether this is a broker of the cluster whose process has ended. */
    boolean isDead(int broker) {
        NodeName node = NodeName.broker(broker);
        return cluster.brokers().contains(node) && cluster.stateOf(node) == ProcessState.GONE;
    }

    /** The ids of the producers that have written to partition 0 of a topic. */
    Set<Long> producersOf(String topic) throws Exception {
        Set<Long> ids = new HashSet<>();
        try (Admin admin = admin()) {
            TopicPartition partition = new TopicPartition(topic, 0);
            admin.describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .forEach(producer -> ids.add(producer.producerId()));
        }
        return ids;
    }

    /** The epoch of a registered broker. */
    long brokerEpochOf(int broker) throws Exception {
        try (ZooKeeperView view = zooKeeper()) {
            return view.client().exists(BrokerZnode.path(broker), false).getCzxid();
        }
    }

    /** Waits until most witnesses report a broker as silent, or until they do not. */
    void awaitVerdict(int broker, boolean silent) {
        try (ZooKeeperView view = zooKeeper()) {
            await((silent ? "a verdict" : "no verdict") + " against broker " + broker)
                    .until(
                            () -> SilenceReporter.reports(view.client().getChildren(SilenceZnodes.PARENT, false))
                                    .verdict(broker, Set.of()),
                            witnesses -> witnesses.isEmpty() != silent);
        }
    }

    /** Waits until a deleted topic is gone from ZooKeeper and from the metadata of every running broker. */
    void awaitDeleted(String topic) {
        try (ZooKeeperView view = zooKeeper()) {
            await("the end of " + topic)
                    .until(() -> view.client().exists(TopicZnode.path(topic), false) == null
                            && allBrokersAnswer(topic, List::isEmpty));
        }
    }

    private boolean allBrokersAnswer(String topic, Predicate<List<PartitionMetadata>> expected) throws IOException {
        for (NodeName broker : cluster.brokers()) {
            if (cluster.stateOf(broker) == ProcessState.RUNNING && !expected.test(metadataFrom(broker, topic))) {
                return false;
            }
        }
        return true;
    }

    private List<PartitionMetadata> metadataFrom(NodeName broker, String topic) throws IOException {
        try (BrokerProbe probe = probe(broker)) {
            return probe.metadata(List.of(topic)).topicMetadata().stream()
                    .flatMap(metadata -> metadata.partitionMetadata().stream())
                    .toList();
        }
    }

    BrokerProbe probe(NodeName broker) throws IOException {
        return BrokerProbe.connect("127.0.0.1", cluster.portOf(broker), security, ANSWER_TIMEOUT_MS);
    }

    /**
     * Waits until a broker's registration has ended. Kafka's brokers do not start while an earlier session with the
     * same id lasts.
     */
    void awaitUnregistered(int broker) {
        try (ZooKeeperView view = zooKeeper()) {
            await("the end of the registration of broker " + broker)
                    .until(() -> !view.brokers().contains(broker));
        }
    }

    /** Waits until the session of a Regent broker has ended. A controller may remove its registration earlier. */
    void awaitEndOfSession(int broker) {
        try (ZooKeeperView view = zooKeeper()) {
            await("the end of the session of broker " + broker)
                    .until(() -> view.client().exists(SilenceZnodes.witnessPath(broker), false) == null);
        }
    }

    void kill(int broker) {
        end(NodeName.broker(broker), Signal.KILL);
    }

    /** Stops a broker by a controlled shutdown, and waits until its process has ended. */
    void shutDown(int broker) {
        end(NodeName.broker(broker), Signal.TERM);
    }

    /** The brokers that the test has killed or shut down so far. */
    Set<Integer> ended() {
        return ended;
    }

    private void end(NodeName node, Signal signal) {
        if (node.isBroker()) {
            ended.add(node.brokerId());
        }
        cluster.signal(node, signal);
        assertThat(cluster.awaitEnd(node, TIMEOUT.toMillis()))
                .as(node.displayName() + " has ended")
                .isTrue();
    }

    /** A broker's log, since its first start. */
    String logOf(int broker) throws IOException {
        return Files.readString(cluster.files().log(NodeName.broker(broker)));
    }

    void signal(int broker, Signal signal) {
        cluster.signal(NodeName.broker(broker), signal);
    }

    void startBroker(int broker) {
        cluster.start(NodeName.broker(broker));
    }

    /**
     * Starts brokers, again whenever one exits, and waits until they serve. Kafka's exit while their old session
     * exists.
     */
    void startSupervised(Integer... brokers) {
        await("brokers " + List.of(brokers) + " serve")
                .atMost(TIMEOUT.multipliedBy(5))
                .pollInSameThread()
                .until(() -> {
                    List<NodeName> nodes =
                            Stream.of(brokers).map(NodeName::broker).toList();
                    nodes.stream()
                            .filter(node -> !cluster.stateOf(node).alive())
                            .forEach(cluster::start);
                    new Readiness(cluster, security, 0).awaitBrokers(nodes);
                    return true;
                });
    }

    /** Cuts off unflushed data of a killed broker, as a power cut can. */
    void cutUnflushedTails(int broker) {
        assertThat(new StoredLogs(cluster.files().logDir(NodeName.broker(broker), 1)).cutUnflushedTails())
                .as("bytes that broker " + broker + " lost")
                .isPositive();
    }

    /** Adds lines to a broker's properties file, for its next start. */
    void configure(int broker, String... lines) throws IOException {
        Files.writeString(
                cluster.files().properties(NodeName.broker(broker)),
                "\n" + String.join("\n", lines) + "\n",
                StandardOpenOption.APPEND);
    }

    /** The ids of all brokers, that of the active controller first. */
    List<Integer> controllerFirst() {
        int controller = controller().brokerId();
        return cluster.brokers().stream()
                .map(NodeName::brokerId)
                .sorted(Comparator.comparing(id -> id != controller))
                .toList();
    }

    /** Waits until the state in ZooKeeper of a topic's partition 0 fulfils a condition, and returns it. */
    PartitionState awaitState(String what, String topic, Predicate<PartitionState> expected) {
        try (ZooKeeperView view = zooKeeper()) {
            return await(what).until(() -> statesOf(view, topic).getFirst(), expected);
        }
    }

    void awaitServing(Integer... brokers) {
        readiness().awaitBrokers(List.of(brokers).stream().map(NodeName::broker).toList());
    }

    void stopZooKeeper() {
        end(NodeName.ZOOKEEPER, Signal.KILL);
    }

    void startZooKeeper() {
        cluster.start(NodeName.ZOOKEEPER);
        readiness().awaitZooKeeper();
    }

    Readiness readiness() {
        return new Readiness(cluster, security, TIMEOUT.toMillis());
    }

    /** Starts all brokers that do not run, and waits until all serve. */
    void restore() {
        cluster.brokers().stream()
                .filter(broker -> cluster.stateOf(broker) == ProcessState.GONE)
                .forEach(cluster::start);
        readiness().awaitBrokers(cluster.brokers());
    }

    /** Prints the end of each node's log, which is shown if a test has failed, and deletes everything. */
    @Override
    public void close() {
        cluster.kill();
        cluster.nodes()
                .forEach(node -> printLog(node.displayName(), cluster.files().log(node)));
        cluster.purge();
    }

    static void printLog(String node, Path log) {
        if (Files.exists(log)) {
            try {
                List<String> lines = Files.readAllLines(log);
                System.out.println("--- the log of " + node);
                lines.subList(Math.max(0, lines.size() - SHOWN_LOG_LINES), lines.size())
                        .forEach(System.out::println);
            } catch (IOException e) {
                System.out.println(log + " cannot be read: " + e);
            }
        }
    }
}
