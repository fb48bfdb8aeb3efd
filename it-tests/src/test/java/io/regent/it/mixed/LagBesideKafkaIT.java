package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.testing.TestPorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A controller-only node shows the groups, topics and disks of Apache Kafka's brokers, as a standby and as the active
 * controller.
 */
@Tag("thorough")
class LagBesideKafkaIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(TOPIC, 1);
    private static final int RECORDS = 10;

    /** More than there are brokers, so that one coordinates several. */
    private static final int IDLE_GROUPS = 3;

    @TempDir
    private Path directory;

    private final String page = "127.0.0.1:" + TestPorts.next();

    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    @ParameterizedTest
    @ValueSource(strings = {"kafka-2.4", "kafka-3.9"})
    void itShowsTheLagThatKafkasToolShows(String peer) throws Exception {
        try (MixedCluster cluster =
                        MixedCluster.startWithController(1, 2, new MixedLauncher().kafka(peer, 1, 2), Map.of());
                ControllerNode active =
                        ControllerNode.withId(10, cluster.nodes(), Files.createDirectory(directory.resolve("active")));
                ControllerNode watched =
                        new ControllerNode(cluster.nodes(), directory, "regent.admin.listener=" + page);
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                cluster.nodes().bootstrap(),
                                "group.id",
                                "billing",
                                "enable.auto.commit",
                                "false"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            createLag(cluster.nodes(), consumer);
            active.start();
            watched.launch();

            awaitAllShown();
            assertThat(cluster.nodes().controller().brokerId()).isEqualTo(10);
            assertThat(rows(json("/cluster/group?id=billing"), "partition", "committed", "endOffset", "lag"))
                    .containsExactlyInAnyOrderElementsOf(rowsOfTool(cluster.nodes()));

            active.stop();
            watched.start();
            Awaitility.await()
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> json("/cluster").at("/controller/id").asInt() == ControllerNode.ID);
            long sinceMs = System.currentTimeMillis();
            Awaitility.await()
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> json("/cluster/groups").get("measuredAt").asLong() > sinceMs
                            && json("/cluster/topics").get("measuredAt").asLong() > sinceMs);
            awaitAllShown();
        }
    }

    private static void createLag(ItCluster cluster, KafkaConsumer<String, String> consumer) throws Exception {
        cluster.create(new NewTopic(TOPIC, 2, (short) 2).configs(Map.of("retention.ms", "60000000")));
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, FIRST.partition(), "key", "value"))
                        .get();
            }
        }
        consumer.subscribe(List.of(TOPIC));
        Awaitility.await()
                .atMost(ItCluster.TIMEOUT)
                .until(() -> consumer.poll(Duration.ofMillis(100)).isEmpty()
                        && consumer.assignment().contains(SECOND));
        consumer.commitSync(Map.of(FIRST, new OffsetAndMetadata(3)));
        try (Admin admin = cluster.admin()) {
            for (int i = 0; i < IDLE_GROUPS; i++) {
                admin.alterConsumerGroupOffsets("idle-" + i, Map.of(FIRST, new OffsetAndMetadata(RECORDS - i)))
                        .all()
                        .get();
            }
        }
    }

    private void awaitAllShown() {
        Awaitility.await().atMost(ItCluster.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            JsonNode groups = json("/cluster/groups");
            assertThat(groups.get("problems")).isEmpty();
            assertThat(rows(groups, "id", "state", "members", "lag"))
                    .containsExactly("billing Stable 1 7", "idle-2 Empty 0 2", "idle-1 Empty 0 1", "idle-0 Empty 0 0");
            JsonNode topic = json("/cluster/topic?name=" + TOPIC);
            assertThat(topic.get("problems")).isEmpty();
            assertThat(topic.get("records").asLong()).isEqualTo(RECORDS);
            assertThat(topic.get("bytesOnDisk").asLong())
                    .isPositive()
                    .isEqualTo(2 * topic.get("bytes").asLong());
            assertThat(topic.at("/settings/0/key").asText()).isEqualTo("retention.ms");
            assertThat(json("/cluster/disks").get("brokers"))
                    .filteredOn(broker -> broker.at("/dirs/0/bytes").asLong() > 0)
                    .extracting(broker -> broker.get("id").asInt())
                    .containsExactly(1, 2);
        });
    }

    /** The columns PARTITION, CURRENT-OFFSET, LOG-END-OFFSET and LAG. */
    private static List<String> rowsOfTool(ItCluster cluster) throws Exception {
        return KafkaTool.GROUPS
                .on(cluster, "--describe", "--group", "billing")
                .lines()
                .filter(line -> line.startsWith("billing"))
                .map(line -> String.join(" ", List.of(line.split("\\s+", -1)).subList(2, 6)))
                .toList();
    }

    private static List<String> rows(JsonNode response, String... fields) {
        return response.get("rows")
                .valueStream()
                .map(row -> Stream.of(fields)
                        .map(field -> row.get(field).asText("-"))
                        .collect(Collectors.joining(" ")))
                .toList();
    }

    private JsonNode json(String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + page + path)).build();
        return new ObjectMapper()
                .readTree(client.send(request, HttpResponse.BodyHandlers.ofString())
                        .body());
    }
}
