package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.node.RegentLauncher;
import io.regent.metadata.PartitionState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers, each on a small file system of its own. */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FullDiskIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final List<List<Integer>> REPLICAS = List.of(BROKERS, List.of(2, 3, 1), List.of(3, 1, 2));
    private static final int RECORD_BYTES = 256 << 10;
    private static final List<Path> MOUNTED = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static ItCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        for (int broker : BROKERS) {
            Path disk = Files.createDirectory(diskOf(broker));
            assumeTrue(
                    PeerProcess.run(List.of("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()), "")
                                    .exitCode()
                            == 0,
                    "Mounting a tmpfs needs Linux and root");
            MOUNTED.add(disk);
        }
        // The lag time does not end within a test, so only a shortage can shrink an ISR.
        cluster = ItCluster.startZooKeeperFor(
                BROKERS.size(),
                Map.of(
                        "min.insync.replicas",
                        "2",
                        "replica.lag.time.max.ms",
                        "300000",
                        "transaction.state.log.num.partitions",
                        "1"),
                new RegentLauncher());
        for (int broker : BROKERS) {
            cluster.configure(broker, "log.dirs=" + diskOf(broker));
        }
        cluster.restore();
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            if (cluster != null) {
                cluster.close();
            }
        } finally {
            for (Path disk : MOUNTED) {
                PeerProcess.run(List.of("umount", "--lazy", disk.toString()), "");
            }
        }
    }

    @Test
    @Order(1)
    void producersWaitAtTheReserveWhileAllElseWorksAndResumeAfterATrim() throws Exception {
        cluster.create(ItCluster.placed("orders", REPLICAS));
        cluster.create(new NewTopic("flood", 1, (short) 3));
        TopicPartition flood = new TopicPartition("flood", 0);
        try (AckedLoad orders = AckedLoad.throughAnOutage(cluster, "orders");
                Admin admin = cluster.admin();
                var careless = producer(Map.of("enable.idempotence", "false", "retries", "0"));
                var transactional = producer(Map.of("transactional.id", "open", "transaction.timeout.ms", "600000"))) {
            transactional.initTransactions();
            transactional.beginTransaction();
            transactional.send(new ProducerRecord<>("flood", new byte[1])).get();

            floodUntil(careless, 14 << 20);
            awaitHealth("will refuse producers at its reserve");
            floodUntil(careless, 0);
            awaitHealth("refuses producers to keep its reserve");

            transactional.commitTransaction();
            admin.alterConsumerGroupOffsets("readers", Map.of(flood, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            assertThat(orders.readAll()).isNotEmpty();
            cluster.awaitIsr("flood", 3);

            // The newest records stay, although all would fit into one segment of segment.bytes.
            admin.deleteRecords(Map.of(flood, RecordsToDelete.beforeOffset(180)))
                    .all()
                    .get();
            orders.awaitMore(100);
            orders.stopAndVerify();
        }
        assertThat(cluster.linesWith("has reached its reserve")).isNotEmpty();
        assertNoDirectoryFailed();
    }

    @Test
    @Order(2)
    void othersTakeOverFromABrokerWhoseDiskSomethingElseFillsAndItReturnsByItself() throws Exception {
        cluster.create(ItCluster.placed("payments", REPLICAS));
        cluster.electPreferredLeaders("payments");
        try (AckedLoad payments = AckedLoad.throughAnOutage(cluster, "payments")) {
            // All indexes have their first block after this many records.
            payments.awaitMore(1_000);
            Path filler = fill(1);

            cluster.awaitIsr("payments", 2);
            payments.awaitMore(100);
            assertThat(cluster.leaderOf("payments", 0)).isNotEqualTo(1);

            Files.delete(filler);
            cluster.awaitIsr("payments", 3);
            cluster.electPreferredLeaders("payments");
            payments.stopAndVerify();
        }
        assertNoDirectoryFailed();
    }

    @Test
    @Order(3)
    void aPreferredElectionPassesOverABrokerOnlyWhileItIsShortOfSpace() throws Exception {
        TopicPartition partition = new TopicPartition("views", 0);
        cluster.create(ItCluster.placed("views", List.of(BROKERS)));
        Path filler = diskOf(1).resolve("filler");
        try (AckedLoad views = AckedLoad.throughAnOutage(cluster, "views");
                Admin admin = cluster.admin()) {
            // Most of the reserve stays free, so the broker resigns but continues to follow.
            Files.write(filler, new byte[(int) diskOf(1).toFile().getUsableSpace() - (5 << 20)]);

            // On a busy machine an election may go ahead without the leader's report, and the broker then resigns
            // again.
            await().atMost(ItCluster.TIMEOUT).untilAsserted(() -> {
                PartitionState before = cluster.awaitState(
                        "broker 1 follows",
                        "views",
                        state -> state.leader() != 1 && state.isr().contains(1));
                views.awaitMore(100);

                var refusals = admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                        .partitions()
                        .get();

                assertThat(refusals.get(partition)).containsInstanceOf(PreferredLeaderNotAvailableException.class);
                assertThat(cluster.awaitState("a state", "views", state -> true))
                        .isEqualTo(before);
            });
        } finally {
            Files.deleteIfExists(filler);
        }
        cluster.electPreferredLeaders("views");
    }

    @Test
    @Order(4)
    void brokersStartWithoutAFreeByteOrABallastAndADeletionMakesRoomForANewTopic() throws Exception {
        cluster.create(ItCluster.placed("invoices", REPLICAS));
        cluster.create(ItCluster.placed("large", List.of(BROKERS)));
        try (AckedLoad invoices = AckedLoad.throughAnOutage(cluster, "invoices");
                var large = producer(Map.of())) {
            for (int i = 0; i < 60; i++) {
                large.send(new ProducerRecord<>("large", new byte[RECORD_BYTES]))
                        .get();
            }
            invoices.awaitMore(100);
            cluster.shutDown(1);
            cluster.kill(2);
            cluster.kill(3);
            for (int broker : BROKERS) {
                Files.deleteIfExists(diskOf(broker).resolve(".ballast"));
                fill(broker);
            }

            cluster.restore();
            try (Admin admin = cluster.admin()) {
                admin.createTopics(Set.of(ItCluster.placed("late", REPLICAS)))
                        .all()
                        .get();
                cluster.awaitState("no broker has room for the log", "late", state -> state.leader() < 0);
                admin.deleteTopics(Set.of("large")).all().get();
            }
            cluster.awaitIsr("late", 3);

            invoices.awaitMore(100);
            invoices.stopAndVerify();
        }
        assertNoDirectoryFailed();
    }

    @Test
    @Order(5)
    void aShortageConcernsOnlyThePartitionsOnItsDisk() throws Exception {
        cluster.create(ItCluster.placed("clicks", List.of(BROKERS)));
        for (int broker : List.of(2, 3)) {
            cluster.shutDown(broker);
            cluster.configure(broker, "log.dirs=" + diskOf(broker) + "," + directory.resolve("large-" + broker));
            // A third of the reserve stays free.
            Files.write(
                    diskOf(broker).resolve("more"),
                    new byte[(int) diskOf(broker).toFile().getUsableSpace() - (2 << 20)]);
        }
        cluster.restore();
        cluster.awaitIsr("clicks", 3);
        // New logs go to the directories that have room.
        cluster.create(ItCluster.placed("elsewhere", REPLICAS));

        try (var careless = producer(Map.of("enable.idempotence", "false", "retries", "0"));
                var patient = producer(Map.of("delivery.timeout.ms", "30000"))) {
            assertThatThrownBy(() -> careless.send(new ProducerRecord<>("clicks", new byte[1]))
                            .get())
                    .hasCauseInstanceOf(NotEnoughReplicasException.class);
            for (int partition = 0; partition < REPLICAS.size(); partition++) {
                patient.send(new ProducerRecord<>("elsewhere", partition, null, new byte[1]))
                        .get();
                assertThat(cluster.leaderOf("elsewhere", partition))
                        .isEqualTo(REPLICAS.get(partition).getFirst());
            }

            Files.delete(diskOf(2).resolve("more"));
            patient.send(new ProducerRecord<>("clicks", new byte[1])).get();
        }
    }

    /** Writes until no more than this is free, or the reserve refuses a record. */
    private static void floodUntil(KafkaProducer<byte[], byte[]> producer, long freeBytes) {
        await().atMost(ItCluster.TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            try {
                producer.send(new ProducerRecord<>("flood", new byte[RECORD_BYTES]))
                        .get();
                return diskOf(1).toFile().getUsableSpace() <= freeBytes;
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(RetriableException.class);
                // A first leader may refuse a record just before a broker with more room takes over.
                return e.getCause() instanceof NotEnoughReplicasException
                        && cluster.linesWith("has reached its reserve").size() >= 2;
            }
        });
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(cluster.clientSettings());
        all.putAll(settings);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static void awaitHealth(String clause) {
        await().atMost(ItCluster.TIMEOUT)
                .until(
                        () -> Commands.run("health", "-b", cluster.bootstrap()).output(),
                        output -> output.contains(clause));
    }

    private static void assertNoDirectoryFailed() {
        assertThat(cluster.linesWith("Disk error")).isEmpty();
        assertThat(BROKERS).noneMatch(cluster::isDead);
    }

    private static Path fill(int broker) {
        Path filler = diskOf(broker).resolve("filler");
        byte[] block = new byte[RECORD_BYTES];
        try (OutputStream out = Files.newOutputStream(filler)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            return filler;
        }
    }

    private static Path diskOf(int broker) {
        return directory.resolve("disk-" + broker);
    }
}
