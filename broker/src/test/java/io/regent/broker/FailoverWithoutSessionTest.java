package io.regent.broker;

import static io.regent.broker.SaslCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testing.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Broker 3 cannot reach ZooKeeper when broker 1 dies, which is the controller, both coordinators and the leader of all
 * partitions. Clients log in with SCRAM, and the authorizer checks their requests.
 */
@Tag("thorough")
class FailoverWithoutSessionTest {
    private static final TopicPartition LED = new TopicPartition("orders", 0);
    private static final TopicPartition FOLLOWED = new TopicPartition("orders", 1);
    private static final TopicPartition NEW = new TopicPartition("new", 0);
    private static final List<Integer> PASSES_TO_3 = List.of(1, 3, 2);
    private static final String USER = "alice";

    enum Cut {
        /** Connections stay open, and nothing gets through. */
        SILENT,
        /** Connections are closed, and nothing gets through new ones. */
        DISCONNECTED
    }

    private SaslCluster cluster;
    private TcpProxy route;
    private BrokerServer dying;
    private BrokerServer cutOff;
    private Admin admin;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = new SaslCluster(dir);
        String[] serverAndChroot = cluster.zooKeeperConnect().split("/", 2);
        route = new TcpProxy(Utils.getPort(serverAndChroot[0]));
        dying = startBroker(1, cluster.zooKeeperConnect());
        BrokerServer successor = startBroker(2, cluster.zooKeeperConnect());
        cutOff = startBroker(3, route.address() + "/" + serverAndChroot[1]);
        cluster.newUser(cutOff, USER);
        soon().until(() -> SaslCluster.canLogIn(SaslCluster.asUser(dying, USER))
                && SaslCluster.canLogIn(SaslCluster.asUser(successor, USER)));
        admin = cluster.admin(cutOff);
        admin.createTopics(List.of(
                        new NewTopic(LED.topic(), Map.of(0, PASSES_TO_3, 1, List.of(1, 2, 3))),
                        new NewTopic(Topic.GROUP_METADATA_TOPIC_NAME, Map.of(0, PASSES_TO_3)),
                        new NewTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, Map.of(0, PASSES_TO_3))))
                .all()
                .get();
        // On a slow machine, a log gets its configuration late. The broker applies that before it learns of a later
        // user.
        soon().until(() -> cutOff.topicNames().size() == 3);
        cluster.newUser(cutOff, "created-after-the-topics");
    }

    private BrokerServer startBroker(int id, String zooKeeperConnect) {
        BrokerServer broker = cluster.start(
                id,
                Map.of(
                        "zookeeper.connect", zooKeeperConnect,
                        "zookeeper.session.timeout.ms", "60000",
                        "allow.everyone.if.no.acl.found", "true",
                        "min.insync.replicas", "2",
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1"));
        soon().until(() -> broker.liveBrokerIds().size() == id);
        return broker;
    }

    @AfterEach
    void stop() throws Exception {
        route.resume();
        cluster.close();
        route.close();
    }

    @ParameterizedTest
    @EnumSource
    void aBrokerLeadsFollowsAndCoordinatesUnderANewControllerWhileANewTopicWaits(Cut cut) throws Exception {
        route.stall();
        if (cut == Cut.DISCONNECTED) {
            route.disconnect();
        }
        admin.createTopics(List.of(new NewTopic(NEW.topic(), Map.of(0, List.of(3, 2)))
                        .configs(Map.of("max.message.bytes", "100"))))
                .all()
                .get();
        Future<?> tooLarge = producer(Map.of("enable.idempotence", "false")).send(record(NEW, "x".repeat(200)));

        dying.kill();

        soon().until(() -> cutOff.liveBrokerIds().equals(Set.of(2, 3)));
        assertThat(cutOff.controllerId()).hasValue(2);
        commitATransaction();
        consumeInAGroup();
        assertThat(admin.describeConsumerGroups(List.of("readers"))
                        .all()
                        .get()
                        .get("readers")
                        .coordinator()
                        .id())
                .isEqualTo(3);
        assertThat(tooLarge).isNotDone();

        route.resume();

        assertThatThrownBy(tooLarge::get).hasCauseInstanceOf(RecordTooLargeException.class);
    }

    /** Needs producer ids from the new controller, and both remaining replicas of each partition. */
    private void commitATransaction() {
        KafkaProducer<String, String> producer = producer(Map.of("transactional.id", "transfer"));
        producer.initTransactions();
        producer.beginTransaction();
        for (TopicPartition partition : List.of(LED, FOLLOWED)) {
            var _ = producer.send(record(partition, "value"));
        }
        producer.commitTransaction();
    }

    private void consumeInAGroup() {
        Map<String, Object> settings = login(Map.of(
                "group.id",
                "readers",
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                "50"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(LED.topic()));
            Set<TopicPartition> read = new HashSet<>();
            soon().until(() -> {
                read.addAll(consumer.poll(Duration.ofMillis(100)).partitions());
                return read.equals(Set.of(LED, FOLLOWED));
            });
            consumer.commitSync();
        }
    }

    private static ProducerRecord<String, String> record(TopicPartition partition, String value) {
        return new ProducerRecord<>(partition.topic(), partition.partition(), null, value);
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return cluster.keep(new KafkaProducer<>(login(settings), new StringSerializer(), new StringSerializer()));
    }

    private Map<String, Object> login(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(SaslCluster.asUser(cutOff, USER));
        all.putAll(settings);
        return all;
    }
}
