package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.process.Processes;
import io.regent.local.process.Signal;
import io.regent.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real consumers leave a leader that is paused with their connections open. */
@Tag("thorough")
class FrozenLeaderIT {
    private static final String TOPIC = "frozen";
    private static final int FROZEN = 3;

    /** The consumers' requests outlast every wait of this test, so only a hint can make them leave. */
    private static final String REQUEST_TIMEOUT_MS = "300000";

    /** Longer than a live process may pause on a busy machine. */
    private static final Map<String, String> SILENCE = Map.of("regent.failure.silence.timeout.ms", "5000");

    private final Map<Path, Process> consumers = new HashMap<>();
    private final List<String> written = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stopConsumers() {
        consumers.values().forEach(consumer -> Processes.awaitExit(consumer.destroyForcibly()));
    }

    @Test
    void consumersOfJavaAndLibrdkafkaReadOnFromTheNewLeader() throws Exception {
        Programs.require("kcat");
        try (ItCluster cluster = ItCluster.start(3, SILENCE)) {
            cluster.create(ItCluster.placed(TOPIC, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2))));
            cluster.awaitIsr(TOPIC, 3);
            String address = "127.0.0.1:" + cluster.portOf(1);
            for (String peer : List.of("kafka-3.9", "kafka-4")) {
                start(
                        peer,
                        PeerProcess.builder(
                                peer, PrintingConsumer.class.getName(), address, TOPIC, REQUEST_TIMEOUT_MS));
            }
            start(
                    "kcat",
                    new ProcessBuilder(
                            "kcat",
                            "-C",
                            "-q",
                            "-u",
                            "-m",
                            Long.toString(ItCluster.TIMEOUT.toSeconds()),
                            "-b",
                            address,
                            "-t",
                            TOPIC,
                            "-X",
                            "socket.timeout.ms=" + REQUEST_TIMEOUT_MS));
            writeToEachPartition(address);
            awaitEachRecordOnce();

            cluster.signal(FROZEN, Signal.STOP);
            try (var view = cluster.zooKeeper()) {
                Awaitility.await("another leader")
                        .atMost(ItCluster.TIMEOUT)
                        .until(() -> List.of(1, 2).contains(view.leaderOf(TOPIC, 2)));
                writeToEachPartition(address);

                awaitEachRecordOnce();
            } finally {
                cluster.signal(FROZEN, Signal.CONT);
            }
        }
    }

    private void start(String name, ProcessBuilder consumer) throws IOException {
        Path output = directory.resolve(name);
        consumers.put(
                output,
                consumer.redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start());
    }

    private void writeToEachPartition(String address) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", address, "request.timeout.ms", 5_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < 3; partition++) {
                String value = "value-" + written.size();
                producer.send(new ProducerRecord<>(TOPIC, partition, null, value))
                        .get();
                written.add(value);
            }
        }
    }

    private void awaitEachRecordOnce() {
        consumers
                .keySet()
                .forEach(output -> Awaitility.await()
                        .atMost(ItCluster.TIMEOUT)
                        .untilAsserted(() -> assertThat(Files.readAllLines(output))
                                .as("what %s has read", output.getFileName())
                                .filteredOn(line -> line.startsWith("value-"))
                                .containsExactlyInAnyOrderElementsOf(written)));
    }
}
