package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.link.BrokerChannels;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.LinkEvent;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller's queries to brokers of Apache Kafka 3.9, 3.0 and 2.4, and of Regent. */
@Tag("thorough")
class BrokerQueriesIT {

    private static final int CONTROLLER = 1;
    private static final int KAFKA = 2;
    private static final int OLD_KAFKA = 3;
    private static final int REGENT = 4;

    private static final String WRITTEN = "written";
    private static final String EMPTY = "empty";
    private static final String EMPTIED = "emptied";
    private static final String MIN_ISR = "min.insync.replicas";
    private static final Term TERM = new Term(99, 1, 1);
    private static final long BROKER_EPOCH = 1;

    private static final Map<String, String> SETTINGS =
            Map.of(MIN_ISR, "2", "controlled.shutdown.retry.backoff.ms", "100");

    /**
     * Larger than what the controller fetches from a partition of an old broker, unless it is the first of the request.
     */
    private static final String VALUE = "v".repeat(100_000);

    @AutoClose
    private MixedCluster mixed;

    private ItCluster cluster;

    /** Each has the partition of its position in every topic. */
    private List<Integer> queried;

    /** The other replica of every partition. */
    private int partner;

    private final List<Event> answers = new CopyOnWriteArrayList<>();

    /** Announces nothing, so the brokers take it for a client. */
    @AutoClose
    private final BrokerChannels link = new BrokerChannels(
            new LinkSettings(TERM.controllerId(), "PLAINTEXT", 30_000, 1 << 20, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM));

    @Test
    void regentAndKafka3TellTheirStaticMinIsrAndWhereTheirLogsEnd() throws Exception {
        queried = List.of(KAFKA, OLD_KAFKA, REGENT);
        partner = 5;
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-3.9", KAFKA).kafka("kafka-3.0", OLD_KAFKA);
        mixed = MixedCluster.startWithController(CONTROLLER, partner, launcher, SETTINGS);
        cluster = mixed.nodes();
        connect();

        assertStaticMinIsrIsToldDespiteADynamicOne();
        assertLeadersAndRestartedReplicasWithoutALeaderTellWhereTheirLogsEnd(true);
    }

    @Test
    void kafka24TellsItsStaticMinIsrAndWhereItsLogsEnd(@TempDir Path directory) throws Exception {
        queried = List.of(1, 1, 1);
        partner = 2;
        mixed = MixedCluster.startWithController(
                1, partner, new MixedLauncher().kafka("kafka-2.4", 1, partner), SETTINGS);
        cluster = mixed.nodes();
        try (ControllerNode controller = new ControllerNode(cluster, directory)) {
            controller.start();
            connect();

            assertStaticMinIsrIsToldDespiteADynamicOne();
            assertLeadersAndRestartedReplicasWithoutALeaderTellWhereTheirLogsEnd(false);
        }
    }

    private void assertStaticMinIsrIsToldDespiteADynamicOne() throws Exception {
        try (Admin admin = cluster.admin()) {
            AlterConfigOp one = new AlterConfigOp(new ConfigEntry(MIN_ISR, "1"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(one)))
                    .all()
                    .get();
        }
        for (int broker : queried) {
            cluster.awaitConfig(
                    ConfigResource.Type.BROKER,
                    Integer.toString(broker),
                    config -> config.get(MIN_ISR).value().equals("1"));
            link.query(TERM, new BrokerQuery.Settings(broker, BROKER_EPOCH));
            await().atMost(ItCluster.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(answers).contains(new Event.SettingsReceived(broker, BROKER_EPOCH, 2)));
        }
    }

    /** @param hasEpochsWithoutRecords whether the brokers can report an epoch of which they have no record */
    private void assertLeadersAndRestartedReplicasWithoutALeaderTellWhereTheirLogsEnd(boolean hasEpochsWithoutRecords)
            throws Exception {
        for (String topic : List.of(WRITTEN, EMPTY, EMPTIED)) {
            cluster.create(ItCluster.placed(topic, replicas(true)).configs(Map.of(MIN_ISR, "1")));
        }
        write(WRITTEN, 10);
        moveLeaders(WRITTEN, false);
        write(WRITTEN, 5);
        Map<Integer, Integer> writtenIn = leaderEpochs(WRITTEN);
        // The queried brokers note an epoch in which they write nothing.
        moveLeaders(WRITTEN, true);
        moveLeaders(EMPTIED, false);
        write(EMPTIED, 7);
        Map<Integer, Integer> emptiedIn = leaderEpochs(EMPTIED);
        deleteRecords(EMPTIED, 7);
        awaitLogEnds(writtenIn, number -> hasEpochsWithoutRecords ? emptiedIn.get(number) : -1);

        Set.copyOf(queried).forEach(cluster::shutDown);
        cluster.shutDown(partner);
        Set.copyOf(queried).forEach(cluster::startBroker);
        cluster.awaitServing(queried.toArray(Integer[]::new));
        cluster.awaitMetadata(
                "no leaders",
                WRITTEN,
                partitions -> partitions.size() == queried.size()
                        && partitions.stream().allMatch(partition -> partition.leaderId.isEmpty()));

        // A log that is opened forgets the epochs without records.
        awaitLogEnds(writtenIn, number -> -1);
    }

    private void awaitLogEnds(Map<Integer, Integer> writtenIn, IntUnaryOperator emptiedIn) {
        awaitEnds(WRITTEN, LogQuestion.NO_LIMIT, number -> new LogEnd(writtenIn.get(number), 15).startingAt(0));
        awaitEnds(WRITTEN, 11, number -> new LogEnd(writtenIn.get(number), 11).startingAt(0));
        awaitEnds(WRITTEN, 10, number -> new LogEnd(0, 10).startingAt(0));
        assertThat(logEnds().values()).allMatch(end -> end.checksum().isPresent());
        awaitEnds(EMPTY, LogQuestion.NO_LIMIT, number -> new LogEnd(-1, 0).startingAt(0));
        awaitEnds(EMPTIED, LogQuestion.NO_LIMIT, number -> new LogEnd(emptiedIn.applyAsInt(number), 7).startingAt(7));
        awaitEnds(EMPTIED, 3, number -> new LogEnd(-1, 3).startingAt(7));
    }

    /** Asks each broker once, about all its partitions of the topic. */
    private void awaitEnds(String topic, long limit, IntFunction<LogEnd> ofPartition) {
        answers.clear();
        Map<PartitionId, LogEnd> expected = new HashMap<>();
        Map<Integer, SortedMap<PartitionId, LogQuestion>> questions = new HashMap<>();
        for (int number = 0; number < queried.size(); number++) {
            PartitionId partition = new PartitionId(topic, number);
            expected.put(partition, ofPartition.apply(number));
            questions
                    .computeIfAbsent(queried.get(number), broker -> new TreeMap<>())
                    .put(partition, new LogQuestion(100, limit));
        }
        questions.forEach((broker, asked) -> link.query(TERM, new BrokerQuery.LogEnds(broker, BROKER_EPOCH, 1, asked)));
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(Maps.transformValues(logEnds(), LogEnd::withoutChecksum))
                        .isEqualTo(expected));
    }

    private Map<PartitionId, LogEnd> logEnds() {
        Map<PartitionId, LogEnd> ends = new HashMap<>();
        answers.forEach(answer -> ends.putAll(((Event.LogEndsReceived) answer).ends()));
        return ends;
    }

    /** By name, so that each broker also has to confirm its id. */
    private void connect() {
        link.start(event -> {
            if (event instanceof LinkEvent.ResponseReceived answered) {
                answers.add(answered.response());
            }
        });
        link.setLiveBrokers(
                TERM, queried.stream().distinct().map(this::registration).toList());
    }

    private BrokerRegistration registration(int broker) {
        Endpoint at = new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", mixed.portOf(broker));
        return new BrokerRegistration(broker, BROKER_EPOCH, List.of(at), Optional.empty(), -1, Map.of(), 0, 5);
    }

    private List<List<Integer>> replicas(boolean queriedLead) {
        return queried.stream()
                .map(broker -> queriedLead ? List.of(broker, partner) : List.of(partner, broker))
                .toList();
    }

    private void moveLeaders(String topic, boolean toQueried) throws Exception {
        cluster.reassign(topic, replicas(toQueried));
        cluster.awaitReassigned(topic, replicas(toQueried));
        cluster.electPreferredLeaders(topic);
        cluster.awaitIsr(topic, 2);
    }

    private Map<Integer, Integer> leaderEpochs(String topic) {
        Map<Integer, Integer> epochs = new HashMap<>();
        cluster.awaitMetadata("the partner leads", topic, partitions -> {
            partitions.forEach(each -> epochs.merge(each.partition(), each.leaderEpoch.orElseThrow(), Math::max));
            return partitions.stream().allMatch(each -> each.leaderId.equals(Optional.of(partner)));
        });
        return epochs;
    }

    private void write(String topic, int records) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "acks", "all");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records * queried.size(); i++) {
                producer.send(new ProducerRecord<>(topic, i % queried.size(), "key", VALUE))
                        .get();
            }
        }
    }

    private void deleteRecords(String topic, long before) throws Exception {
        Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
        for (int number = 0; number < queried.size(); number++) {
            all.put(new TopicPartition(topic, number), RecordsToDelete.beforeOffset(before));
        }
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(all).all().get();
        }
    }
}
