package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The write fence of a whole broker, with its registration and its controller. */
class FencedBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String TOPIC = "orders";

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

    @Test
    void aReportedBrokerRefusesWritesUntilTheReportsAreWithdrawn() throws Exception {
        startLeader(1);
        long epoch = epochOf(1);

        try (ZooKeeper witnesses = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {})) {
            for (int witness : List.of(8, 9)) {
                String report = SilenceZnodes.path(new SilenceZnodes.Report(witness, Map.of(1, false)));
                for (String path : List.of(SilenceZnodes.witnessPath(witness), report)) {
                    witnesses.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                }
            }
            await().atMost(PATIENCE).until(() -> write() == Errors.NOT_LEADER_OR_FOLLOWER);
        }

        await().atMost(PATIENCE).until(() -> write() == Errors.NONE);
        assertThat(epochOf(1)).isGreaterThan(epoch);
    }

    @Test
    void aBrokerWhoseRegistrationWasRemovedAcceptsWritesAgain() throws Exception {
        BrokerServer controller = cluster.start(1);
        await().atMost(PATIENCE).until(() -> controller.controllerId().isPresent());
        startLeader(2);

        zooKeeper.delete("/brokers/ids/2", -1);

        await().atMost(PATIENCE).until(() -> zooKeeper.exists("/brokers/ids/2", false) != null);
        await().atMost(PATIENCE).until(() -> write() == Errors.NONE);
    }

    private void startLeader(int id) throws Exception {
        BrokerServer leader = cluster.start(id, Map.of("controlled.shutdown.enable", "false"));
        try (Admin admin = TestCluster.admin(leader)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(id)))))
                    .all()
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", TestCluster.address(leader), "acks", "1", "retries", "0"),
                new StringSerializer(),
                new StringSerializer());
        await().atMost(PATIENCE).until(() -> write() == Errors.NONE);
    }

    private Errors write() throws InterruptedException {
        try {
            producer.send(new ProducerRecord<>(TOPIC, "value")).get();
            return Errors.NONE;
        } catch (ExecutionException e) {
            return Errors.forException(e.getCause());
        }
    }

    private long epochOf(int id) throws Exception {
        return zooKeeper.exists("/brokers/ids/" + id, false).getCzxid();
    }
}
