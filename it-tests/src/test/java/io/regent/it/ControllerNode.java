package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.cluster.NodeName;
import io.regent.cli.node.NodeLauncher;
import io.regent.cli.node.NodeStarter;
import io.regent.cli.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;

/**
 * A preferred node with the role controller only, beside the brokers of a cluster. A test can start, stop and kill it
 * repeatedly, with the same id and port.
 *
 * <p>One thread. {@link #close} kills its process.
 */
final class ControllerNode implements AutoCloseable {

    static final int ID = 9;

    /**
     * A client may ask this node for a topic that does not exist yet, and the node then creates it with its own values.
     */
    private static final List<String> KEYS_OF_NEW_TOPICS = List.of(
            "num.partitions",
            "default.replication.factor",
            "offsets.topic.num.partitions",
            "offsets.topic.replication.factor",
            "transaction.state.log.replication.factor",
            "transaction.state.log.min.isr",
            "transaction.state.log.num.partitions");

    private final ItCluster cluster;
    private final int id;
    private final Path directory;
    private final Path properties;
    private final NodeLauncher launcher;
    private Process process;

    /**
     * @param directory for its files, which are kept
     * @param moreSettings lines of its properties file
     */
    ControllerNode(ItCluster cluster, Path directory, String... moreSettings) throws IOException {
        this(ID, cluster, directory, new RegentLauncher(), plaintext(cluster) + "\n" + String.join("\n", moreSettings));
    }

    /** A node with the properties file and the JVM options of broker 1, but with its own listeners. */
    static ControllerNode likeBrokers(MixedCluster cluster, Path directory, String listeners) throws IOException {
        String ofBroker = Files.readString(cluster.nodes().local().files().properties(NodeName.broker(1)));
        return new ControllerNode(ID, cluster.nodes(), directory, cluster.launcher(), ofBroker + "\n" + listeners);
    }

    /** One of several such nodes, each with a directory of its own. */
    static ControllerNode withId(int id, ItCluster cluster, Path directory) throws IOException {
        return new ControllerNode(id, cluster, directory, new RegentLauncher(), plaintext(cluster));
    }

    private ControllerNode(int id, ItCluster cluster, Path directory, NodeLauncher launcher, String settings)
            throws IOException {
        this.id = id;
        this.cluster = cluster;
        this.directory = directory;
        this.launcher = launcher;
        this.properties = Files.writeString(
                directory.resolve("controller.properties"),
                String.join(
                        "\n",
                        settings,
                        "broker.id=" + id,
                        "log.dirs=" + directory.resolve("data"),
                        "regent.node.roles=controller",
                        "regent.controller.preferred=true"));
    }

    private static String plaintext(ItCluster cluster) throws IOException {
        Properties ofBroker = Utils.loadProps(
                cluster.local().files().properties(NodeName.broker(1)).toString());
        return String.join(
                "\n",
                "listeners=PLAINTEXT://127.0.0.1:" + TestPorts.next(),
                "zookeeper.connect=" + cluster.local().zooKeeperConnect(),
                "zookeeper.session.timeout.ms=6000",
                "zookeeper.connection.timeout.ms=" + ItCluster.TIMEOUT.toMillis(),
                KEYS_OF_NEW_TOPICS.stream()
                        .filter(ofBroker::containsKey)
                        .map(key -> key + "=" + ofBroker.getProperty(key))
                        .collect(Collectors.joining("\n")));
    }

    /** Runs {@code regent check} on its properties file, with these {@code KEY=VALUE} as overrides. */
    PeerProcess.Result check(String... overrides) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("check", properties.toString()));
        for (String override : overrides) {
            arguments.addAll(List.of("--override", override));
        }
        return PeerProcess.run(PeerProcess.regentCommand(List.of(), arguments.toArray(String[]::new)), "");
    }

    /** Starts it, and waits until it is the active controller. */
    void start() {
        launch();
        Awaitility.await("node " + id + " is the controller")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> {
                    assertThat(process.isAlive()).as(log()).isTrue();
                    return cluster.controller().brokerId() == id;
                });
    }

    /** Starts it unless it runs, and does not wait. */
    void launch() {
        if (process == null || !process.isAlive()) {
            process = NodeStarter.start(launcher.brokerCommand(properties), directory.resolve("controller.log"));
        }
    }

    String log() throws IOException {
        return Files.readString(directory.resolve("controller.log"));
    }

    /** Stops it by SIGTERM. */
    void stop() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the controller has ended")
                .isTrue();
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Waits until it has ended by itself with exit code 1, and returns its log. */
    String awaitFailure() throws Exception {
        assertThat(process.waitFor(ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the controller has ended")
                .isTrue();
        assertThat(process.exitValue()).isEqualTo(1);
        return log();
    }

    /** Waits until another node is the active controller, and returns its id. */
    int awaitOtherController() {
        return Awaitility.await("another controller")
                .atMost(ItCluster.TIMEOUT)
                .until(cluster::controller, controller -> controller.brokerId() != id)
                .brokerId();
    }

    boolean hasStoredAnything() {
        return Files.exists(directory.resolve("data"));
    }

    /** Prints its log, which is shown if a test has failed. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            ItCluster.printLog("the controller", directory.resolve("controller.log"));
        }
    }
}
