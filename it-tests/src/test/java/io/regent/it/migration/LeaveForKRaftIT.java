package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.znode.SilenceDayZnode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Regent's nodes are replaced by Apache Kafka 3.9, which then migrates to KRaft, step by step as
 * docs/guide/kraft-migration.md says.
 */
@Tag("thorough")
class LeaveForKRaftIT {

    private static final List<Integer> BROKERS = List.of(1, 2);
    private static final String OLD = "written-under-regent";
    private static final String LIVE = "written-all-the-time";
    private static final String NEW = "created-in-kraft";
    private static final String GROUP = "billing";
    private static final String MIGRATED = "Completed migration of metadata from ZooKeeper to KRaft";

    @TempDir
    private Path directory;

    private final MixedLauncher launcher = new MixedLauncher();

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private ControllerNode regentController;

    @AutoClose
    private KRaftMigration migration;

    @BeforeEach
    void startZooKeeper() throws Exception {
        cluster =
                ItCluster.startZooKeeperFor(BROKERS.size(), Map.of("offsets.topic.replication.factor", "1"), launcher);
        regentController = new ControllerNode(cluster, directory, ItCluster.SHORT_SESSION);
        migration = new KRaftMigration(cluster, launcher, directory);
    }

    @Test
    void nothingIsLostOnTheWayToKRaft() throws Exception {
        BROKERS.forEach(cluster::startBroker);
        cluster.awaitServing(1, 2);
        regentController.start();
        cluster.create(new NewTopic(LIVE, 4, (short) 2));
        fill();
        ClusterContents before = ClusterContents.read(cluster, Set.of(OLD), GROUP);
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, LIVE)) {
            load.awaitMore(100);

            regentController.stop();
            assertThat(regentController.awaitOtherController()).isIn(BROKERS);

            migration.startController();
            restartEach(broker -> {
                launcher.kafka("kafka-3.9", broker);
                migration.enterMigrationMode(broker);
            });
            migration.awaitLogged(MIGRATED);
            assertThat(znodesUnder("/regent"))
                    .as("what Regent leaves besides its history")
                    .isEmpty();
            assertThat(cluster.controller().brokerId()).isEqualTo(KRaftMigration.CONTROLLER);
            load.awaitMore(100);

            restartEach(migration::enterKRaftMode);
            migration.finish();
            cluster.stopZooKeeper();
            createWithoutZooKeeper(NEW);
            write(NEW);
            load.awaitMore(100);
            load.stopAndVerify();
            assertThat(load.failures()).isZero();
        }
        assertThat(ClusterContents.read(cluster, Set.of(OLD), GROUP)).isEqualTo(before);
        assertThat(cluster.producersOf(NEW))
                .as("producer ids that were used before")
                .isNotEmpty()
                .doesNotContainAnyElementsOf(cluster.producersOf(OLD))
                .doesNotContainAnyElementsOf(cluster.producersOf(LIVE));
    }

    @Test
    void leftoverRegentNodesExitUnderKRaftAndRejoinWithAllRecordsAfterARollback() throws Exception {
        int kafka = 1;
        int forgotten = 2;
        cluster.startBroker(forgotten);
        cluster.awaitServing(forgotten);
        regentController.start();
        migration.startController();
        launcher.kafka("kafka-3.9", kafka);
        migration.enterMigrationMode(kafka);
        cluster.startBroker(kafka);
        cluster.awaitServing(kafka);
        cluster.create(ItCluster.placed(OLD, List.of(List.of(kafka))));
        write(OLD);
        migration.awaitLogged("Still waiting for ZK brokers [" + forgotten + "] to register with KRaft");

        cluster.shutDown(forgotten);
        migration.awaitLogged(MIGRATED);
        assertThat(regentController.awaitFailure()).contains("KRaft controller " + KRaftMigration.CONTROLLER);
        cluster.startBroker(forgotten);
        cluster.local().awaitEnd(NodeName.broker(forgotten), ItCluster.TIMEOUT.toMillis());
        assertThat(cluster.logOf(forgotten)).contains("KRaft controller " + KRaftMigration.CONTROLLER);

        restart(kafka, migration::enterKRaftMode);
        cluster.create(ItCluster.placed(NEW, List.of(List.of(kafka))));
        write(NEW);
        ClusterContents inKRaft = ClusterContents.read(cluster, Set.of(OLD, NEW), GROUP);

        restart(kafka, migration::leaveKRaftMode);
        migration.giveUp();
        assertThat(cluster.controller().brokerId()).isEqualTo(kafka);
        awaitNewController(kafka);
        launcher.regent(kafka);
        restart(kafka, migration::leaveMigrationMode);
        cluster.startBroker(forgotten);
        cluster.awaitServing(kafka, forgotten);
        assertThat(ClusterContents.read(cluster, Set.of(OLD, NEW), GROUP)).isEqualTo(inKRaft);
    }

    /** A broker that is stopped before it knows of the new controller waits five minutes for the KRaft controller. */
    private void awaitNewController(int broker) {
        ActiveController controller = cluster.controller();
        String line = "UpdateMetadata request sent by controller %d epoch %d "
                .formatted(controller.brokerId(), controller.epoch());
        Awaitility.await("broker " + broker + " logs: " + line)
                .atMost(ItCluster.TIMEOUT)
                .until(() -> cluster.logOf(broker).contains(line));
    }

    private interface Change {
        void make(int broker) throws Exception;
    }

    /** Restarts one broker after the other with a change. */
    private void restartEach(Change change) throws Exception {
        for (int broker : BROKERS) {
            restart(broker, change);
            cluster.awaitIsr(LIVE, BROKERS.size());
        }
    }

    private void restart(int broker, Change change) throws Exception {
        cluster.shutDown(broker);
        change.make(broker);
        cluster.startBroker(broker);
        cluster.awaitServing(broker);
    }

    private void createWithoutZooKeeper(String topic) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 2))).all().get();
        }
        cluster.awaitMetadata(topic, topic, partitions -> partitions.size() == 1);
    }

    private void write(String topic) throws Exception {
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            load.awaitMore(100);
            load.stopAndVerify();
        }
    }

    private List<String> znodesUnder(String parent) throws Exception {
        List<String> found = new ArrayList<>();
        try (ZooKeeperView zooKeeper = cluster.zooKeeper()) {
            for (String child : zooKeeper.client().getChildren(parent, false)) {
                if (!SilenceDayZnode.PARENT.equals(parent + "/" + child)) {
                    found.addAll(zooKeeper.client().getChildren(parent + "/" + child, false));
                }
            }
        }
        return found;
    }

    /** Writes what a cluster has to keep, apart from the records that are written all the time. */
    private void fill() throws Exception {
        cluster.create(new NewTopic(OLD, 2, (short) 2)
                .configs(Map.of("retention.ms", "-1", "cleanup.policy", "delete", "max.message.bytes", "54321")));
        write(OLD);
        SampleSettings.store(cluster, OLD, GROUP);
        // Any node may be the one that describes the configuration of all brokers.
        SampleSettings.awaitDefaults(cluster, ControllerNode.ID);
    }
}
