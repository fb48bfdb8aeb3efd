package io.regent.cli.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.KnownBrokers;
import io.regent.testing.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 3 of three is lost, and an operator follows what {@code regent health} says. */
@Tag("thorough")
class AbandonTest {
    private static final Map<String, String> ABRUPT = Map.of("controlled.shutdown.enable", "false");
    private static final Map<String, String> ONE_IN_SYNC = Map.of("min.insync.replicas", "1");

    @TempDir
    private Path directory;

    @AutoClose
    private CommandCluster cluster;

    @Test
    void aLostBrokerIsReplacedByASpareAndItsLogsSurviveItsReturn() throws Exception {
        cluster = new CommandCluster(directory, 3);
        cluster.createTopic("wide", Map.of(), List.of(List.of(3, 1, 2)));
        cluster.createTopic("single", ONE_IN_SYNC, List.of(List.of(3)));
        cluster.createTopic("doomed", Map.of(), List.of(List.of(1, 3)));
        produce("wide", "kept");
        produce("single", "lost");
        assertThat(cluster.run("abandon 3 --execute").exitsWith(1).err()).contains("is running");
        assertThat(cluster.run("abandon 9").exitsWith(1).err()).contains("unknown broker 9");
        assertThat(cluster.run("health").exitsWith(0).out()).doesNotContain("abandon");

        cluster.stop(3);
        awaitOutput("health", "if broker 3 will not return, run \"regent abandon 3\"");
        cluster.run("topic delete doomed --execute");
        awaitOutput("health", "the deletion of a topic waits for broker 3");
        assertThat(cluster.run("brokers").out()).containsPattern("\n3 +127.0.0.1:\\d+ .* down");

        assertRefusalWhileABrokerRespondsAtTheLastAddress();

        JsonNode preview = cluster.run("abandon 3 --json").exitsWith(0).json();
        assertThat(preview.get("emptied").findValuesAsText("topic")).containsExactly("single");
        assertThat(preview.get("mayLoseNewest")).isEmpty();
        assertThat(preview.get("deletions")).extracting(JsonNode::asText).containsExactly("doomed");
        assertThat(cluster.operated().read().abandoned()).isEmpty();

        assertThat(cluster.run("abandon 3 --execute").exitsWith(0).out())
                .contains("single:0", "Too few brokers", "regent group reset");
        assertThat(cluster.run("brokers").out()).contains("down, abandoned");
        produce("single", "new");
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> cluster.operated().image().topic("doomed").isEmpty());
        cluster.createTopic("doomed", ONE_IN_SYNC, List.of(List.of(1)));
        awaitOutput("health", "start a new broker, or an empty one with the id 3");
        awaitOutput("replicas status", "none of its replicas can be created elsewhere");
        assertThat(cluster.run("replicas status").out()).doesNotContain("Plan again");

        int controller = cluster.operated().read().controllerId().orElseThrow();
        cluster.stop(controller);
        cluster.start(controller);
        cluster.start(4);
        cluster.run("health --wait --timeout 60s").exitsWith(0);
        assertThat(cluster.run("maintenance status --json")
                        .json()
                        .get("brokers")
                        .findValuesAsText("id"))
                .containsExactly("1", "2", "4");

        cluster.start(3);
        cluster.run("health --wait --timeout 60s").exitsWith(0);
        assertThat(consume("wide")).containsExactly("kept");
        assertThat(consume("single")).containsExactly("new");
        assertThat(files("logs-3", "-stray"))
                .hasSize(3)
                .anySatisfy(dir -> assertThat(Files.readAllBytes(dir.resolve("00000000000000000000.log")))
                        .asString()
                        .contains("lost"));
        assertThat(cluster.operated().read().marks().abandoned()).isEmpty();
    }

    @Test
    void afterAPowerCutTheWaitsEndAndAnEmptyBrokerTakesTheId() throws Exception {
        cluster = new CommandCluster(directory, 3, "", Map.of(1, ABRUPT, 2, ABRUPT, 3, ABRUPT));
        cluster.createTopic("wide", Map.of(), List.of(List.of(1, 2, 3)));
        cluster.createTopic(
                "holed", Map.of("min.insync.replicas", "1", "segment.bytes", "100"), List.of(List.of(1, 3)));
        produce("wide", "kept");
        produce("holed", "a", "b", "c");
        cluster.stop(3);
        awaitOutput("health", "broker 3 is down");
        cluster.stop(2);
        cluster.stop(1);
        for (Path file : files("logs-1/holed-0", "00000000000000000001.")) {
            Files.delete(file);
        }
        for (int id : List.of(1, 2)) {
            Files.delete(directory.resolve("logs-" + id + "/.kafka_cleanshutdown"));
            Files.setLastModifiedTime(directory.resolve("logs-" + id + "/meta.properties"), FileTime.fromMillis(0));
            cluster.start(id);
        }
        awaitOutput("health", "broker 3 is awaited by 2 partitions");
        awaitOutput("abandon 3", "holed-0:1");

        assertThat(cluster.run("abandon 3 --execute").exitsWith(0).out()).contains("newest records", "wide:0");
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster.run("health").out()).doesNotContain("damaged", "without a leader"));
        assertThat(consume("wide")).containsExactly("kept");
        assertThat(consume("holed")).containsExactly("a", "c");

        Files.move(directory.resolve("logs-3"), directory.resolve("burnt"));
        cluster.start(3);
        cluster.run("health --wait --timeout 60s").exitsWith(0);
    }

    /** A proxy to broker 1 stands for broker 3, running without a ZooKeeper session. */
    private void assertRefusalWhileABrokerRespondsAtTheLastAddress() throws IOException {
        KnownBrokers known = cluster.operated().read().known();
        int lastPort = Utils.getPort(known.address(3).orElseThrow());
        try (var _ = new TcpProxy(
                "127.0.0.1", lastPort, Utils.getPort(known.address(1).orElseThrow()))) {
            assertThat(cluster.run("abandon 3 --execute").exitsWith(1).err()).contains("responds at its last address");
        }
    }

    private void produce(String topic, String... values) throws Exception {
        Map<String, Object> settings = new HashMap<>(cluster.clientSettings());
        settings.put("enable.idempotence", false);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    private List<String> consume(String topic) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(cluster.clientSettings(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = consumer.endOffsets(partition).get(partition.getFirst());
            await().atMost(CommandCluster.TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return consumer.position(partition.getFirst()) >= end;
            });
        }
        return values;
    }

    private List<Path> files(String parent, String part) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve(parent))) {
            return all.filter(file -> file.getFileName().toString().contains(part))
                    .toList();
        }
    }

    private void awaitOutput(String words, String text) {
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run(words).out()).contains(text));
    }
}
