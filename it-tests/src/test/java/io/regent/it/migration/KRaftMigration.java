package io.regent.it.migration;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.lab.node.KRaftLauncher;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.NodeStarter;
import io.regent.local.process.Processes;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Apache Kafka's own migration of a cluster from ZooKeeper to KRaft (KIP-866), by the steps of
 * docs/guide/kraft-migration.md and with one KRaft controller.
 *
 * <p>One thread. {@link #close} kills the controller.
 */
final class KRaftMigration implements AutoCloseable {

    static final int CONTROLLER = 3001;

    private final ItCluster cluster;
    private final MixedLauncher launcher;
    private final Path properties;
    private final Path log;
    private final Map<String, String> own = new HashMap<>();
    private Process controller;

    /** @param directory for the controller's files, which are kept */
    KRaftMigration(ItCluster cluster, MixedLauncher launcher, Path directory) throws IOException {
        this.cluster = cluster;
        this.launcher = launcher.kafka("kafka-3.9", CONTROLLER);
        Path files = Files.createDirectories(
                directory.resolve(NodeName.broker(CONTROLLER).toString()));
        this.properties = files.resolve("server.properties");
        this.log = files.resolve("server.log");
        String address = "127.0.0.1:" + TestPorts.next();
        own.put("controller.quorum.voters", CONTROLLER + "@" + address);
        own.put("listeners", "CONTROLLER://" + address);
        own.put("log.dirs", files.resolve("data").toString());
        own.put("zookeeper.connect", cluster.local().zooKeeperConnect());
    }

    /** Formats the controller's log directory for the cluster, and starts it. */
    void startController() throws Exception {
        PropertiesChange.ofStep(2).apply(properties, own);
        KRaftLauncher kafka = new KRaftLauncher(PeerProcess.libraries("kafka-3.9"));
        PeerProcess.run(kafka.formatCommand(properties, clusterId()), "").succeeded();
        run();
    }

    private String clusterId() throws Exception {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            String json = new String(view.client().getData("/cluster/id", false, null), StandardCharsets.UTF_8);
            return json.replaceAll(".*\"id\":\"([^\"]+)\".*", "$1");
        }
    }

    private void run() {
        controller = NodeStarter.start(launcher.brokerCommand(properties), log);
    }

    /** Waits until the controller has logged this text. */
    void awaitLogged(String text) {
        Awaitility.await("the KRaft controller logs: " + text)
                .atMost(ItCluster.TIMEOUT)
                .until(() -> Files.readString(log).contains(text));
    }

    /** Changes the properties of a broker that does not run so that it also registers with the KRaft controller. */
    void enterMigrationMode(int broker) throws IOException {
        change(broker, PropertiesChange.ofStep(3));
    }

    /** Undoes {@link #enterMigrationMode}. */
    void leaveMigrationMode(int broker) throws IOException {
        change(broker, PropertiesChange.ofStep(3).undone());
    }

    /**
     * Changes the properties of a broker that does not run to those of a KRaft broker, which knows nothing of
     * ZooKeeper.
     */
    void enterKRaftMode(int broker) throws IOException {
        change(broker, PropertiesChange.ofStep(4));
    }

    /** Undoes {@link #enterKRaftMode}. */
    void leaveKRaftMode(int broker) throws IOException {
        change(broker, PropertiesChange.ofStep(4).undone());
    }

    private void change(int broker, PropertiesChange change) throws IOException {
        Map<String, String> values = new HashMap<>(own);
        values.put("broker.id", Integer.toString(broker));
        values.put("node.id", Integer.toString(broker));
        change.apply(cluster.local().files().properties(NodeName.broker(broker)), values);
    }

    /** Restarts the controller without migration: from now on it leaves ZooKeeper alone. */
    void finish() throws Exception {
        stopController();
        PropertiesChange.ofStep(5).apply(properties, own);
        run();
    }

    /** Stops the controller and deletes what it left in ZooKeeper, so that a broker can become the controller. */
    void giveUp() throws Exception {
        stopController();
        try (ZooKeeperView view = cluster.zooKeeper()) {
            view.client().delete("/controller", -1);
            view.client().delete("/migration", -1);
        }
    }

    private void stopController() throws InterruptedException {
        controller.destroy();
        if (!controller.waitFor(ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the KRaft controller did not end; see " + log);
        }
    }

    @Override
    public void close() throws IOException {
        if (controller != null) {
            Processes.awaitExit(controller.destroyForcibly());
            System.out.println("--- the log of the KRaft controller\n" + Files.readString(log));
        }
    }
}
