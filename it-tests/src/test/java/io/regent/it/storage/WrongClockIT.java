package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.health.HealthReports;
import io.regent.common.HealthFinding;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.WrongClocks;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One machine's clock is wrong by more than the default retention of records, offsets and producers. */
@Tag("thorough")
class WrongClockIT {
    private static final Duration ERROR = Duration.ofDays(8);
    private static final NodeName WRONG = NodeName.broker(1);
    private static final List<Integer> LED = List.of(1, 2);
    private static final List<Integer> FOLLOWED = List.of(2, 1);
    private static final List<String> INTERNAL = List.of("__consumer_offsets", "__transaction_state");

    private static WrongClocks clocks;
    private static ItCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        clocks = new WrongClocks(directory);
        cluster = ItCluster.startZooKeeperFor(
                2,
                Map.of(
                        "log.initial.task.delay.ms", "0",
                        "log.retention.check.interval.ms", "100",
                        "offsets.retention.check.interval.ms", "50",
                        "producer.id.expiration.check.interval.ms", "50",
                        "transaction.remove.expired.transaction.cleanup.interval.ms", "50",
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1"),
                clocks.addTo(new RegentLauncher()));
        cluster.restore();
        for (String topic : INTERNAL) {
            cluster.create(ItCluster.placed(topic, List.of(LED)).configs(Map.of("cleanup.policy", "compact")));
        }
    }

    @AfterEach
    void correctClock() {
        clocks.set(WRONG, Duration.ZERO);
        clocks.set(NodeName.ZOOKEEPER, Duration.ZERO);
        Awaitility.await("the end of the warnings")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> warnings().stream().noneMatch(clause -> clause.contains("clock")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aClockThatJumpsAheadDeletesNothingEarlyAndIsReported() throws Exception {
        NumberedTopic led = written(LED, Map.of());
        NumberedTopic followed = written(FOLLOWED, Map.of());

        clocks.set(WRONG, ERROR);

        assertStampsTheRightTime();
        assertAllIsKept(led, followed);
        assertThat(health())
                .contains("clock of broker 1 is 8 days ahead of ZooKeeper's", "NTP")
                .doesNotContain("behind ZooKeeper's");
        Awaitility.await()
                .atMost(ItCluster.TIMEOUT)
                .until(() -> cluster.logOf(1).contains("8 days ahead of"));
    }

    @Test
    void aClockThatIsAheadFromTheStartDeletesNothingEarlyThoughZooKeeperSharesIt() throws Exception {
        NumberedTopic topic = written(LED, Map.of());

        clocks.set(NodeName.ZOOKEEPER, ERROR);
        restartWith(ERROR);
        cluster.electPreferredLeaders(topic.name());

        assertAllIsKept(topic);
        assertThat(warnings()).anyMatch(clause -> clause.contains("clock of broker 1 is 8 days ahead of broker 2's"));
    }

    @Test
    void theFirstBrokerToStartDeletesOnlyWhatIsDueThoughZooKeeperSharesItsClock() throws Exception {
        NumberedTopic topic = written(LED, Map.of());
        cluster.shutDown(2);
        cluster.shutDown(1);
        clocks.set(NodeName.ZOOKEEPER, ERROR);
        clocks.set(WRONG, ERROR);

        cluster.startBroker(1);
        cluster.awaitServing(1);
        awaitRetentionOfDueRecords(List.of(1));
        awaitRetentionOfDueRecords(List.of(1));
        cluster.restore();

        assertAllIsKept(topic);
    }

    @Test
    void whatABrokerStampsWhileItsClockIsBehindDoesNotExpireEarly() throws Exception {
        clocks.set(NodeName.ZOOKEEPER, ERROR.negated());
        restartWith(ERROR.negated());
        NumberedTopic stamped = written(LED, Map.of("message.timestamp.type", "LogAppendTime"));
        NumberedTopic marked = written(LED, Map.of());
        assertThat(warnings()).anyMatch(clause -> clause.contains("clock of broker 1 is 8 days behind broker 2's"));

        correctClock();

        assertAllIsKept(stamped, marked);
        long yesterdayMs = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        for (String topic : INTERNAL) {
            assertThat(batchTimesOf(topic)).as(topic).isNotEmpty().allMatch(ms -> ms > yesterdayMs);
        }
    }

    @Test
    void twoBrokersOutvoteZooKeeper() throws Exception {
        clocks.set(NodeName.ZOOKEEPER, ERROR);
        restartWith(Duration.ZERO);

        assertStampsTheRightTime();
        assertThat(warnings()).anyMatch(clause -> clause.contains("behind ZooKeeper's, but broker 2 confirms it"));
    }

    private static void assertStampsTheRightTime() throws Exception {
        NumberedTopic stamped = written(LED, Map.of("message.timestamp.type", "LogAppendTime"));
        assertThat(batchTimesOf(stamped.name()))
                .isNotEmpty()
                .allMatch(
                        ms -> Duration.ofMillis(ms - System.currentTimeMillis()).toHours() == 0);
    }

    private static void restartWith(Duration offset) {
        cluster.shutDown(1);
        clocks.set(WRONG, offset);
        cluster.restore();
        INTERNAL.forEach(cluster::electPreferredLeaders);
    }

    /** Creates a topic with two producers. A transactional id and a group with an offset have the topic's name. */
    private static NumberedTopic written(List<Integer> replicas, Map<String, String> config) throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, replicas, config);
        topic.write(100);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", topic.name());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic.name(), "-1")).get();
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic.name(), 0), new OffsetAndMetadata(7)),
                    new ConsumerGroupMetadata(topic.name()));
            producer.commitTransaction();
        }
        try (Admin admin = cluster.admin()) {
            Awaitility.await("the markers").atMost(ItCluster.TIMEOUT).until(() -> isCommitted(admin, topic.name()));
        }
        return topic;
    }

    private static boolean isCommitted(Admin admin, String id) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get().state()
                == TransactionState.COMPLETE_COMMIT;
    }

    private static void assertAllIsKept(NumberedTopic... topics) throws Exception {
        // The check that empties the second topic begins after a whole check has run with the present clock.
        awaitRetentionOfDueRecords(LED);
        awaitRetentionOfDueRecords(LED);
        try (Admin admin = cluster.admin()) {
            for (NumberedTopic topic : topics) {
                topic.assertNothingLost();
                LED.forEach(broker -> assertThat(topic.segment(broker, 0)).isNotEmptyFile());
                assertThat(cluster.producersOf(topic.name())).as("producers").hasSize(2);
                assertThat(admin.listConsumerGroupOffsets(topic.name())
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .as("offsets")
                        .hasSize(1);
                assertThat(isCommitted(admin, topic.name())).isTrue();
            }
        }
    }

    private static void awaitRetentionOfDueRecords(List<Integer> replicas) throws Exception {
        NumberedTopic due = new NumberedTopic(cluster, replicas, Map.of("retention.ms", "1"));
        due.write(1);
        Awaitility.await("the deletion of records that are due")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> replicas.stream().noneMatch(broker -> Files.exists(due.segment(broker, 0))));
    }

    private static List<Long> batchTimesOf(String topic) throws IOException {
        Path segment =
                cluster.local().files().logDir(WRONG, 1).resolve(topic + "-0").resolve("%020d.log".formatted(0));
        List<Long> times = new ArrayList<>();
        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                .batches()
                .forEach(batch -> times.add(batch.maxTimestamp()));
        return times;
    }

    /** Reads the warnings of both brokers without the cost of a process. */
    private static List<String> warnings() {
        return HealthReports.request(
                        Splitter.on(",").splitToList(cluster.bootstrap()), ClientSettings.NONE, ItCluster.TIMEOUT)
                .pending()
                .stream()
                .flatMap(report -> report.join().warnings().stream())
                .map(HealthFinding::sentence)
                .toList();
    }

    private static String health() throws Exception {
        return Commands.run("health", "-b", cluster.bootstrap()).output();
    }
}
