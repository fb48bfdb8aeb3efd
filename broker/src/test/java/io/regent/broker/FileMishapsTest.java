package io.regent.broker;

import static io.regent.broker.MishapTopic.Kind.COMPACTED;
import static io.regent.broker.MishapTopic.Kind.PLAIN;
import static io.regent.broker.MishapTopic.Kind.TRANSACTIONAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.MishapTopic.Directories;
import io.regent.broker.MishapTopic.Kind;
import io.regent.broker.MishapTopic.Mishap;
import io.regent.broker.log.manager.LogManager;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What operators do to the files of stopped brokers costs no record that some replica still has, and blocks nobody.
 * Broker 1 leads at first, and broker 2 follows.
 */
@Tag("thorough")
class FileMishapsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Map<String, String> SETTINGS = Map.of(
            "quota.window.num", "2",
            "auto.leader.rebalance.enable", "false",
            "regent.log.scan.bytes.per.second", "0",
            "transaction.state.log.num.partitions", "1",
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1");

    @AutoClose
    private TestCluster cluster;

    private final Map<Integer, BrokerServer> brokers = new HashMap<>();

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        start(1);
        start(2);
    }

    private static MishapTopic row(String name, Kind kind, Mishap mishap, Integer... lost) {
        return new MishapTopic(name, kind, List.of(1, 2), mishap, List.of(lost));
    }

    private static MishapTopic single(String name, Kind kind, Mishap mishap, Integer... lost) {
        return new MishapTopic(name, kind, List.of(1), mishap, List.of(lost));
    }

    @Test
    void aFollowerGetsItsRecordsBackAndServesThemAsLeader() throws Exception {
        List<MishapTopic> rows = List.of(
                row("oldest", PLAIN, on -> on.remove(2, 0)),
                row("oldest-three", PLAIN, on -> on.remove(2, 0, 1, 2)),
                row("emptied", PLAIN, on -> on.empty(2, 2)),
                row("compacted-oldest", COMPACTED, on -> on.remove(2, 0)),
                row("compacted-scattered", COMPACTED, on -> on.remove(2, 1, 3)),
                row("compacted-emptied", COMPACTED, on -> on.empty(2, 0)),
                row("compacted-leader-damaged", COMPACTED, on -> on.remove(2, 0).flipBit(1, 3)),
                row("transactional-middle", TRANSACTIONAL, on -> on.remove(2, 2)));
        write(rows);
        brokers.get(2).shutdown();
        apply(rows);
        start(2);

        awaitWhole(rows);
        brokers.get(1).shutdown();

        assertRemainingRecords(rows, 2);
    }

    @Test
    void aQuotaOnlySlowsARepairDown() throws Exception {
        List<MishapTopic> rows = List.of(row("throttled", PLAIN, on -> on.remove(2, 0, 1, 2, 3)));
        write(rows);
        try (Admin admin = TestCluster.admin(brokers.get(1))) {
            var repairer = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "broker-2-repairer"));
            var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 10_000.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(repairer, List.of(rate))))
                    .all()
                    .get();
        }
        brokers.get(2).shutdown();
        apply(rows);
        start(2);

        awaitWhole(rows);
        brokers.get(1).shutdown();

        assertRemainingRecords(rows, 2);
    }

    @Test
    void replicasThatStopTogetherLoseOnlyWhatNoneOfThemHas() throws Exception {
        List<MishapTopic> rows = new ArrayList<>(List.of(
                row("leader-oldest-two", PLAIN, on -> on.remove(1, 0, 1)),
                row("leader-oldest-indexes", PLAIN, on -> on.removeWithIndexes(1, 0)),
                row("leader-oldest-compacted", COMPACTED, on -> on.removeWithIndexes(1, 0)),
                row(
                        "unequal-oldest",
                        PLAIN,
                        on -> on.removeWithIndexes(1, 0).removeWithIndexes(2, 1).removeWithIndexes(2, 0),
                        0),
                row("all-oldest", PLAIN, on -> on.remove(1, 0).remove(2, 0), 0),
                row("all-compacted", COMPACTED, on -> on.remove(1, 0, 1).remove(2, 0, 1), 0, 1),
                row("all-transactional", TRANSACTIONAL, on -> on.remove(1, 0).remove(2, 0), 0),
                row("new-disk", PLAIN, on -> on.remove(1, 0).wipe(2), 0),
                row("new-disk-compacted", COMPACTED, on -> on.remove(1, 2).wipe(2), 2),
                single("single-oldest", PLAIN, on -> on.remove(1, 0, 1), 0, 1),
                single("single-middle", COMPACTED, on -> on.remove(1, 2), 2),
                single("single-emptied", TRANSACTIONAL, on -> on.empty(1, 2), 2)));
        // Which replica acts first is a race.
        IntStream.range(0, 3)
                .forEach(i -> rows.add(
                        row("crosswise-" + i, PLAIN, on -> on.remove(1, 2).remove(2, 0))));
        write(rows);
        brokers.get(2).shutdown();
        brokers.get(1).shutdown();
        apply(rows);
        start(1);
        start(2);

        awaitWhole(rows);

        assertRemainingRecords(rows, 1);
        brokers.get(1).shutdown();
        assertRemainingRecords(
                rows.stream().filter(row -> row.replicas().contains(2)).toList(), 2);
    }

    @Test
    void theOnlyReplicaGivesNoNewRecordTheOffsetOfALostOne() throws Exception {
        int last = MishapTopic.RECORDS - 1;
        MishapTopic row = single("single-newest", PLAIN, on -> on.remove(1, last));
        write(List.of(row));
        brokers.get(1).shutdown();
        apply(List.of(row));
        start(1);

        try (var producer = producer(Map.of())) {
            var again = new ProducerRecord<>(row.name(), String.valueOf(last), "again");
            assertThat(producer.send(again).get().offset()).isEqualTo(MishapTopic.RECORDS);
        }
        assertRemainingRecords(List.of(row), 1);
    }

    private void start(int id) {
        brokers.put(id, cluster.start(id, SETTINGS));
    }

    private void write(List<MishapTopic> rows) throws Exception {
        try (Admin admin = TestCluster.admin(brokers.get(1));
                var plain = producer(Map.of());
                var transactional = producer(Map.of("transactional.id", "writer"))) {
            admin.createTopics(rows.stream().map(MishapTopic::toCreate).toList())
                    .all()
                    .get();
            transactional.initTransactions();
            for (MishapTopic row : rows) {
                row.write(plain, transactional);
            }
        }
    }

    private KafkaProducer<String, String> producer(Map<String, String> overrides) {
        Map<String, Object> settings = new HashMap<>(overrides);
        settings.put("bootstrap.servers", TestCluster.address(brokers.get(1)));
        settings.put("retry.backoff.ms", "10");
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void apply(List<MishapTopic> rows) throws Exception {
        for (MishapTopic row : rows) {
            row.mishap().apply(new Directories(cluster, row.name()));
        }
    }

    private boolean isSound(MishapTopic row, int broker) throws ReflectiveOperationException {
        return BrokerParts.find(brokers.get(broker), LogManager.class)
                .getLog(row.partition())
                .filter(log -> log.damage().isSound())
                .isPresent();
    }

    /** Waits until all replicas are in the ISR, and none is damaged. */
    private void awaitWhole(List<MishapTopic> rows) throws Exception {
        try (Admin admin = TestCluster.admin(brokers.get(1))) {
            for (MishapTopic row : rows) {
                for (int broker : row.replicas()) {
                    await(row.name() + " on broker " + broker).atMost(TIMEOUT).until(() -> isSound(row, broker));
                }
                await(row.name()).atMost(TIMEOUT).ignoreExceptions().until(() -> {
                    var topic = admin.describeTopics(List.of(row.name()))
                            .allTopicNames()
                            .get()
                            .get(row.name());
                    return topic.partitions().getFirst().isr().size()
                            == row.replicas().size();
                });
            }
        }
    }

    private void assertRemainingRecords(List<MishapTopic> rows, int liveBroker) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", TestCluster.address(brokers.get(liveBroker)),
                "isolation.level", "read_committed",
                "fetch.max.wait.ms", "10");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            for (MishapTopic row : rows) {
                assertThat(row.read(consumer, TIMEOUT)).as(row.name()).isEqualTo(row.remaining());
            }
        }
    }
}
