package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.TransactionalLoad;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions in clusters whose brokers are Apache Kafka's, Regent's, and both. */
@Tag("thorough")
class TransactionsIT {
    private static final int PARTITIONS = 6;
    private static final String TOPIC = "transfers";
    /** Longer than a broker takes to be replaced. */
    private static final int PATIENT_TIMEOUT_MS = 300_000;

    private static final Map<String, String> SETTINGS = Map.of(
            "transaction.state.log.num.partitions", "5",
            "transaction.state.log.replication.factor", "3",
            "transaction.state.log.min.isr", "2",
            "offsets.topic.replication.factor", "3",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");

    @Test
    void transactionsGoOnWhileEachKafkaBrokerIsReplacedByRegentAndBack() throws Exception {
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-3.9", 1, 2, 3);
        try (MixedCluster cluster = MixedCluster.startWithController(1, 3, launcher, SETTINGS)) {
            ItCluster nodes = cluster.nodes();
            nodes.create(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")));
            nodes.create(new NewTopic("held", PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")));
            try (TransactionalLoad load = TransactionalLoad.inLongTransactions(nodes.bootstrap(), TOPIC, PARTITIONS)) {
                load.awaitMore(20);
                for (int broker = 1; broker <= 3; broker++) {
                    launcher.regent(broker);
                    replace(nodes, broker, load);
                }
                for (int broker = 1; broker <= 3; broker++) {
                    launcher.kafka("kafka-3.9", broker);
                    replace(nodes, broker, load);
                }
                load.stopAndVerify();
            }
            HangingTransactions.assertNone(nodes);
        }
    }

    /** A transaction that is open meanwhile is committed afterwards. */
    private static void replace(ItCluster nodes, int broker, TransactionalLoad load) throws Exception {
        try (KafkaProducer<String, String> held = producer(nodes, "held-" + broker)) {
            held.initTransactions();
            held.beginTransaction();
            write(held, "held");
            nodes.shutDown(broker);
            nodes.awaitUnregistered(broker);
            nodes.startBroker(broker);
            nodes.awaitServing(broker);
            nodes.awaitIsr(TOPIC, 3);
            nodes.awaitIsr("held", 3);
            nodes.awaitIsr("__transaction_state", 3);
            nodes.electPreferredLeaders("__transaction_state");
            nodes.electPreferredLeaders(TOPIC);
            write(held, "held");
            held.commitTransaction();
        }
        load.awaitMore(20);
    }

    /** The outcome is decided and answered, but the leader that needs the marker is away. */
    @Test
    void whatACoordinatorOfOneKindHasDecidedOneOfTheOtherKindCarriesOut() throws Exception {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("transaction.state.log.min.isr", "1");
        // Broker 3 stays the controller. A Kafka coordinator that becomes the controller as it starts may load its
        // transactions before it has metadata, and then drops their markers.
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-3.9", 1, 2, 3);
        try (MixedCluster cluster =
                MixedCluster.startWithController(3, 3, launcher, settings, MixedCluster.withShortSessions(2))) {
            ItCluster nodes = cluster.nodes();
            nodes.create(ItCluster.placed("__transaction_state", List.of(List.of(1)))
                    .configs(Map.of("cleanup.policy", "compact")));
            nodes.create(ItCluster.placed("away", List.of(List.of(2))));
            commitWhileTheLeaderIsAway(nodes, "decided by Kafka");
            launcher.regent(1);
            restartBoth(nodes);
            assertCommitted(nodes, "decided by Kafka");
            commitWhileTheLeaderIsAway(nodes, "decided by Regent");
            launcher.kafka("kafka-3.9", 1);
            restartBoth(nodes);
            assertCommitted(nodes, "decided by Regent");
            HangingTransactions.assertNone(nodes);
        }
    }

    private static void commitWhileTheLeaderIsAway(ItCluster nodes, String value) throws Exception {
        try (KafkaProducer<String, String> producer = producer(nodes, "decided")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("away", 0, null, value)).get();
            nodes.kill(2);
            producer.commitTransaction();
        }
    }

    private static void restartBoth(ItCluster nodes) {
        nodes.shutDown(1);
        for (int broker = 1; broker <= 2; broker++) {
            nodes.awaitUnregistered(broker);
            nodes.startBroker(broker);
            nodes.awaitServing(broker);
        }
    }

    private static void assertCommitted(ItCluster nodes, String value) {
        assertThat(CommittedRecords.of(nodes.bootstrap(), "away")).contains(value);
    }

    @Test
    void transactionsSurviveTheDeathOfEachRegentBroker() throws Exception {
        try (ItCluster nodes = ItCluster.start(3, SETTINGS)) {
            nodes.create(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")));
            try (TransactionalLoad load = new TransactionalLoad(nodes.bootstrap(), TOPIC, PARTITIONS)) {
                load.awaitMore(20);
                for (int broker = 1; broker <= 3; broker++) {
                    nodes.kill(broker);
                    load.awaitMore(20);
                    nodes.startBroker(broker);
                    nodes.awaitServing(broker);
                    nodes.awaitIsr(TOPIC, 3);
                    nodes.awaitIsr("__transaction_state", 3);
                }
                load.stopAndVerify();
            }
            HangingTransactions.assertNone(nodes);
        }
    }

    private static KafkaProducer<String, String> producer(ItCluster nodes, String transactionalId) {
        return new KafkaProducer<>(
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, nodes.bootstrap(),
                        ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId,
                        ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, PATIENT_TIMEOUT_MS),
                new StringSerializer(),
                new StringSerializer());
    }

    private static void write(KafkaProducer<String, String> producer, String topic) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, "held")).get();
        }
    }
}
