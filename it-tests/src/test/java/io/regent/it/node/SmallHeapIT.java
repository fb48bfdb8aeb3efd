package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.NodeArguments;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The process of a broker whose heap is small: it serves the largest requests, and exits when the heap is really full.
 */
@Tag("thorough")
class SmallHeapIT {
    private static final int PARTITIONS = 201;
    private static final int TIMEOUT_MS = 60_000;
    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final int port = TestPorts.next();
    private TestingServer zooKeeper;
    private Process broker;
    private Admin admin;

    private void start(String heap) throws Exception {
        NodeArguments.use();
        zooKeeper = new TestingServer(TestPorts.next(), true);
        Path properties = Files.writeString(
                directory.resolve("server.properties"),
                String.join(
                        "\n",
                        "broker.id=1",
                        "listeners=PLAINTEXT://127.0.0.1:" + port,
                        "zookeeper.connect=" + zooKeeper.getConnectString(),
                        "log.dirs=" + directory.resolve("data"),
                        "log.cleaner.dedupe.buffer.size=2097152",
                        // The budget exceeds the heap, so that offsets can fill it.
                        "regent.coordinator.state.max.bytes=10000000000",
                        "offsets.topic.num.partitions=1",
                        "offsets.topic.replication.factor=1"));
        List<String> jvm = new ArrayList<>(BrokerJvm.regentsOwn());
        jvm.addAll(List.of("-Xms0", heap));
        broker = new ProcessBuilder(new RegentLauncher(jvm).brokerCommand(properties))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port));
        admin.createTopics(List.of(new NewTopic("topic", 1, (short) 1))).all().get();
        List<List<Integer>> replicas =
                IntStream.range(0, PARTITIONS).mapToObj(i -> List.of(1)).toList();
        admin.createPartitions(Map.of("topic", NewPartitions.increaseTo(1 + PARTITIONS, replicas)))
                .all()
                .get();
    }

    @AfterEach
    void stop() throws Exception {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        if (broker != null) {
            broker.destroyForcibly().waitFor();
        }
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    @Test
    void aBrokerWhoseHeapFillsExitsWithOneAndLeavesItsLogsUnclean() throws Exception {
        start("-Xmx96m");
        // The coordinator keeps the offsets of every group in the heap: 800 KB a group.
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        IntStream.range(0, PARTITIONS)
                .forEach(i -> offsets.put(new TopicPartition("topic", i), new OffsetAndMetadata(0, "m".repeat(4_000))));

        Awaitility.await()
                .atMost(FILL_TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    var _ = admin.alterConsumerGroupOffsets(Uuid.randomUuid().toString(), offsets);
                    return !broker.isAlive();
                });

        assertThat(broker.exitValue()).as(output()).isEqualTo(1);
        assertThat(output()).contains("the process exits so that other brokers take over");
        assertThat(directory.resolve("data/.kafka_cleanshutdown")).doesNotExist();
    }

    @Test
    void aBrokerWith256MegabytesSurvivesTheMostEntriesAndRespondsToRequestsFor200000Topics() throws Exception {
        start("-Xmx256m");
        try {
            var _ = errorsOf(new MetadataRequest.Builder(names(600_000), false).build());
        } catch (IOException dropped) {
            // No cluster has so many topics. The limit of unread responses may close the connection.
            assertThat(output()).doesNotContain("its lists have more than");
        }
        Map<TopicPartition, FetchRequest.PartitionData> partitions = new HashMap<>();
        var fromStart = new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, -1, 1 << 20, Optional.empty());
        names(200_000).forEach(name -> partitions.put(new TopicPartition(name, 0), fromStart));

        assertThat(errorsOf(FetchRequest.Builder.forConsumer((short) 12, 0, 1, partitions)
                        .build()))
                .containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 200_000);
        assertThat(errorsOf(new MetadataRequest.Builder(names(200_000), false).build()))
                .containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 200_000);
        assertThat(output()).doesNotContain("MemoryError");
    }

    /** The suffix scatters the hashes. Without it, the client needs minutes to parse the response. */
    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "t-" + i + "-events").toList();
    }

    private Map<Errors, Integer> errorsOf(AbstractRequest request) throws IOException {
        try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", port, TIMEOUT_MS)) {
            return probe.send(request.apiKey(), request.version(), request).errorCounts();
        } catch (IOException e) {
            throw new IOException(request.apiKey() + " got no response; the broker printed: " + output(), e);
        }
    }
}
