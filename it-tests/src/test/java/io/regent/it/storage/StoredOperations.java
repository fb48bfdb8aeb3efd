package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * Three brokers that were stopped in the middle of their work, and a check that they continue it. A plan moves a topic
 * from the drained broker 2 to broker 1, and broker 3 is in maintenance. Broker 2 is the last member of an ISR and has
 * lost that log, which only its claim shows.
 */
record StoredOperations(StoredNodes nodes) {
    private static final String MOVED = "moved";
    private static final TopicPartition CLAIMED = new TopicPartition("claimed", 0);
    private static final List<String> VALUES = IntStream.range(0, 20)
            .mapToObj(number -> number + "x".repeat(10_000))
            .toList();
    private static final String FOREIGN_RATE = "follower.replication.throttled.rate=900000000";

    /** Writes this data, the transactions and the logins to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            StoredOperations operations = new StoredOperations(nodes);
            // Small fetches keep the first throttled copy from ending at once.
            operations.start(1, Map.of("replica.fetch.max.bytes", "20000"));
            new StoredTransactions(nodes).write();
            new StoredLogins(nodes).write();
            operations.writeTopics();
            operations.writeClaim();
            operations.writePlan();
        }
    }

    private void start(int id, Map<String, String> overrides) {
        Map<String, String> settings = new HashMap<>(StoredLogins.settings());
        settings.put("regent.leader.recovery.timeout.ms", StoredNodes.NEVER);
        settings.putAll(overrides);
        nodes.start(id, settings);
    }

    /**
     * With this short window, the stored throttle lets a fetch pass every two seconds, and one fetch copies a whole
     * partition.
     */
    void start(int id) {
        start(id, Map.of("replication.quota.window.num", "2"));
    }

    private void writeTopics() throws Exception {
        start(2);
        start(3);
        try (Admin admin = nodes.admin();
                KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
            await().atMost(StoredNodes.TIMEOUT)
                    .until(() -> admin.describeCluster().nodes().get().size() == 3);
            admin.createTopics(List.of(
                            new NewTopic(MOVED, Map.of(0, List.of(2), 1, List.of(2), 2, List.of(2))),
                            new NewTopic(CLAIMED.topic(), Map.of(0, List.of(2, 3)))
                                    .configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            for (String value : VALUES) {
                producer.send(new ProducerRecord<>(CLAIMED.topic(), value)).get();
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>(MOVED, partition, null, value))
                            .get();
                }
            }
        }
    }

    private void writeClaim() throws IOException {
        regent("maintenance", "enter", "3", "--force");
        nodes.stop(3);
        nodes.stop(2);
        Files.delete(nodes.file("broker-2/.kafka_cleanshutdown"));
        Utils.delete(nodes.file("broker-2/" + CLAIMED).toFile());
        start(2);
        assertThat(nodes.committedValues(new TopicPartition(MOVED, 0))).isEqualTo(VALUES);
    }

    /** Returns when one move is done, one is copying and one waits. */
    private void writePlan() throws Exception {
        String[] rate = FOREIGN_RATE.split("=", 2);
        nodes.configureFirstBroker(rate[0], rate[1]);
        regent("replicas", "plan", "--drain=2", "--topic=" + MOVED, "--output=" + nodes.file("plan.json"));
        regent("replicas", "apply", nodes.file("plan.json").toString(), "--rate=10kB", "--moves-per-broker=1");
        await().atMost(StoredNodes.TIMEOUT)
                .until(
                        this::plan,
                        plan -> plan.at("/moves/done").asInt() == 1
                                && plan.at("/running/0/bytesDone").asLong() > 0);
    }

    /** Broker 1 must be the only one that runs. */
    void verify() throws Exception {
        assertThat(plan().at("/moves/done").asInt()).isEqualTo(1);
        await().atMost(StoredNodes.TIMEOUT).until(() -> plan().get("state").asText(), "running"::equals);
        assertThat(throttles()).contains("follower.replication.throttled.rate=10000");

        nodes.awaitNoClaims();
        // Broker 2 was stopped cleanly after its crash, and claims are not read. So it would lead with its empty log,
        // as under Kafka. This is the remedy for an upgrade that begins while a partition has no leader.
        Files.delete(nodes.file("broker-2/.kafka_cleanshutdown"));
        start(2);
        verifyThatThePlanEnds();
        assertThat(nodes.znode("/brokers/topics/claimed/partitions/0/state")
                        .get("leader")
                        .asInt())
                .as("the leader while only the emptied replica is live")
                .isEqualTo(-1);

        start(3);
        await().atMost(StoredNodes.TIMEOUT)
                .until(() -> nodes.committedValues(CLAIMED).equals(VALUES));
        verifyMarks();
    }

    private void verifyThatThePlanEnds() throws Exception {
        await().atMost(StoredNodes.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(this::plan, plan -> plan.get("state").asText().equals("finished"));
        assertThat(plan().at("/moves/done").asInt()).isEqualTo(3);
        assertThat(throttles()).containsExactly(FOREIGN_RATE);
        assertThat(nodes.znode("/brokers/topics/" + MOVED).get("partitions"))
                .map(JsonNode::toString)
                .containsOnly("[1]");
        for (int partition = 0; partition < 3; partition++) {
            assertThat(nodes.committedValues(new TopicPartition(MOVED, partition)))
                    .isEqualTo(VALUES);
        }
    }

    private void verifyMarks() throws Exception {
        JsonNode marks = regent("maintenance", "status");
        assertThat(marks.get("drained")).hasToString("[2]");
        assertThat(marks.get("maintenance")).hasToString("[3]");
        try (Admin admin = nodes.admin()) {
            admin.createTopics(List.of(new NewTopic("later", 3, (short) 1)))
                    .all()
                    .get();
        }
        assertThat(nodes.znode("/brokers/topics/later").get("partitions"))
                .map(JsonNode::toString)
                .hasSize(3)
                .doesNotContain("[2]");
    }

    /** Checks that the plan file of the released commit is read, after its moves have been made. */
    void verifyPlanFile() throws IOException {
        JsonNode applied = regent("replicas", "apply", nodes.file("plan.json").toString());
        assertThat(applied.get("inPlace").asInt()).isEqualTo(3);
        assertThat(applied.get("drain")).hasToString("[2]");
    }

    /** The throttles of the moved topic and its brokers, as {@code key=value}. */
    private List<String> throttles() throws Exception {
        List<String> throttles = new ArrayList<>();
        for (String entity : List.of("topics/" + MOVED, "brokers/1", "brokers/2")) {
            nodes.znode("/config/" + entity).get("config").properties().stream()
                    .filter(setting -> setting.getKey().contains("throttled"))
                    .forEach(setting -> throttles.add(
                            setting.getKey() + "=" + setting.getValue().asText()));
        }
        return throttles;
    }

    private JsonNode plan() throws IOException {
        return regent("replicas", "status").get("plan");
    }

    /**
     * The command must print its document. It may exit with 1, since the claimed partition stays on the drained broker.
     */
    private JsonNode regent(String... words) throws IOException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Main.run(
                Stream.concat(Stream.of(words), Stream.of("--json", "--zookeeper=" + nodes.zooKeeper()))
                        .toArray(String[]::new),
                new PrintWriter(out),
                new PrintWriter(err));
        assertThat(out.toString()).as(err.toString()).isNotBlank();
        return new ObjectMapper().readTree(out.toString());
    }
}
