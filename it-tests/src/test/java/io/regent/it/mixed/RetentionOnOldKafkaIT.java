package io.regent.it.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker of Apache Kafka 3.0, which has KAFKA-17584, keeps records for 2,160 hours beside a broker of Regent. */
@Tag("thorough")
class RetentionOnOldKafkaIT {
    private static final int REGENT = 1;
    private static final int KAFKA = 2;
    private static final String REMEDY = "log.retention.ms=7776000000";

    @AutoClose
    private MixedCluster mixed;

    private ItCluster cluster;
    private TypedCommands commands;

    @BeforeEach
    void start() throws Exception {
        mixed = MixedCluster.startWithController(
                REGENT,
                2,
                new MixedLauncher().kafka("kafka-3.0", KAFKA),
                Map.of("log.retention.check.interval.ms", "200", "min.insync.replicas", "1"),
                nodes -> {
                    // Regent's own file gives no hint of the risk.
                    nodes.configure(KAFKA, "log.retention.hours=2160");
                    nodes.startZooKeeper();
                });
        cluster = mixed.nodes();
        commands = new TypedCommands("-b 127.0.0.1:" + cluster.portOf(KAFKA));
    }

    @Test
    void neitherACommandNorARequestToRegentMakesKafkaForgetItsRetention() throws Exception {
        TypedCommands ofFile = new TypedCommands(
                cluster.local().files().properties(NodeName.broker(REGENT)).toString());
        for (String scope : List.of("--all-brokers", "--broker 2")) {
            assertThat(commands.fail("config set " + scope + " message.max.bytes=2MB --execute"))
                    .contains("broker 2", "KAFKA-17584", REMEDY);
        }
        assertThat(replaceDefaultsThrough(REGENT).message()).contains("broker 2", REMEDY);
        assertThat(commands.succeed("config describe")).doesNotContain("message.max.bytes");
        assertThat(ofFile.succeed("check")).contains("KAFKA-17584", "brokers [2]", REMEDY);
        commands.succeed("config set --broker 1 message.max.bytes=2MB --execute");

        new TypedCommands("-b 127.0.0.1:" + cluster.portOf(REGENT))
                .succeed("config set --all-brokers message.max.bytes=3MB " + REMEDY + " --execute");

        commands.succeed("config set --broker 2 message.max.bytes=4MB --execute");
        assertThat(commands.fail("config delete --all-brokers log.retention.ms --execute"))
                .contains(REMEDY);
        assertThat(replaceDefaultsThrough(REGENT).message()).contains(REMEDY);
        assertThat(ofFile.succeed("check")).doesNotContain("KAFKA-17584");
        assertThatASilentBrokerNeedsARetentionInMilliseconds();
    }

    private void assertThatASilentBrokerNeedsARetentionInMilliseconds() throws Exception {
        commands.succeed("config set --broker 2 " + REMEDY + " --execute");
        try (ZooKeeperView view = cluster.zooKeeper()) {
            String registration = new String(view.client().getData("/brokers/ids/2", false, null), UTF_8)
                    .replace(":" + cluster.portOf(KAFKA) + '"', ":" + TestPorts.next() + '"');
            view.client()
                    .create(
                            "/brokers/ids/7",
                            registration.getBytes(UTF_8),
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.EPHEMERAL);

            await().atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(commands.fail("config delete --all-brokers log.retention.ms"))
                            .contains("broker 7", "KAFKA-17584"));
            assertThat(replaceDefaultsThrough(REGENT).message()).contains("broker 7", "unknown");
            commands.succeed("config set --all-brokers message.max.bytes=5MB");
            new TypedCommands("-b 127.0.0.1:" + cluster.portOf(REGENT))
                    .succeed("config set --all-brokers message.max.bytes=5MB");

            // With a tag, the silent broker is Regent's, which does not have the bug.
            view.client()
                    .multi(List.of(
                            Op.delete("/brokers/ids/7", -1),
                            Op.create(
                                    "/brokers/ids/8",
                                    registration.getBytes(UTF_8),
                                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                    CreateMode.EPHEMERAL),
                            Op.create(
                                    RegistrationTagZnode.sequencePath(8),
                                    new byte[0],
                                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                    CreateMode.EPHEMERAL_SEQUENTIAL)));
            assertThat(replaceDefaultsThrough(REGENT)).matches(ApiError::isSuccess);
        }
    }

    /** This checks Kafka itself, which deletes nothing in its first 30 seconds. */
    @Test
    @Tag("long")
    void kafkaKeepsItsRecordsAfterTheChangesThatAreAllowedAndLosesThemAfterAnother() throws Exception {
        for (String topic : List.of("kept", "expired")) {
            cluster.create(ItCluster.placed(topic, List.of(List.of(KAFKA))));
        }
        write("kept", 20);
        cluster.shutDown(KAFKA);
        cluster.awaitUnregistered(KAFKA);
        assertThat(replaceDefaultsThrough(REGENT).isSuccess()).isTrue();
        cluster.startBroker(KAFKA);
        cluster.awaitServing(KAFKA);
        commands.succeed("config set --broker 2 leader.replication.throttled.rate=50MB num.io.threads=6 --execute");
        commands.succeed("config delete --broker 2 leader.replication.throttled.rate --execute");
        commands.succeed("topic alter kept -c max.message.bytes=3MB --execute");
        assertRetentionKeepsTheRecord();
        commands.succeed("config set --all-brokers message.max.bytes=3MB " + REMEDY + " --execute");
        assertRetentionKeepsTheRecord();

        assertThat(replaceDefaultsThrough(KAFKA).isSuccess()).isTrue();

        await().atMost(ItCluster.TIMEOUT).until(() -> startOf("kept") == 1);
    }

    /** Between two deletions in one topic, retention has visited the other. */
    private void assertRetentionKeepsTheRecord() throws Exception {
        for (int round = 0; round < 2; round++) {
            long offset = write("expired", 100);
            await().atMost(ItCluster.TIMEOUT).until(() -> startOf("expired") > offset);
        }
        assertThat(startOf("kept")).isZero();
    }

    private ApiError replaceDefaultsThrough(int broker) throws IOException {
        var all = new ConfigResource(ConfigResource.Type.BROKER, "");
        var config = new AlterConfigsRequest.Config(
                List.of(new AlterConfigsRequest.ConfigEntry("message.max.bytes", "2000000")));
        try (BrokerProbe probe = cluster.probe(NodeName.broker(broker), ItCluster.TIMEOUT)) {
            return probe.send(new AlterConfigsRequest.Builder(Map.of(all, config), false), AlterConfigsResponse.class)
                    .errors()
                    .get(all);
        }
    }

    private long write(String topic, int ageInDays) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "enable.idempotence", false);
        long time = System.currentTimeMillis() - Duration.ofDays(ageInDays).toMillis();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, 0, time, "key", "value"))
                    .get()
                    .offset();
        }
    }

    private long startOf(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Admin admin = cluster.admin()) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }
}
