package io.regent.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.cli.Main;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.PersistentZnodes;
import io.regent.metadata.znode.ProducerIdBlockZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.metadata.znode.TopicZnode;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.server.InProcessServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.Stat;

/** ZooKeeper and brokers in the test's JVM, and {@code regent check} against them. One thread. */
final class CheckedCluster implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    private static final int TIMEOUT_MS = 60_000;
    private static final int TICK_MS = 3_000;

    private final Path directory;
    private final InProcessServer server;
    final Map<String, String> common = new HashMap<>();
    private final List<BrokerServer> brokers = new ArrayList<>();
    final CuratorFramework zooKeeper;

    /** What the command has printed. */
    record Result(int exitCode, String out, String err) {
        List<JsonNode> findings() throws IOException {
            List<JsonNode> findings = new ArrayList<>();
            new ObjectMapper().readTree(out).get("findings").forEach(findings::add);
            return findings;
        }

        /** Each as its level and code. */
        List<String> codes() throws IOException {
            return findings().stream()
                    .map(each ->
                            each.get("level").asText() + " " + each.get("code").asText())
                    .toList();
        }

        /** The JSON of all findings with this code. */
        String about(String code) throws IOException {
            return findings().stream()
                    .filter(each -> each.get("code").asText().equals(code))
                    .toList()
                    .toString();
        }
    }

    CheckedCluster(Path directory) throws Exception {
        this(directory, Map.of(), Map.of());
    }

    /** @param ofNodes for the brokers and for the node that is checked */
    CheckedCluster(Path directory, Map<String, String> ofZooKeeper, Map<String, String> ofNodes) throws Exception {
        this.directory = directory;
        server = InProcessServer.start(
                TestPorts.next(), Files.createDirectories(directory.resolve("zookeeper")), TICK_MS, ofZooKeeper);
        common.put("zookeeper.connect", connect());
        common.put("zookeeper.session.timeout.ms", Integer.toString(TIMEOUT_MS));
        common.put("controlled.shutdown.enable", "false");
        common.putAll(ofNodes);
        zooKeeper = Curators.connect(connect(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.of(ofNodes));
    }

    String connect() {
        return server.connectString();
    }

    /** Starts a broker, and waits until its start changes no more znodes. */
    void startBroker(int id, String listener, int port) {
        Map<String, String> settings = new HashMap<>(common);
        settings.put("broker.id", Integer.toString(id));
        settings.put("listeners", listener + "://" + HOST + ":" + port);
        settings.put("log.dirs", directory.resolve("logs-" + id).toString());
        settings.put("log.cleaner.enable", "false");
        BrokerServer broker = BrokerServer.start(BrokerConfig.fromMap(settings));
        brokers.add(broker);
        await().atMost(Duration.ofMillis(TIMEOUT_MS))
                .until(() -> broker.liveBrokerIds().contains(id) && hasFinishedWriting(id));
    }

    /** A controller announces itself before its first writes. */
    private boolean hasFinishedWriting(int id) throws Exception {
        for (String path : List.of(FeatureZnode.PATH, SilenceZnodes.PARENT + "/" + id, KnownBrokersZnode.PATH)) {
            if (zooKeeper.checkExists().forPath(path) == null) {
                return false;
            }
        }
        var known = KnownBrokersZnode.decode(zooKeeper.getData().forPath(KnownBrokersZnode.PATH));
        var block = ProducerIdBlockZnode.decode(zooKeeper.getData().forPath(ProducerIdBlockZnode.PATH));
        return known.minIsr(id) != KnownBrokers.UNKNOWN_MIN_ISR && block.brokerId() == id;
    }

    /** The znodes of a cluster without a controller, so that nobody reacts to what a test writes. */
    void createRoots() throws Exception {
        for (String path : PersistentZnodes.PATHS) {
            put(path, null);
        }
        put(ClusterIdZnode.PATH, ClusterIdZnode.encode("cluster"));
        put(ControllerEpochZnode.PATH, ControllerEpochZnode.encode(1));
        write(FeatureZnode.PATH, "{\"version\":2,\"status\":1,\"features\":{}}");
    }

    /** Registers a node at a port of this test on which nobody listens. */
    void register(String parent, int id, Optional<String> rack) throws Exception {
        List<Endpoint> endpoints = List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", HOST, TestPorts.next()));
        put(
                parent + "/" + id,
                BrokerZnode.encode(
                        new BrokerRegistration(id, -1, endpoints, rack, -1, Map.of(), 0, BrokerZnode.CURRENT_VERSION)));
    }

    /** A topic with one partition, whose ISR is its leader. */
    void createTopic(String name, Assignment assignment, int leader) throws Exception {
        put(TopicZnode.path(name), TopicZnode.encode(new TopicId(1, name.hashCode()), new Assignment[] {assignment}));
        put(
                PartitionStateZnode.path(name, 0),
                PartitionStateZnode.encode(PartitionState.first(leader, Replicas.of(leader), 1)));
    }

    /** A topic whose partitions are all on broker 1. */
    void createTopic(String name, int partitions) throws Exception {
        Assignment[] assignments = new Assignment[partitions];
        Arrays.fill(assignments, Assignment.of(Replicas.of(1)));
        byte[] state = PartitionStateZnode.encode(PartitionState.first(1, Replicas.of(1), 1));
        Map<String, byte[]> znodes = new LinkedHashMap<>();
        znodes.put(TopicZnode.path(name), TopicZnode.encode(new TopicId(1, name.hashCode()), assignments));
        znodes.put(PartitionStateZnode.partitionsPath(name), null);
        for (int number = 0; number < partitions; number++) {
            znodes.put(PartitionStateZnode.partitionPath(new PartitionId(name, number)), null);
            znodes.put(PartitionStateZnode.path(name, number), state);
        }
        List<Op> creates = new ArrayList<>();
        znodes.forEach((path, data) -> creates.add(Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        zooKeeper.getZookeeperClient().getZooKeeper().multi(creates);
    }

    void write(String path, String data) throws Exception {
        put(path, data.getBytes(StandardCharsets.UTF_8));
    }

    void put(String path, byte[] data) throws Exception {
        zooKeeper.create().orSetData().creatingParentsIfNeeded().forPath(path, data);
    }

    /** As {@link #run}, with {@code --json}. */
    Result check(String... overrides) throws Exception {
        return run(Stream.concat(Stream.of("--json"), Stream.of(overrides).map(each -> "--override=" + each))
                .toArray(String[]::new));
    }

    /** As {@link #check}, for a node whose file lacks one of the brokers' keys. */
    Result checkWithout(String key) throws Exception {
        String value = common.remove(key);
        try {
            return check();
        } finally {
            common.put(key, value);
        }
    }

    /** Checks the controller-only node 9, and asserts that neither a znode nor the log directory was touched. */
    Result run(String... options) throws Exception {
        Map<String, Stat> before = znodes();
        Result result = runUnobserved(options);
        assertThat(znodes()).isEqualTo(before);
        assertThat(directory.resolve("checked-logs")).doesNotExist();
        return result;
    }

    Result runUnobserved(String... options) throws IOException {
        Properties settings = new Properties();
        settings.put("broker.id", "9");
        settings.put("regent.node.roles", "controller");
        settings.put("listeners", "PLAINTEXT://" + HOST + ":" + TestPorts.next());
        settings.put("log.dirs", directory.resolve("checked-logs").toString());
        settings.putAll(common);
        Path file = directory.resolve("checked.properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] arguments = Stream.concat(Stream.of("check", file.toString()), Stream.of(options))
                .toArray(String[]::new);
        Result result = new Result(
                Main.run(arguments, new PrintWriter(out), new PrintWriter(err)), out.toString(), err.toString());
        assertThat(result.err()).doesNotContain("internal error");
        return result;
    }

    /** A znode's stat has the zxids of the last change of its data and of its children, and the version of its ACL. */
    private Map<String, Stat> znodes() throws Exception {
        Map<String, Stat> stats = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(zooKeeper.getZookeeperClient().getZooKeeper(), "/")) {
            stats.put(path, zooKeeper.checkExists().forPath(path));
        }
        return stats;
    }

    @Override
    public void close() throws IOException {
        brokers.forEach(BrokerServer::shutdown);
        zooKeeper.close();
        server.close();
    }
}
