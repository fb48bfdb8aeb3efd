package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.cluster.NodeName;
import io.regent.cli.node.ActiveController;
import io.regent.cli.node.ZooKeeperView;
import io.regent.metadata.znode.ControllerZnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.awaitility.Awaitility;

/**
 * A cluster of Regent and Apache Kafka brokers on one ZooKeeper.
 *
 * <p>One thread. {@link #close} stops and deletes everything.
 */
final class MixedCluster implements AutoCloseable {

    /** Short sessions save waiting time, and leaders only move when a test causes it. */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "6000",
            "replica.lag.time.max.ms", "10000",
            "auto.leader.rebalance.enable", "false");

    private final MixedLauncher launcher;
    private final ItCluster cluster;

    private MixedCluster(MixedLauncher launcher, ItCluster cluster) {
        this.launcher = launcher;
        this.cluster = cluster;
    }

    /** Starts ZooKeeper, then the broker that is to become the controller, then the others. */
    static MixedCluster startWithController(
            int controller, int brokers, MixedLauncher launcher, Map<String, String> more) throws Exception {
        return startWithController(controller, brokers, launcher, more, ItCluster::startZooKeeper);
    }

    /** Changes the files of a cluster whose nodes have not started, and starts its ZooKeeper. */
    interface Preparation {
        void startZooKeeperOf(ItCluster cluster) throws Exception;
    }

    static MixedCluster startWithController(
            int controller, int brokers, MixedLauncher launcher, Map<String, String> more, Preparation preparation)
            throws Exception {
        ItCluster started = ItCluster.prepare(brokers, Settings.merged(SETTINGS, more), launcher);
        MixedCluster mixed = new MixedCluster(launcher, started);
        try {
            preparation.startZooKeeperOf(started);
            started.startBroker(controller);
            started.awaitServing(controller);
            for (NodeName other : started.local().brokers()) {
                if (other.brokerId() != controller) {
                    started.local().start(other);
                }
            }
            started.readiness().awaitBrokers(started.local().brokers());
            assertThat(started.controller().brokerId()).isEqualTo(controller);
            return mixed;
        } catch (Exception | AssertionError e) {
            mixed.close();
            throw e;
        }
    }

    ItCluster nodes() {
        return cluster;
    }

    MixedLauncher launcher() {
        return launcher;
    }

    /** Deletes {@code /controller} until this broker wins the election. */
    void electController(int broker) {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            Awaitility.await("broker " + broker + " is the controller")
                    .atMost(ItCluster.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> isControllerElseDeposed(view, broker));
        }
    }

    private static boolean isControllerElseDeposed(ZooKeeperView view, int broker) throws InterruptedException {
        ActiveController controller = view.controller();
        if (controller.exists() && controller.brokerId() != broker) {
            try {
                view.client().delete(ControllerZnode.PATH, -1);
            } catch (KeeperException e) {
                return false;
            }
        }
        return controller.brokerId() == broker;
    }

    int portOf(int broker) {
        return cluster.portOf(broker);
    }

    private Path dataOf(int broker) {
        return cluster.local().files().log(NodeName.broker(broker)).getParent().resolveSibling("data");
    }

    /** The directories of a topic's partitions in a broker's log directory, without those marked for deletion. */
    List<String> logsOf(int broker, String topic) throws IOException {
        try (Stream<Path> entries = Files.list(dataOf(broker))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.startsWith(topic + "-") && !name.endsWith("-delete"))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Lines of a broker's log that report an error, except for two that belong to what the tests do: a Kafka leader
     * reports a batch that arrived out of order after a change of leaders (the producer sends it again), and a Kafka
     * controller reports that it cannot reach a broker that the test has stopped.
     */
    List<String> errorsOf(int broker) throws IOException {
        return cluster.logOf(broker)
                .lines()
                .filter(line -> line.contains("] ERROR ") || line.contains("] FATAL "))
                .filter(line -> !line.contains("Error processing append operation on partition"))
                .filter(line -> cluster.ended().stream()
                        .noneMatch(ended -> line.contains("fails to send a request to broker")
                                && line.contains("(id: " + ended + " ")))
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
