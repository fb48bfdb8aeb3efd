package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.LocalAuthority;
import io.regent.local.cluster.NodeName;
import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command that changes a cluster works on two brokers of Apache Kafka 2.4, or says which release it needs. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CommandsOnOldestKafkaIT {
    private static final String PASSWORD = "open-sesame";
    private static final List<Integer> BROKERS = List.of(1, 2);

    @AutoClose
    private MixedCluster mixed;

    private ItCluster cluster;
    private Path directory;
    private TypedCommands brokers;
    private TypedCommands zooKeeper;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        Path store = LocalAuthority.in(Files.createDirectory(directory.resolve("authority")), PASSWORD)
                .issue("CN=broker")
                .writeKeyStore(directory.resolve("broker.jks"), "JKS", PASSWORD);
        Map<String, String> settings = Map.of(
                "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                "super.users", "User:ANONYMOUS",
                "log.retention.hours", "2160",
                "min.insync.replicas", "1",
                "offsets.topic.num.partitions", "1",
                "ssl.keystore.location", store.toString(),
                "ssl.keystore.password", PASSWORD);
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-2.4", 1, 2).zooKeeperOf("kafka-2.4");
        mixed = MixedCluster.startWithController(1, 2, launcher, settings, nodes -> {
            for (int broker : BROKERS) {
                nodes.configure(broker, listeners(nodes.portOf(broker)));
                nodes.shortenSessions(broker);
            }
            nodes.startZooKeeper();
        });
        cluster = mixed.nodes();
        brokers = new TypedCommands("-b " + cluster.bootstrap());
        zooKeeper = new TypedCommands("--zookeeper " + cluster.local().zooKeeperConnect());
        createWithThreeRecords("orders");
    }

    @Test
    void aTopicIsAlteredTrimmedAndDeleted() throws Exception {
        createWithThreeRecords("passing");
        brokers.succeed("topic alter passing -c retention.ms=30d --partitions 2 --execute");
        eventually(() -> assertThat(brokers.succeed("topic describe passing")).contains("2592000000"));
        brokers.succeed("topic alter passing --delete-config retention.ms --execute");
        assertThat(brokers.succeed("topic trim passing:0 --before 1 --execute")).contains("trimmed");
        brokers.succeed("topic trim passing:0 --before 1h --execute");
        assertThat(consume("passing -n 2")).contains("second", "third").doesNotContain("first");
        brokers.succeed("topic delete passing");
        cluster.awaitDeleted("passing");
    }

    @Test
    void aGroupIsResetRestoredAndDeleted() throws Exception {
        assertThat(consume("orders -g billing -n 1")).contains("first");
        String saved = brokers.succeed("group save billing");
        brokers.succeed("group reset billing -t orders --to 2 --execute");
        assertThat(brokers.succeed("group save billing")).contains("orders,0,2");
        brokers.succeed(
                "group restore " + Files.writeString(directory.resolve("saved.csv"), saved) + " -g billing --execute");
        assertThat(brokers.succeed("group save billing")).contains("orders,0,1");
        brokers.succeed("group delete billing --execute");
        brokers.succeed("group reset audit -t orders --to 1h --execute");
        brokers.succeed("group delete audit -t orders --execute");
        assertThat(brokers.succeed("group list")).doesNotContain("billing");
    }

    @Test
    void aUserAndHerRightsAreAddedAndDeleted() throws Exception {
        String add = "user add alice --password-file " + Files.writeString(directory.resolve("password"), PASSWORD);
        assertThat(brokers.fail(add)).contains("--zookeeper");
        zooKeeper.succeed(add);
        String rights = " -u alice --producer --consumer -t orders -g billing";
        brokers.succeed("acl add" + rights + " --execute");
        brokers.succeed("acl explain" + rights);
        brokers.succeed("acl delete" + rights + " --execute");
        assertThat(brokers.succeed("acl list")).doesNotContain("alice");
        zooKeeper.succeed("user delete alice");
    }

    @ParameterizedTest
    @CsvSource({
        "--all-brokers, message.max.bytes, 2000000",
        "--broker 1, leader.replication.throttled.rate, 50000000",
        "--broker 1 --loggers, kafka.server.ReplicaManager, DEBUG"
    })
    void aSettingIsSetAndDeleted(String scope, String key, String value) {
        brokers.succeed("config set " + scope + " " + key + "=" + value + " --execute");
        assertThat(brokers.succeed("config describe " + scope)).contains(key);
        brokers.succeed("config delete " + scope + " " + key + " --execute");
        assertThat(brokers.succeed("config describe " + scope)).doesNotContain(key);
    }

    @Test
    void deletingADefaultOfTopicsWarnsThatItStaysInForce() {
        brokers.succeed("config set --broker 2 log.retention.ms=30d --execute");
        assertThat(brokers.succeed("config delete --broker 2 log.retention.ms --execute"))
                .contains("until it restarts");
    }

    @Test
    void aCertificateIsRenewed() {
        assertThat(brokers.succeed("config renew-certificate --broker 1 --execute"))
                .contains("listener.name.ssl.ssl.keystore.location");
    }

    @ParameterizedTest
    @CsvSource({
        "quota set -u alice --producer-byte-rate 10kB --execute, Kafka 2.6",
        "quota delete -u alice --execute, Kafka 2.6",
        "transaction abort orders:0 --start-offset 0 --execute, Kafka 3.0",
        "feature enable group.version, Regent",
        "config set --group billing consumer.session.timeout.ms=50s --execute, Kafka 4"
    })
    void aCommandWhoseRequestIsMissingSaysWhatItNeeds(String words, String needed) {
        assertThat(brokers.fail(words)).contains(needed);
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void underRegentsControllerReplicasAreMovedAndBrokersMaintained() throws Exception {
        try (ControllerNode controller = ControllerNode.likeBrokers(mixed, directory, listeners(TestPorts.next()))) {
            controller.start();
            zooKeeper.succeed("maintenance enter 2");
            zooKeeper.succeed("maintenance leave 2");
            cluster.create(ItCluster.placed("moved", List.of(List.of(1))));
            produce("moved", ("v".repeat(100_000) + "\n").repeat(100));
            Path plan = directory.resolve("plan.json");
            zooKeeper.succeed("replicas plan --topic moved --replication-factor 2 --output " + plan);
            assertThat(zooKeeper.succeed("replicas apply " + plan + " --rate 10kB"))
                    .contains("copies fit on broker 2");
            zooKeeper.succeed("replicas pause");
            zooKeeper.succeed("replicas resume");
            zooKeeper.succeed("replicas cancel");
            eventually(() -> assertThat(zooKeeper.succeed("replicas status")).contains("cancelled"));
            zooKeeper.succeed("replicas plan --topic moved --replication-factor 2 --output " + plan);
            zooKeeper.succeed("replicas apply " + plan + " --rate 10MB --wait");
            cluster.awaitIsr("moved", 2);
            cluster.reassign("moved", List.of(BROKERS.reversed()));
            cluster.awaitReassigned("moved", List.of(BROKERS.reversed()));
            eventually(() -> {
                brokers.succeed("replicas elect --execute");
                assertThat(cluster.leaderOf("moved", 0)).isEqualTo(2);
            });
            zooKeeper.succeed("replicas release 2");
            controller.stop();
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aBackupIsRestored() throws Exception {
        Path backup = directory.resolve("backup");
        zooKeeper.succeed("backup create --output " + backup);
        BROKERS.forEach(cluster::kill);
        String connect = cluster.local().zooKeeperConnect() + "/restored";
        TypedCommands restored = new TypedCommands("--zookeeper " + connect + " --execute");
        restored.succeed("backup begin " + backup);
        restored.succeed("backup cancel");
        restored.succeed("backup begin " + backup);
        StringBuilder files = new StringBuilder(backup.toString());
        for (int broker : BROKERS) {
            cluster.configure(broker, "zookeeper.connect=" + connect);
            Path listing = directory.resolve("logs-" + broker);
            new TypedCommands("--output " + listing)
                    .succeed("backup logs " + cluster.local().files().properties(NodeName.broker(broker)));
            files.append(' ').append(listing);
        }
        restored.succeed("backup restore " + files);
        BROKERS.forEach(broker -> cluster.local().start(NodeName.broker(broker)));
        eventually(() -> restored.succeed("backup finish " + files));
        assertThat(consume("orders -n 3")).contains("first", "second", "third");
    }

    private static String listeners(int port) {
        return "listeners=PLAINTEXT://127.0.0.1:" + port + ",SSL://127.0.0.1:" + TestPorts.next();
    }

    private void createWithThreeRecords(String topic) throws Exception {
        brokers.succeed("topic create " + topic + " --partitions 1 --replication-factor 2");
        produce(topic, "first\nsecond\nthird\n");
    }

    private void produce(String topic, String lines) throws Exception {
        PeerProcess.run(PeerProcess.regentCommand(List.of(), "produce", topic, "-b", cluster.bootstrap()), lines)
                .succeeded();
    }

    private String consume(String words) throws Exception {
        return PeerProcess.regent(("consume " + words + " " + brokers.options()).split(" "));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(ItCluster.TIMEOUT.multipliedBy(2)).untilAsserted(assertion);
    }
}
