package io.regent.lab.warmup;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.local.FreePorts;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.cluster.NodeReadiness;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.CleanUp;
import io.regent.local.process.NodeProcess;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;

/**
 * A local cluster whose ZooKeeper and one of whose two brokers run in this JVM, which records what they do. The other
 * broker is a process of its own: the recorded broker has to observe a killed process.
 *
 * <p>The threading rules are those of {@link ClusterUnderTest}. The ZooKeeper ends with this JVM.
 */
final class RecordedCluster implements ClusterUnderTest {
    static final int BROKERS = 2;

    private static final NodeName RECORDED = NodeName.broker(1);
    private static final NodeName OTHER = NodeName.broker(2);
    private static final long START_TIMEOUT_MS = 120_000;

    private final LocalCluster cluster;
    private final CleanUp cleanUp;
    private BrokerServer recorded;

    private RecordedCluster(LocalCluster cluster) {
        this.cluster = cluster;
        this.cleanUp = new CleanUp("warm-up-cleanup", this::killOther);
    }

    /**
     * Starts the cluster in an empty directory and waits until all nodes serve.
     *
     * @param zooKeeper runs a ZooKeeper with this properties file, and returns when it ends
     * @throws CommandFailure when the cluster does not start
     */
    static RecordedCluster start(Path directory, Consumer<Path> zooKeeper) throws IOException {
        List<Integer> ports = FreePorts.free(1 + BROKERS);
        NodeProcess here = NodeProcess.of(ProcessHandle.current());
        ClusterState state = new ClusterState(
                ports.get(0),
                new TreeMap<>(Map.of(RECORDED.brokerId(), ports.get(1), OTHER.brokerId(), ports.get(2))),
                Map.of(NodeName.ZOOKEEPER, here, RECORDED, here));
        RecordedCluster made =
                new RecordedCluster(new LocalCluster(new ClusterFiles(directory), new RegentLauncher(), state));
        made.start(zooKeeper);
        return made;
    }

    private void start(Consumer<Path> zooKeeper) {
        cluster.writeProperties(Map.of());
        Path properties = cluster.files().properties(NodeName.ZOOKEEPER);
        Thread.ofPlatform().daemon().name("zookeeper").start(() -> zooKeeper.accept(properties));
        NodeReadiness readiness = new NodeReadiness(cluster, START_TIMEOUT_MS);
        readiness.awaitZooKeeper();
        cleanUp.before(() -> cluster.start(OTHER));
        // The first broker becomes the controller, and the recorded broker has to see it die.
        readiness.awaitBrokers(List.of(OTHER));
        startRecorded();
        readiness.awaitBrokers(cluster.brokers());
    }

    private void startRecorded() {
        recorded = BrokerServer.start(BrokerConfig.load(cluster.files().properties(RECORDED), Map.of()));
    }

    private void killOther() {
        if (cluster.stateOf(OTHER).alive()) {
            cluster.signal(OTHER, Signal.KILL);
        }
    }

    @Override
    public String description() {
        return "the warm-up cluster";
    }

    @Override
    public String bootstrap() {
        return cluster.bootstrap();
    }

    @Override
    public ClientSettings clientSettings() {
        return ClientSettings.NONE;
    }

    @Override
    public Optional<String> zooKeeper() {
        return Optional.of(cluster.zooKeeperConnect());
    }

    @Override
    public String kill(BrokerAddress victim) {
        if (victim.id() == OTHER.brokerId()) {
            killOther();
        } else {
            // Shut down gracefully, so that a controlled shutdown is recorded too.
            recorded.shutdown();
            forgetCleanShutdown();
        }
        return "broker " + victim.id();
    }

    /** Makes the recorded broker recover its logs at its next start, as after a kill. */
    private void forgetCleanShutdown() {
        Path file = cluster.files().logDir(RECORDED, 1).resolve(CleanShutdownFileHandler.CLEAN_SHUTDOWN_FILE_NAME);
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new CommandFailure("cannot delete " + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean canRestart() {
        return true;
    }

    @Override
    public String restart(BrokerAddress victim) {
        if (victim.id() == OTHER.brokerId()) {
            cluster.awaitEnd(OTHER, START_TIMEOUT_MS);
            cleanUp.before(() -> cluster.start(OTHER));
        } else {
            startRecorded();
        }
        return "broker " + victim.id();
    }

    @Override
    public void close() {
        recorded.shutdown();
        cleanUp.close();
    }
}
