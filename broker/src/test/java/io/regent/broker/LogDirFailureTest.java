package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.testing.Violates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Log directories and single logs that fail in a running broker. */
@Tag("thorough")
class LogDirFailureTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int HEALTHY = 1;
    private static final int BROKEN = 2;

    /** A directory that cannot be written is noticed with the next checkpoint. */
    private static final Map<String, String> EARLY_CHECKPOINTS =
            Map.of("replica.high.watermark.checkpoint.interval.ms", "200");

    @TempDir
    private Path dir;

    private TestCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theLeadersInAFailedDirectoryMoveToOthersAndTheRestStays() throws Exception {
        BrokerServer healthy = cluster.start(HEALTHY);
        Path failing = dir.resolve("failing");
        Path sound = dir.resolve("sound");
        cluster.start(
                BROKEN,
                Map.of("log.dirs", failing + "," + sound, "replica.high.watermark.checkpoint.interval.ms", "200"));
        try (Admin admin = TestCluster.admin(healthy)) {
            create(admin, 4);
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(partitionsIn(admin, failing)).hasSize(2);
                assertThat(partitionsIn(admin, sound)).hasSize(2);
            });
            Set<Integer> lost = partitionsIn(admin, failing);
            try (var zooKeeper = CuratorFrameworkFactory.newClient(cluster.zooKeeperConnect(), new RetryOneTime(100))) {
                zooKeeper.start();
                // The broker must reach the controller even so.
                zooKeeper.delete().forPath("/log_dir_event_notification");
            }

            breakDown(failing);

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(partitions(admin))
                            .filteredOn(partition -> lost.contains(partition.partition()))
                            .allMatch(isLedBy(HEALTHY))
                            .allSatisfy(partition -> assertThat(partition.isr())
                                    .extracting(Node::id)
                                    .containsExactly(HEALTHY)));
            assertThat(partitions(admin))
                    .filteredOn(partition -> !lost.contains(partition.partition()))
                    .allMatch(isLedBy(BROKEN));
        }
    }

    @Test
    void aBrokerWithoutAnyDirectoryLeftStopsWithTheReasonAndOthersLead() throws Exception {
        BrokerServer healthy = cluster.start(HEALTHY);
        BrokerServer broken = cluster.start(BROKEN, EARLY_CHECKPOINTS);
        try (Admin admin = TestCluster.admin(healthy)) {
            create(admin, 2);
            assertThat(broken.failure()).isEmpty();

            breakDown(cluster.logs(BROKEN));

            assertThat(CompletableFuture.runAsync(broken::awaitTermination)).succeedsWithin(PATIENCE);
            assertThat(broken.failure()).hasValue("all log directories have failed: " + cluster.logs(BROKEN));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(partitions(admin)).allMatch(isLedBy(HEALTHY)));
            assertThat(admin.describeCluster().nodes().get(10, TimeUnit.SECONDS))
                    .extracting(Node::id)
                    .containsExactly(HEALTHY);
        }
    }

    @Test
    @Violates("would follow epoch 99")
    void aLogThatViolatesAnInvariantLosesItsLeadershipButNotItsFiles() throws Exception {
        BrokerServer healthy = cluster.start(HEALTHY);
        BrokerServer broken = cluster.start(BROKEN);
        try (Admin admin = TestCluster.admin(healthy);
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", TestCluster.address(healthy)),
                        new StringSerializer(),
                        new StringSerializer())) {
            create(admin, 2);
            assertThat(send(producer, 0)).isZero();
            PartitionLog log = BrokerParts.find(broken, LogManager.class)
                    .getLog(new TopicPartition("orders", 0))
                    .orElseThrow();
            Path segment = log.store().active().log().file().toPath();
            byte[] stored = Files.readAllBytes(segment);

            // This stands for a bug that records an epoch which has not begun. The next append finds it.
            log.assignEpochStartOffset(99, 1);

            assertThat(send(producer, 0)).isEqualTo(1);
            assertThat(send(producer, 1)).isZero();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(partitions(admin))
                            .extracting(TopicPartitionInfo::leader)
                            .extracting(Node::id)
                            .containsExactly(HEALTHY, BROKEN));
            broken.shutdown();
            assertThat(segment).hasBinaryContent(stored);

            cluster.start(BROKEN);

            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> partitions(admin).getFirst().isr().size() == 2);
            assertThat(segment)
                    .hasSameBinaryContentAs(
                            cluster.logs(HEALTHY).resolve("orders-0").resolve(segment.getFileName()));
        }
    }

    /** Returns the offset of the new record. */
    private static long send(KafkaProducer<String, String> producer, int partition) throws Exception {
        return producer.send(new ProducerRecord<>("orders", partition, "key", "value"))
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .offset();
    }

    /** Each partition has both brokers as replicas, and is led by the one that will fail. */
    private static void create(Admin admin, int partitions) throws Exception {
        Map<Integer, List<Integer>> replicas = new TreeMap<>();
        for (int i = 0; i < partitions; i++) {
            replicas.put(i, List.of(BROKEN, HEALTHY));
        }
        await("both brokers are live")
                .atMost(PATIENCE)
                .until(() -> admin.describeCluster().nodes().get().size() == 2);
        admin.createTopics(List.of(new NewTopic("orders", replicas))).all().get(20, TimeUnit.SECONDS);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> partitions(admin).stream().allMatch(isLedBy(BROKEN)));
    }

    private static Predicate<TopicPartitionInfo> isLedBy(int broker) {
        return partition -> partition.leader() != null && partition.leader().id() == broker;
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        return admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get(10, TimeUnit.SECONDS)
                .get("orders")
                .partitions();
    }

    private static Set<Integer> partitionsIn(Admin admin, Path directory) throws Exception {
        return admin
                .describeLogDirs(List.of(BROKEN))
                .allDescriptions()
                .get(10, TimeUnit.SECONDS)
                .get(BROKEN)
                .get(directory.toString())
                .replicaInfos()
                .keySet()
                .stream()
                .map(TopicPartition::partition)
                .collect(Collectors.toSet());
    }

    /** A file where the directory was: nothing can be created in it any more, not even by an administrator. */
    private static void breakDown(Path directory) throws IOException {
        Files.move(directory, directory.resolveSibling(directory.getFileName() + "-gone"));
        Files.createFile(directory);
    }
}
