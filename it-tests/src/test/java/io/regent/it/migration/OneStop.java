package io.regent.it.migration;

import io.regent.admin.connect.ClientSettings;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import io.regent.local.cluster.NodeReadiness;
import io.regent.local.node.NodeStarter;
import io.regent.local.process.Processes;
import io.regent.migration.Export;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;

/**
 * The move of a cluster to Kafka 4 by {@code regent migrate}, whose commands get a process of their own only if they
 * need JVM options.
 *
 * <p>One thread. {@link #close} kills the dedicated controllers.
 */
final class OneStop implements AutoCloseable {
    static final String KAFKA = "kafka-4";
    static final String OLDEST_KAFKA = "kafka-4-oldest";

    /** On a busy machine, several JVMs of Kafka take minutes to start. */
    static final Duration START_TIMEOUT = ItCluster.TIMEOUT.multipliedBy(5);

    private final ItCluster cluster;
    private final Path directory;
    private final List<String> jvmOptions;
    private final SortedMap<Integer, Integer> controllerPorts = new TreeMap<>();
    private final Map<Integer, Process> dedicated = new TreeMap<>();
    private String kafka = KAFKA;

    /**
     * @param jvmOptions of the commands and the nodes
     * @param controllers their ids; that of a broker makes a combined node
     */
    OneStop(ItCluster cluster, Path directory, List<String> jvmOptions, List<Integer> controllers) {
        this.cluster = cluster;
        this.directory = directory;
        this.jvmOptions = jvmOptions;
        controllers.forEach(id -> controllerPorts.put(id, TestPorts.next()));
    }

    /** Chooses the peer to move to. */
    OneStop to(String peer) {
        kafka = peer;
        return this;
    }

    String addressOf(int controller) {
        return "127.0.0.1:" + controllerPorts.get(controller);
    }

    /** The ids of all brokers and controllers. */
    SortedSet<Integer> nodes() {
        SortedSet<Integer> nodes = new TreeSet<>(controllerPorts.keySet());
        nodes.addAll(cluster.local().state().brokerPorts().keySet());
        return nodes;
    }

    Set<Integer> controllers() {
        return controllerPorts.keySet();
    }

    private boolean isBroker(int node) {
        return cluster.local().brokers().contains(NodeName.broker(node));
    }

    Path exportFile() {
        return directory.resolve("cluster.export");
    }

    Path newProperties(int node) {
        return directory.resolve("kraft-" + node + ".properties");
    }

    private Path logOf(int controller) {
        return directory.resolve("controller-" + controller + ".log");
    }

    PeerProcess.Result check() throws Exception {
        return run(command("check", 1));
    }

    PeerProcess.Result export() throws Exception {
        String voters = controllerPorts.entrySet().stream()
                .map(voter -> voter.getKey() + "@127.0.0.1:" + voter.getValue())
                .collect(Collectors.joining(","));
        return run(command("export", 1, "--controllers=" + voters, "--output=" + exportFile()));
    }

    List<String> applyCommand(int node) {
        return PeerProcess.regentCommand(jvmOptions, applyWords(node).toArray(String[]::new));
    }

    private List<String> applyWords(int node) {
        return command(
                "apply",
                node,
                "--export=" + exportFile(),
                "--output=" + newProperties(node),
                "--set=initial.broker.registration.timeout.ms=" + START_TIMEOUT.toMillis(),
                // Retention runs after 1 s instead of after 30 s, so that a test sees what it deletes.
                "--set=log.initial.task.delay.ms=1000");
    }

    PeerProcess.Result apply(int node) throws Exception {
        return run(applyWords(node));
    }

    /** Lets Kafka try the new properties first, which takes another JVM. */
    PeerProcess.Result applyWithTrial(int node) throws Exception {
        List<String> command = new ArrayList<>(applyWords(node));
        command.add("--kafka-home=" + PeerProcess.libraries(kafka));
        return run(command);
    }

    PeerProcess.Result undo(int node) throws Exception {
        return run(command("undo", node));
    }

    PeerProcess.Result verify() throws Exception {
        Path client = Settings.write(directory.resolve("client.properties"), cluster.clientSettings());
        return run(
                List.of(),
                List.of(
                        "migrate",
                        "verify",
                        "--export=" + exportFile(),
                        "--bootstrap-server=" + cluster.bootstrap(),
                        "--command-config=" + client,
                        "--timeout=" + START_TIMEOUT.toSeconds() + "s"));
    }

    private List<String> command(String step, int node, String... options) {
        Path old = cluster.local().files().properties(NodeName.broker(isBroker(node) ? node : 1));
        List<String> words = new ArrayList<>(List.of("migrate", step, old.toString()));
        if (!isBroker(node)) {
            words.addAll(List.of("--controller=" + node, "--metadata-dir=" + directory.resolve("controller-" + node)));
        }
        words.addAll(List.of(options));
        return words;
    }

    private PeerProcess.Result run(List<String> words) throws Exception {
        return run(jvmOptions, words);
    }

    private static PeerProcess.Result run(List<String> jvm, List<String> words) throws Exception {
        String[] arguments = words.toArray(String[]::new);
        PeerProcess.Result result = jvm.isEmpty()
                ? Commands.run(arguments)
                : PeerProcess.run(PeerProcess.regentCommand(jvm, arguments), "");
        System.out.println("--- " + words + "\n" + result.output());
        return result;
    }

    /** Starts Kafka 4 on the properties that {@link #apply} has written, and returns its process. */
    Process start(int node) {
        List<String> command = new ArrayList<>(
                PeerProcess.builder(kafka, "kafka.Kafka", newProperties(node).toString())
                        .command());
        command.addAll(1, jvmOptions);
        command.add(1, "-Dlog4j2.level=WARN");
        if (isBroker(node)) {
            return cluster.local().start(NodeName.broker(node), command);
        }
        dedicated.put(node, NodeStarter.start(command, logOf(node)));
        return dedicated.get(node);
    }

    /** Empties a broker's only log directory, and formats it. */
    void replaceDisk(int broker) throws Exception {
        Utils.delete(cluster.local().files().logDir(NodeName.broker(broker), 1).toFile());
        PeerProcess.java(
                        kafka,
                        "kafka.tools.StorageTool",
                        "format",
                        "--config=" + newProperties(broker),
                        "--cluster-id=" + Export.read(exportFile()).header().clusterId())
                .succeeded();
    }

    void awaitBrokers() {
        awaitBrokers(cluster.local().brokers());
    }

    /** Starts these brokers, and waits until they serve. */
    void serve(Integer... brokers) {
        List.of(brokers).forEach(this::start);
        awaitBrokers(Stream.of(brokers).map(NodeName::broker).toList());
    }

    private void awaitBrokers(List<NodeName> brokers) {
        new NodeReadiness(cluster.local(), ClientSettings.of(cluster.clientSettings()), START_TIMEOUT.toMillis())
                .awaitBrokers(brokers);
    }

    void kill(int node) {
        if (isBroker(node)) {
            cluster.kill(node);
        } else {
            Processes.awaitExit(dedicated.get(node).destroyForcibly());
        }
    }

    /** Waits until the quorum has a leader and fulfils a condition. */
    QuorumInfo awaitQuorum(String what, Predicate<QuorumInfo> expected) {
        try (Admin admin = cluster.admin()) {
            return Awaitility.await(what)
                    .atMost(START_TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> admin.describeMetadataQuorum().quorumInfo().get(), expected);
        }
    }

    @Override
    public void close() {
        for (int controller : dedicated.keySet()) {
            kill(controller);
            ItCluster.printLog("controller " + controller, logOf(controller));
        }
    }
}
