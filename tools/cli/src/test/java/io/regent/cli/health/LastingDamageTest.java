package io.regent.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.files.DamageNotes;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands against two brokers. The preferred replica has damage that cannot be repaired. */
@Tag("thorough")
class LastingDamageTest {
    private static final PartitionId ORDERS = new PartitionId("orders", 0);
    private static final Duration POLL = Duration.ofMillis(500);

    @TempDir
    Path directory;

    @AutoClose
    private CommandCluster cluster;

    @Test
    void theReplicaIsReportedLeadsOnlyIfItMustAndIsNotLeftAlone() throws Exception {
        Map<String, String> settings = Map.of("min.insync.replicas", "1");
        cluster = new CommandCluster(directory, 2, "", Map.of(1, settings, 2, settings));
        cluster.createTopic("orders", Map.of(), List.of(List.of(2, 1)));
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (String value : List.of("first", "second", "third")) {
                producer.send(new ProducerRecord<>("orders", value)).get();
            }
        }
        cluster.stop(2);
        lengthenSecondBatch();
        cluster.start(2);

        awaitOutput("health", "Healthy", "warning: broker 2 has damaged records in orders-0:1-1;");
        assertThat(cluster.run("maintenance leave 2 --timeout 60s").exitsWith(0).out())
                .contains("Held back by a damaged log");

        cluster.run("maintenance enter 1 --timeout 60s").exitsWith(0);
        awaitOutput("health --json", "leader-damaged", "orders-0:1-1");
        cluster.run("health").exitsWith(1);
        cluster.run("maintenance leave 1 --timeout 60s").exitsWith(0);
        await().pollInterval(POLL)
                .atMost(CommandCluster.TIMEOUT)
                .until(() -> cluster.operated().image().state(ORDERS).leader() == 1);

        Path plan = Files.writeString(directory.resolve("plan.json"), """
                {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[2]}]}""");
        cluster.run("replicas apply " + plan).exitsWith(0);
        awaitOutput("replicas status", "it would leave only damaged replicas");

        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        await().pollInterval(POLL)
                .atMost(CommandCluster.TIMEOUT)
                .until(() ->
                        cluster.operated().image().assignment(ORDERS).replicas().size() == 1);
        assertThat(cluster.run("health").out()).doesNotContain("damaged");
    }

    /** The other replica's batch no longer fits the gap, so nothing is repaired. */
    private void lengthenSecondBatch() throws IOException {
        Path segment = directory.resolve("logs-2/orders-0/00000000000000000000.log");
        String bytes = Files.readString(segment, StandardCharsets.ISO_8859_1);
        Files.writeString(segment, bytes.replace("second", "a longer second"), StandardCharsets.ISO_8859_1);
        new DamageNotes(List.of(1L), OptionalLong.empty())
                .writeTo(segment.getParent().toFile());
    }

    private void awaitOutput(String command, String... parts) {
        await().pollInterval(POLL)
                .atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run(command).out()).contains(parts));
    }
}
