package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.SilenceZnodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The write fence of a whole broker, with its registration and its controller. */
@Tag("thorough")
class FencedBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String REPLICATED = "replicated";
    private static final String UNREPLICATED = "unreplicated";

    @TempDir
    private Path dir;

    private TestCluster cluster;
    private ZooKeeper zooKeeper;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void connect() throws Exception {
        cluster = new TestCluster(dir);
        zooKeeper = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {});
    }

    @AfterEach
    void close() throws Exception {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        zooKeeper.close();
        cluster.close();
    }

    /** No real controller runs during the reports, so only the fence can make the leader refuse. */
    @Test
    void aReportedBrokerAcceptsWritesOnlyWhileZooKeeperNamesItAsTheLeader() throws Exception {
        startCluster().shutdown();
        await().atMost(PATIENCE).until(() -> zooKeeper.exists(ControllerZnode.PATH, false) == null);
        create(zooKeeper, ControllerZnode.PATH, ControllerZnode.encode(2, 0));
        long epoch = epochOf(1);
        storeLeader(2);

        try (ZooKeeper witnesses = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {})) {
            for (int witness : List.of(8, 9)) {
                create(witnesses, SilenceZnodes.witnessPath(witness), new byte[0]);
                create(witnesses, SilenceZnodes.path(new SilenceZnodes.Report(witness, Map.of(1, false))), new byte[0]);
            }
            await().atMost(PATIENCE).until(() -> write(REPLICATED) == Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(write(UNREPLICATED)).isEqualTo(Errors.NONE);
            storeLeader(1);
            await().atMost(PATIENCE).until(() -> write(REPLICATED) == Errors.NONE);
        }

        storeLeader(2);
        await().atMost(PATIENCE).until(() -> write(REPLICATED) == Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(epochOf(1)).isEqualTo(epoch);
    }

    private void storeLeader(int leader) throws Exception {
        byte[] state = PartitionStateZnode.encode(PartitionState.first(leader, Replicas.of(leader), 1));
        zooKeeper.setData(PartitionStateZnode.path(REPLICATED, 0), state, -1);
    }

    @Test
    void aBrokerWhoseRegistrationWasRemovedAcceptsWritesAgain() throws Exception {
        startCluster();

        zooKeeper.delete("/brokers/ids/1", -1);

        await().atMost(PATIENCE).until(() -> zooKeeper.exists("/brokers/ids/1", false) != null);
        await().atMost(PATIENCE).until(() -> write(REPLICATED) == Errors.NONE && write(UNREPLICATED) == Errors.NONE);
    }

    /** Starts the brokers 1 and 2, and returns the only node that can be the controller. Broker 1 leads both topics. */
    private BrokerServer startCluster() throws Exception {
        Map<String, String> settings = Map.of("regent.node.roles", "broker", "controlled.shutdown.enable", "false");
        BrokerServer leader = cluster.start(1, settings);
        cluster.start(2, settings);
        BrokerServer controller = cluster.start(3, Map.of("regent.node.roles", "controller"));
        await().atMost(PATIENCE).until(() -> leader.liveBrokerIds().containsAll(List.of(1, 2)));
        try (Admin admin = TestCluster.admin(leader)) {
            admin.createTopics(List.of(
                            new NewTopic(REPLICATED, Map.of(0, List.of(1, 2))),
                            new NewTopic(UNREPLICATED, Map.of(0, List.of(1)))))
                    .all()
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", TestCluster.address(leader), "acks", "1", "retries", "0"),
                new StringSerializer(),
                new StringSerializer());
        await().atMost(PATIENCE).until(() -> write(REPLICATED) == Errors.NONE && write(UNREPLICATED) == Errors.NONE);
        return controller;
    }

    private static void create(ZooKeeper session, String path, byte[] data) throws Exception {
        session.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    }

    private Errors write(String topic) throws InterruptedException {
        try {
            producer.send(new ProducerRecord<>(topic, "value")).get();
            return Errors.NONE;
        } catch (ExecutionException e) {
            return Errors.forException(e.getCause());
        }
    }

    private long epochOf(int id) throws Exception {
        return zooKeeper.exists("/brokers/ids/" + id, false).getCzxid();
    }
}
