package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.cluster.ClusterSession;
import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("thorough")
class LostZooKeeperTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /**
     * More than a broker and its topics cause: until then ZooKeeper refuses clients that have seen more than it has.
     */
    private static final int TRANSACTIONS = 1_000;

    private static final String KEPT = "kept";
    private static final String FLEETING = "fleeting";

    @TempDir
    private Path dir;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.regent");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @Test
    void aBrokerDeletesNothingWhenZooKeeperStartsEmptyAndReturnsWhenItHasTheDataAgain() throws Exception {
        int port = TestPorts.next();
        TestCluster cluster = new TestCluster(dir);
        TestingServer first = zooKeeper("first", port);
        BrokerServer broker = cluster.start(
                1,
                Map.of(
                        "zookeeper.connect",
                        first.getConnectString(),
                        "zookeeper.session.timeout.ms",
                        "3000",
                        "log.retention.ms",
                        "1000",
                        "log.retention.check.interval.ms",
                        "200",
                        "log.initial.task.delay.ms",
                        "0"));
        try (Admin admin = TestCluster.admin(broker);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client(broker), new StringSerializer(), new StringSerializer())) {
            NewTopic kept = new NewTopic(KEPT, 1, (short) 1)
                    .configs(Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT));
            admin.createTopics(List.of(kept, new NewTopic(FLEETING, 1, (short) 1)))
                    .all()
                    .get(20, TimeUnit.SECONDS);
            producer.send(new ProducerRecord<>(KEPT, "key", "value")).get(20, TimeUnit.SECONDS);

            first.stop();
            try (TestingServer second = zooKeeper("second", port)) {
                await().atMost(PATIENCE).until(() -> errors() == 1);
                assertThat(log.list)
                        .anyMatch(event -> event.getFormattedMessage().contains("seen newer data"));
                // Each is deleted by a check that came after it.
                for (int i = 1; i <= 3; i++) {
                    producer.send(new ProducerRecord<>(FLEETING, "key", "value"))
                            .get(20, TimeUnit.SECONDS);
                    long end = i;
                    await().atMost(PATIENCE).until(() -> start(admin, FLEETING) == end);
                }
                assertThat(start(admin, KEPT)).isZero();
                assertThat(rootsOf(second)).doesNotContain("brokers", "controller", "config");
            }

            // Only a ZooKeeper that has as much as the broker has seen lets its client in.
            TestingServer elsewhere = zooKeeper("first", TestPorts.next());
            fill(elsewhere);
            elsewhere.stop();
            first.restart();
            await().atMost(PATIENCE).until(() -> canCreate(admin, "new"));
            assertThat(start(admin, KEPT)).isZero();
            assertThat(errors()).isOne();
        } finally {
            cluster.close();
            first.close();
        }
    }

    /** An attempt that has timed out may have created the topic. */
    private static boolean canCreate(Admin admin, String topic) throws Exception {
        try {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get(5, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicExistsException;
        }
    }

    private long errors() {
        return log.list.stream()
                .filter(event ->
                        event.getLevel() == Level.ERROR && event.getLoggerName().equals(ClusterSession.class.getName()))
                .count();
    }

    private TestingServer zooKeeper(String name, int port) throws Exception {
        Path data = Files.createDirectories(dir.resolve(name));
        return TestCluster.newZooKeeper(data.toFile(), port);
    }

    private static void fill(TestingServer server) throws Exception {
        try (ZooKeeper client = new ZooKeeper(server.getConnectString(), 10_000, event -> {})) {
            CountDownLatch created = new CountDownLatch(TRANSACTIONS);
            for (int i = 0; i < TRANSACTIONS; i++) {
                client.create(
                        "/other" + i,
                        null,
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (rc, path, context, name) -> created.countDown(),
                        null);
            }
            assertThat(created.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static List<String> rootsOf(TestingServer server) throws Exception {
        try (ZooKeeper client = new ZooKeeper(server.getConnectString(), 10_000, event -> {})) {
            return client.getChildren("/", false);
        }
    }

    private static long start(Admin admin, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get(20, TimeUnit.SECONDS)
                .offset();
    }

    private static Properties client(BrokerServer broker) {
        Properties properties = new Properties();
        properties.setProperty("bootstrap.servers", TestCluster.address(broker));
        return properties;
    }
}
