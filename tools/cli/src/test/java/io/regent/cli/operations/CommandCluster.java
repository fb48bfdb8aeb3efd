package io.regent.cli.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.operations.OperatedCluster;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.cli.Main;
import io.regent.cli.common.ClusterVariables;
import io.regent.metadata.PartitionId;
import io.regent.testing.TestPorts;
import io.regent.zk.server.InProcessServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/** ZooKeeper and brokers in the test's JVM, and commands against them. Commands may run on several threads. */
public final class CommandCluster implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final int TICK_MS = 3_000;

    private final Path directory;
    private final String chroot;
    private final Map<Integer, Map<String, String>> moreSettings;
    private final InProcessServer server;
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<Integer, BrokerServer> brokers = new TreeMap<>();
    private final OperatedCluster operated;
    private final Admin admin;

    /** What a command has printed. */
    public record Result(int exitCode, String out, String err) {

        /** Fails unless standard output is exactly one document. */
        public JsonNode json() throws IOException {
            return new ObjectMapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(out);
        }

        public Result exitsWith(int expected) {
            assertThat(exitCode).as(out + err).isEqualTo(expected);
            return this;
        }
    }

    /** Brokers 1 to {@code count}, with {@code min.insync.replicas=2}. */
    public CommandCluster(Path directory, int count) throws Exception {
        this(directory, count, "");
    }

    public CommandCluster(Path directory, int count, String chroot) throws Exception {
        this(directory, count, chroot, Map.of());
    }

    /** @param moreSettings by broker id */
    public CommandCluster(Path directory, int count, String chroot, Map<Integer, Map<String, String>> moreSettings)
            throws Exception {
        this.directory = directory;
        this.chroot = chroot;
        this.moreSettings = moreSettings;
        server = InProcessServer.start(
                TestPorts.next(), Files.createDirectories(directory.resolve("zookeeper")), TICK_MS, Map.of());
        IntStream.rangeClosed(1, count).forEach(this::start);
        operated = OperatedCluster.open(connect(), ClientSettings.NONE);
        admin = Admin.create(clientSettings());
        awaitKnownBrokers();
        await().atMost(TIMEOUT)
                .until(() -> admin.describeCluster().nodes().get().size() == count);
    }

    /** Waits until each running broker knows exactly which brokers run. */
    public void awaitKnownBrokers() {
        Set<Integer> running = withBrokerRole().keySet();
        awaitOnEachBroker(broker -> broker.liveBrokerIds().equals(running));
    }

    private void awaitOnEachBroker(Predicate<BrokerServer> condition) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> withBrokerRole().values().stream().allMatch(condition));
    }

    private Map<Integer, BrokerServer> withBrokerRole() {
        return Maps.filterKeys(
                brokers,
                id -> !"controller"
                        .equals(moreSettings.getOrDefault(id, Map.of()).get("regent.node.roles")));
    }

    public String connect() {
        return server.connectString() + chroot;
    }

    public Map<String, Object> clientSettings() {
        return Map.of(
                "bootstrap.servers",
                ports.values().stream().map(port -> "127.0.0.1:" + port).toList());
    }

    public OperatedCluster operated() {
        return operated;
    }

    public Admin admin() {
        return admin;
    }

    public void start(int id) {
        start(id, directory.resolve("logs-" + id).toString());
    }

    /** Starts the broker without its logs: one of its directories is empty, and the other cannot be opened. */
    public void startWithFailedDirectory(int id) throws IOException {
        start(id, directory.resolve("spare-" + id) + "," + Files.createTempFile(directory, "failed", ""));
    }

    private void start(int id, String logDirs) {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "broker.id",
                Integer.toString(id),
                "zookeeper.connect",
                connect(),
                "zookeeper.session.timeout.ms",
                Long.toString(TIMEOUT.toMillis()),
                "listeners",
                "PLAINTEXT://127.0.0.1:" + ports.computeIfAbsent(id, _ -> TestPorts.next()),
                "log.dirs",
                logDirs,
                "log.cleaner.enable",
                "false",
                "min.insync.replicas",
                "2",
                "auto.leader.rebalance.enable",
                "false"));
        settings.putAll(moreSettings.getOrDefault(id, Map.of()));
        brokers.put(id, BrokerServer.start(BrokerConfig.fromMap(settings)));
    }

    public void stop(int id) {
        brokers.remove(id).shutdown();
    }

    public void stopZooKeeper() throws IOException {
        server.close();
    }

    /** Returns when each broker knows the leader of each partition. */
    public void createTopic(String name, Map<String, String> config, List<List<Integer>> replicas) throws Exception {
        Map<Integer, List<Integer>> assignment =
                IntStream.range(0, replicas.size()).boxed().collect(Collectors.toMap(number -> number, replicas::get));
        List<NewTopic> topic = List.of(new NewTopic(name, assignment).configs(config));
        // The controller learns of a released or returned broker by a watch, a moment after the test does.
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(e -> e.getCause() instanceof InvalidReplicaAssignmentException)
                .untilAsserted(() -> admin.createTopics(topic).all().get());
        await().atMost(TIMEOUT)
                .until(() -> operated.image()
                        .state(new PartitionId(name, replicas.size() - 1))
                        .hasLeader());
        awaitOnEachBroker(broker -> assignment.keySet().stream()
                .allMatch(number -> broker.knowsLeaderOf(new TopicPartition(name, number))));
    }

    /** Runs {@code regent} with these words, against this cluster. */
    public Result run(String words) {
        return runAsTyped(words + " --zookeeper " + connect());
    }

    public static Result runAsTyped(String words) {
        return runWith(ClusterVariables.NONE, words);
    }

    public static Result runWith(ClusterVariables variables, String words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.run(words.split(" "), variables, new PrintWriter(out), new PrintWriter(err));
        assertThat(err.toString()).doesNotContain("internal error");
        return new Result(exitCode, out.toString(), err.toString());
    }

    @Override
    public void close() throws IOException {
        admin.close(Duration.ZERO);
        operated.close();
        brokers.values().forEach(BrokerServer::kill);
        server.close();
    }
}
