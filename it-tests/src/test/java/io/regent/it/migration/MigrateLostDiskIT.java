package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.process.Signal;
import io.regent.metadata.znode.BrokerZnode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who leads after a move to Kafka 4 in which the brokers start one by one, and broker 3 has lost its disk. */
@Tag("thorough")
class MigrateLostDiskIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int DEDICATED = 3001;
    private static final String FETCHERS = "num.replica.fetchers";
    private static final TopicPartition ON_ALL = new TopicPartition("on-all", 0);
    private static final TopicPartition ON_TWO = new TopicPartition("on-two", 0);
    private static final Set<TopicPartition> PARTITIONS = Set.of(ON_ALL, ON_TWO);

    @TempDir
    private Path directory;

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private ControllerNode oldController;

    @AutoClose
    private OneStop migration;

    private Map<TopicPartition, List<String>> records;

    @Test
    void afterAStopOfAllAtOnceTheFirstBrokerToStartLeads() throws Exception {
        fillAndStopAtOnce();
        prepare(OneStop.KAFKA, 2);

        migration.serve(2);
        awaitLeader(ON_ALL, Optional.of(2));
        awaitLeader(ON_TWO, Optional.of(2));
        migration.serve(1, 3);
        upgradeFeatures();

        assertNothingIsLost();
    }

    @Test
    @Tag("long")
    void afterAStopOfAllAtOnceAnEmptyBrokerDoesNotLeadEvenIfItStartsFirst() throws Exception {
        fillAndStopAtOnce();
        prepare(OneStop.OLDEST_KAFKA, DEDICATED);

        migration.serve(3);
        awaitLeader(ON_ALL, Optional.empty());
        migration.serve(1);
        awaitLeader(ON_ALL, Optional.of(1));
        migration.serve(2);

        assertNothingIsLost();
        assertVerifyNoticesARejectedSetting();
        migration.kill(DEDICATED);
        assertThat(migration.undo(DEDICATED).output()).contains("kafka-started", "Nothing was changed");
    }

    @ParameterizedTest
    @CsvSource({OneStop.KAFKA + "," + DEDICATED, OneStop.OLDEST_KAFKA + ",1"})
    @Tag("long")
    void afterAStopInTurnOnlyTheLastReplicaLeadsAndOnlyWithItsDisk(String kafka, int controller) throws Exception {
        startAndFill(true);
        BROKERS.forEach(cluster::shutDown);
        oldController.stop();
        prepare(kafka, controller);

        migration.serve(1);
        awaitLeader(ON_TWO, Optional.empty());
        migration.serve(2, 3);
        awaitLeader(ON_TWO, Optional.of(2));
        awaitLeader(ON_ALL, Optional.empty());

        // The remedy of the guide.
        cluster.shutDown(3);
        try (Admin admin = cluster.admin()) {
            admin.electLeaders(ElectionType.UNCLEAN, Set.of(ON_ALL)).all().get();
        }
        migration.serve(3);
        assertNothingIsLost();
    }

    private void startAndFill(boolean controlledShutdown) throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                BROKERS.size(),
                Map.of(
                        "regent.node.roles",
                        "broker",
                        "min.insync.replicas",
                        "2",
                        "log.cleaner.dedupe.buffer.size",
                        "4000000",
                        "controlled.shutdown.enable",
                        Boolean.toString(controlledShutdown)),
                new MixedLauncher());
        BROKERS.forEach(cluster::startBroker);
        try (ZooKeeperView zooKeeper = cluster.zooKeeper()) {
            Awaitility.await("the cluster that a controller-only node needs")
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> zooKeeper.client().exists(BrokerZnode.path(1), false) != null);
        }
        oldController = new ControllerNode(cluster, directory);
        oldController.start();
        cluster.awaitServing(1, 2, 3);
        cluster.create(ItCluster.placed(ON_ALL.topic(), List.of(List.of(3, 1, 2))));
        cluster.create(ItCluster.placed(ON_TWO.topic(), List.of(List.of(1, 2))));
        try (Admin admin = cluster.admin();
                var producer = new KafkaProducer<>(
                        Map.<String, Object>copyOf(cluster.clientSettings()),
                        new StringSerializer(),
                        new StringSerializer())) {
            setFetchers(admin, "1");
            for (TopicPartition partition : PARTITIONS) {
                for (int i = 0; i < 10; i++) {
                    producer.send(new ProducerRecord<>(partition.topic(), "value-" + i))
                            .get();
                }
            }
        }
        records = ClusterContents.records(cluster, PARTITIONS);
    }

    /** The controller goes first, so that all replicas stay in the ISRs. */
    private void fillAndStopAtOnce() throws Exception {
        startAndFill(false);
        oldController.stop();
        BROKERS.forEach(broker -> cluster.signal(broker, Signal.TERM));
        assertThat(cluster.local().brokers())
                .allMatch(broker -> cluster.local().awaitEnd(broker, ItCluster.TIMEOUT.toMillis()));
    }

    private void prepare(String kafka, int controller) throws Exception {
        migration = new OneStop(cluster, directory, List.of(), List.of(controller)).to(kafka);
        migration.export().succeeded();
        for (int node : migration.nodes()) {
            (node == DEDICATED ? migration.applyWithTrial(node) : migration.apply(node)).succeeded();
        }
        if (controller == DEDICATED) {
            migration.start(controller);
        }
        migration.replaceDisk(3);
    }

    /** Kafka elects in the batch that unfences a broker, so one that serves and does not lead was passed over. */
    private void awaitLeader(TopicPartition partition, Optional<Integer> leader) {
        cluster.awaitMetadata(
                "the leader " + leader + " of " + partition,
                partition.topic(),
                partitions -> partitions.getFirst().leaderId.equals(leader));
    }

    /** After this last step of the guide, the cluster must still match the export. */
    private void upgradeFeatures() throws Exception {
        try (Admin admin = cluster.admin()) {
            var supported = admin.describeFeatures().featureMetadata().get().supportedFeatures();
            Map<String, FeatureUpdate> updates = Maps.toMap(
                    List.of("metadata.version", "eligible.leader.replicas.version"),
                    name -> new FeatureUpdate(supported.get(name).maxVersion(), FeatureUpdate.UpgradeType.UPGRADE));
            admin.updateFeatures(updates, new UpdateFeaturesOptions()).all().get();
        }
    }

    private void assertNothingIsLost() throws Exception {
        for (TopicPartition partition : PARTITIONS) {
            cluster.awaitMetadata(
                    "all replicas of " + partition + " in sync",
                    partition.topic(),
                    partitions -> partitions.getFirst().inSyncReplicaIds.containsAll(partitions.getFirst().replicaIds));
        }
        migration.verify().succeeded();
        assertThat(ClusterContents.records(cluster, PARTITIONS))
                .hasSameSizeAs(PARTITIONS)
                .isEqualTo(records);
    }

    /** The controller stores the exported value again, but brokers refuse to go from four threads to one. */
    private void assertVerifyNoticesARejectedSetting() throws Exception {
        try (Admin controller = Admin.create(Map.of("bootstrap.controllers", migration.addressOf(DEDICATED)))) {
            for (String threads : List.of("2", "4")) {
                setFetchers(controller, threads);
                cluster.awaitConfig(
                        ConfigResource.Type.BROKER,
                        "1",
                        config -> config.get(FETCHERS).value().equals(threads));
            }
            setFetchers(controller, "1");
        }
        assertThat(migration.verify().output()).contains("not-in-force", FETCHERS + " of broker 1 is 4");
    }

    private static void setFetchers(Admin admin, String threads) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(new ConfigEntry(FETCHERS, threads), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }
}
