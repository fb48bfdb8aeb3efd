package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.regent.admin.connect.ActiveController;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.RunningPeer;
import io.regent.lab.node.SlowDisks;
import io.regent.lab.node.SlowDisks.Operation;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Disks that stall or are slow, under Java producers with default timeouts. Each broker leads one partition of a test's
 * topic, and follows the others. The tests that move no leader come first.
 */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StalledDiskIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    /** Neither a session nor the lag time ends within a test, and old records of the full load go soon. */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "40000",
            "replica.lag.time.max.ms", "300000",
            "auto.leader.rebalance.enable", "false",
            "min.insync.replicas", "2",
            "log.retention.check.interval.ms", "1000",
            "log.initial.task.delay.ms", "1000",
            "log.segment.delete.delay.ms", "1000");

    /** Shorter than the producer's request timeout of 30 s, so that only the broker can have ended the wait. */
    private static final Duration RESUMED_WITHIN = Duration.ofSeconds(25);

    /** Twice the time that a verdict takes. */
    private static final Duration NO_VERDICT_FOR = Duration.ofSeconds(6);

    private static final Map<Integer, Integer> ADMIN_PORTS = new HashMap<>();

    @TempDir
    private static Path directory;

    private static SlowDisks disks;
    private static ItCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        disks = new SlowDisks(directory);
        cluster = ItCluster.startZooKeeperFor(BROKERS.size(), SETTINGS, disks.addTo(new RegentLauncher()));
        for (int broker : BROKERS) {
            ADMIN_PORTS.put(broker, TestPorts.next());
            cluster.configure(broker, "regent.admin.listener=127.0.0.1:" + ADMIN_PORTS.get(broker));
        }
        cluster.restore();
    }

    @AfterEach
    void restoreDisks() {
        disks.restore(cluster.local().files().directory());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(0)
    void deletingATopicWithSlowSyncsIsNoStall() throws Exception {
        cluster.create(ItCluster.placed("deleted", List.of(List.of(3))));
        List<String> stalls = cluster.linesWith("has stalled");
        delaySyncs(3);

        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of("deleted")).all().get();
        }
        cluster.awaitDeleted("deleted");

        assertThat(cluster.linesWith("has stalled")).isEqualTo(stalls);
    }

    /** Broker 3 follows broker 1 beside another follower, and broker 2 alone. */
    @Test
    @Order(0)
    @Tag("long")
    void healthWarnsOnceOfASlowFollowerUntilItsDiskRecovers() throws Exception {
        cluster.create(ItCluster.placed("three-replicas", Collections.nCopies(10, List.of(1, 2, 3))));
        cluster.create(ItCluster.placed("two-replicas", List.of(List.of(2, 3))));
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "linger.ms", "20");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            Callable<String> healthAfterWrites = () -> {
                var unused = producer.send(new ProducerRecord<>("two-replicas", "value"));
                for (int partition = 0; partition < 10; partition++) {
                    unused = producer.send(new ProducerRecord<>("three-replicas", partition, "key", "value"));
                }
                producer.flush();
                return health(1);
            };
            var patiently = await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofSeconds(1));
            assertThat(healthAfterWrites.call()).doesNotContain("replicates slowly");

            disks.delay(dataOf(3), Set.of(Operation.WRITE), 200);
            long sinceNanos = System.nanoTime();
            patiently.until(healthAfterWrites, output -> reportsSlowFollower(1) && reportsSlowFollower(2));
            String warned = health(1);
            System.out.printf(
                    "After %d s: %s%n",
                    Duration.ofNanos(System.nanoTime() - sinceNanos).toSeconds(), warned);

            assertThat(warned)
                    .startsWith("Healthy")
                    .containsOnlyOnce("replicates slowly")
                    .contains("broker 3 replicates");
            assertThat(get(1, "/metrics").body())
                    .containsPattern("kafka_server_replicamanager_followerdelayms\\{follower=\"3\"} \\d{3}");
            disks.restore(dataOf(3));
            patiently.until(healthAfterWrites, output -> !output.contains("replicates slowly"));
        }
    }

    private static boolean reportsSlowFollower(int leader) {
        try {
            return get(leader, "/metrics").body().contains("follower-slow");
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** One sync stays below the timeout for stalls, and two exceed it. The delay outlasts a stall of the data. */
    private static void delaySyncs(int broker) {
        disks.delay(dataOf(broker).getParent(), Set.of(Operation.SYNC), 800);
    }

    @Test
    @Order(1)
    void noBrokerLosesARoleUnderFullLoadOnASlowDisk() throws Exception {
        assertSteadyOnSlowDisk("slow", Duration.ofSeconds(10));
    }

    /** {@code -Dload.minutes=N} says for how long. */
    @Test
    @Order(1)
    @Tag("long")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void noBrokerLosesARoleInMinutesOfFullLoadOnASlowDisk() throws Exception {
        assertSteadyOnSlowDisk("slow-for-long", Duration.ofMinutes(Long.getLong("load.minutes", 10)));
    }

    private static void assertSteadyOnSlowDisk(String topic, Duration duration) throws Exception {
        String bulk = create(topic + "-bulk", Map.of("segment.bytes", "2097152", "retention.bytes", "8388608"));
        create(topic, Map.of());
        ActiveController controller = cluster.controller();
        List<String> leaders = cluster.leadersOf(bulk);
        String options = "--topic " + bulk + " --num-records 2000000000 --record-size 1000 --throughput -1"
                + " --producer-props acks=all batch.size=262144 bootstrap.servers=" + cluster.bootstrap();
        try (AckedLoad acked = AckedLoad.inLargeBursts(cluster, topic);
                RunningPeer load = new RunningPeer(
                        directory.resolve(topic + ".log"),
                        "kafka-3.9",
                        "org.apache.kafka.tools.ProducerPerformance",
                        options.split(" "))) {
            acked.awaitMore(100);
            disks.delay(dataOf(2), Set.of(Operation.WRITE), 100);
            disks.delay(dataOf(2), Set.of(Operation.SYNC), 400);
            await().atMost(ItCluster.TIMEOUT).until(() -> load.output().contains("records sent"));
            await("the load goes on")
                    .during(duration)
                    .atMost(duration.plus(ItCluster.TIMEOUT))
                    .until(load::isRunning);
            disks.restore(dataOf(2));

            assertThat(cluster.controller()).isEqualTo(controller);
            assertThat(cluster.leadersOf(bulk)).isEqualTo(leaders);
            assertThat(cluster.logOf(2)).doesNotContain("counts as dead");
            acked.awaitMore(100);
            acked.stopAndVerify();
        }
    }

    @Test
    @Order(2)
    void leadersStayWhenMostBrokersStallTogether() throws Exception {
        String topic = create("together", Map.of());
        List<String> leaders = cluster.leadersOf(topic);
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            for (List<Integer> stalled : List.of(List.of(1, 2), BROKERS)) {
                load.awaitMore(100);
                disks.stall(stalled.stream().map(StalledDiskIT::dataOf).toArray(Path[]::new));
                stalled.forEach(broker -> awaitReadiness(broker, 503));
                awaitStallsInHealth(1, stalled);
                await().during(NO_VERDICT_FOR)
                        .atMost(ItCluster.TIMEOUT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> cluster.leadersOf(topic).equals(leaders));
                stalled.forEach(broker -> disks.restore(dataOf(broker)));
                stalled.forEach(broker -> awaitReadiness(broker, 200));
            }
            load.awaitMore(100);

            assertThat(cluster.leadersOf(topic)).isEqualTo(leaders);
            load.stopAndVerify();
        }
    }

    /** The first one is the controller, and its state-change log shares the disk. */
    @Test
    @Order(3)
    void writesResumeAndNothingIsLostWhenTwoBrokersStallInTurn() throws Exception {
        String topic = create("in-turn", Map.of());
        ActiveController controller = cluster.controller();
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            load.awaitMore(500);
            stallAndRestore(controller.brokerId(), topic, load);
            assertThat(cluster.controller().epoch()).isGreaterThan(controller.epoch());
            cluster.electPreferredLeaders(topic);
            load.awaitMore(100);
            stallAndRestore(
                    cluster.controllerFirst().stream()
                            .skip(1)
                            .filter(broker -> broker != controller.brokerId())
                            .findFirst()
                            .orElseThrow(),
                    topic,
                    load);
            load.awaitMore(100);

            assertThat(load.failures()).isZero();
            load.stopAndVerify();
        }
    }

    private static void stallAndRestore(int broker, String topic, AckedLoad load) throws Exception {
        Path node = dataOf(broker).getParent();
        long sinceNanos = System.nanoTime();
        disks.stall(node);
        load.awaitMore(500);
        Duration waited = Duration.ofNanos(System.nanoTime() - sinceNanos);
        System.out.printf("The disk of broker %d stalled, and writes resumed after %d ms%n", broker, waited.toMillis());

        assertThat(waited).isLessThan(RESUMED_WITHIN);
        assertThat(get(broker, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(broker, "/metrics").body()).containsPattern("(?im)^\\S*stalled_?log_?directory_?count\\S* 1");
        awaitStallsInHealth(broker, List.of(broker));

        disks.restore(node);
        awaitReadiness(broker, 200);
        await().atMost(ItCluster.TIMEOUT)
                .until(() -> cluster.logOf(broker).contains("counts as dead because of its stalled disk"));
        cluster.awaitIsr(topic, BROKERS.size());
    }

    /** The producer does not repeat its record, so only the stalled append could bring it into the log. */
    @Test
    @Order(4)
    void anAppendThatEndsAfterTheLeaderHasChangedIsNeitherAcknowledgedNorKept() throws Exception {
        List<Integer> replicas = BROKERS.stream()
                .sorted(Comparator.comparing(StalledDiskIT::wasReplaced))
                .toList();
        int leader = replicas.getFirst();
        String topic = "late";
        cluster.create(ItCluster.placed(topic, List.of(replicas)));
        Map<String, Object> defaults = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(defaults, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "before")).get();
        }
        Map<String, Object> once = Map.of("bootstrap.servers", cluster.bootstrap(), "acks", "1", "retries", "0");
        try (var producer = new KafkaProducer<>(once, new StringSerializer(), new StringSerializer());
                Closer producers = Closer.create()) {
            assertThat(producer.partitionsFor(topic)).hasSize(1);
            List<KafkaProducer<String, String>> outdated = producersWithFewConnections(topic, producers);
            disks.stall(dataOf(leader));

            assertThat(producer.send(new ProducerRecord<>(topic, "stalled")))
                    .failsWithin(RESUMED_WITHIN)
                    .withThrowableThat()
                    .withMessageContaining("NetworkException");
            assertThat(outdated.stream()
                            .map(each -> each.send(new ProducerRecord<>(topic, "redirected-" + outdated.indexOf(each))))
                            .toList())
                    .allSatisfy(sent -> assertThat(sent).succeedsWithin(RESUMED_WITHIN));
        }
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            load.awaitMore(100);
            disks.restore(dataOf(leader));
            cluster.awaitIsr(topic, BROKERS.size());
            cluster.electPreferredLeaders(topic);
            load.awaitMore(100);

            load.stopAndVerify();
            assertThat(load.readAll()).containsKey("before").doesNotContainKey("stalled");
            assertThat(cluster.logOf(leader)).contains("Truncating late-0 from 2 to 1");
        }
        await().atMost(ItCluster.TIMEOUT).until(() -> health(leader).contains("Healthy"));
    }

    @Test
    @Order(5)
    @Tag("long")
    void aStalledBrokerKeepsItsRolesIfTheDetectionIsOff() throws Exception {
        cluster.shutDown(1);
        cluster.configure(1, "regent.failure.disk.stall.timeout.ms=0");
        cluster.restore();
        String topic = create("off", Map.of());
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            load.awaitMore(100);
            List<String> leaders = cluster.leadersOf(topic);
            disks.stall(dataOf(1));
            await().during(NO_VERDICT_FOR)
                    .atMost(ItCluster.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> get(1, "/readyz").statusCode() == 200);
            disks.restore(dataOf(1));
            load.awaitMore(100);

            assertThat(cluster.leadersOf(topic)).isEqualTo(leaders);
            load.stopAndVerify();
        }
    }

    /** This test comes last, since it leaves a broker stopped. Its stall also shows what consumers get meanwhile. */
    @Test
    @Order(6)
    void consumersReadDuringAStallAndTheSlowDiskReturnsSoThatAnotherBrokerCanStop() throws Exception {
        String topic = create("needed", Map.of());
        // A broker that still leads a partition stays in the metadata while it is suspected.
        cluster.create(ItCluster.placed("unreplicated", List.of(List.of(3))));
        cluster.create(ItCluster.placed("moving", List.of(List.of(3, 1, 2))));
        write("unreplicated", "before", "1");
        write("moving", "before", "all");
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic);
                var shortWait = consumer("moving", 100, 1);
                var longWait = consumer("unreplicated", 1_000, 1_000_000)) {
            awaitRecord(shortWait, "before");
            load.awaitMore(100);
            delaySyncs(3);
            disks.stall(dataOf(3));
            load.awaitMore(100);
            cluster.awaitState(
                    "an ISR without broker 3", topic, state -> !state.isr().contains(3));
            write("moving", "after", "all");
            awaitRecord(shortWait, "after");
            // Each of its fetches waits for its whole second, since the partition has too few bytes.
            awaitRecord(longWait, "before");

            disks.restore(dataOf(3));
            cluster.shutDown(2);

            load.awaitMore(100);
            load.stopAndVerify();
        }
    }

    private static void write(String topic, String value, String acks) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "acks", acks);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private static KafkaConsumer<String, String> consumer(String topic, int maxWaitMs, int minBytes) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "fetch.max.wait.ms", maxWaitMs, "fetch.min.bytes", minBytes);
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        TopicPartition partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        return consumer;
    }

    private static void awaitRecord(KafkaConsumer<String, String> consumer, String value) {
        List<String> values = new ArrayList<>();
        await(value + " in " + consumer.assignment())
                .pollInSameThread()
                .atMost(RESUMED_WITHIN)
                .until(() -> {
                    consumer.poll(Duration.ofMillis(500)).forEach(record -> values.add(record.value()));
                    return values.contains(value);
                });
    }

    /**
     * Returns producers that know the topic's leader, and of which most are connected to no other broker. Their
     * back-off is as long as after several failures. Each then retries its write just before it asks for metadata
     * again, and prefers the connection that it has opened for the write.
     */
    private static List<KafkaProducer<String, String>> producersWithFewConnections(String topic, Closer closer) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "enable.idempotence", "false", "retry.backoff.ms", "1000");
        List<KafkaProducer<String, String>> producers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
            closer.register(() -> producer.close(Duration.ZERO));
            assertThat(producer.partitionsFor(topic)).hasSize(1);
            producers.add(producer);
        }
        return producers;
    }

    /** A broker that is replaced a second time has to wait longer for its roles. */
    private static boolean wasReplaced(int broker) {
        try {
            return cluster.logOf(broker).contains("counts as dead");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String create(String topic, Map<String, String> settings) throws Exception {
        cluster.create(ItCluster.placed(topic, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)))
                .configs(settings));
        return topic;
    }

    private static Path dataOf(int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1);
    }

    /**
     * On a slow machine the command may time out before it has all reports. It must not call a stall healthy even then.
     */
    private static void awaitStallsInHealth(int asked, List<Integer> stalled) {
        List<String> clauses = stalled.stream()
                .map(broker -> "the disk of broker " + broker + " has stalled")
                .toList();
        await().atMost(ItCluster.TIMEOUT).until(() -> health(asked), output -> {
            assertThat(output).contains("Unhealthy");
            return clauses.stream().allMatch(output::contains);
        });
    }

    private static String health(int broker) throws Exception {
        String bootstrap = "--bootstrap-server=127.0.0.1:" + cluster.portOf(broker);
        PeerProcess.Result result = Commands.run("health", bootstrap);
        assertThat(result.exitCode()).isEqualTo(result.output().contains("Unhealthy") ? 1 : 0);
        return result.output();
    }

    private static void awaitReadiness(int broker, int status) {
        await("status " + status + " of broker " + broker)
                .atMost(ItCluster.TIMEOUT)
                .until(() -> get(broker, "/readyz").statusCode() == status);
    }

    private static HttpResponse<String> get(int broker, String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + ADMIN_PORTS.get(broker) + path);
            return client.send(
                    HttpRequest.newBuilder(uri).timeout(ItCluster.TIMEOUT).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
