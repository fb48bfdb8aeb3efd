package io.regent.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.manager.LogManager;
import io.regent.broker.network.TestClient;
import io.regent.testing.ChildJvm;
import io.regent.testing.TestPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker process with a heap of 256 MB, whose log takes no writes for 12 s while producers keep sending. */
@Tag("thorough")
class StalledDiskTest {
    private static final Duration STALL = Duration.ofSeconds(12);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int IN_FLIGHT = 5;
    private static final String STARTED = "The broker has started";
    private static final String STALLED = "The log is stalled: ";

    @TempDir
    private static Path dir;

    @AutoClose
    private static TestCluster cluster;

    @AutoClose
    private static Admin admin;

    private static int port;
    private static Process broker;

    @BeforeAll
    static void startBroker() throws Exception {
        cluster = new TestCluster(dir);
        port = TestPorts.next();
        broker = new ProcessBuilder(ChildJvm.command(
                        List.of("-Xmx256m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"),
                        StallingBroker.class,
                        cluster.zooKeeperConnect(),
                        Integer.toString(port),
                        cluster.logs(1).toString()))
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("broker.out").toFile())
                .start();
        awaitOutput(STARTED);
        admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port));
    }

    @AfterAll
    static void stopBroker() throws Exception {
        broker.destroyForcibly().waitFor();
        System.out.println(Files.readString(dir.resolve("broker.out")));
    }

    private static void awaitOutput(String text) {
        await().atMost(TIMEOUT)
                .until(() -> Files.readString(dir.resolve("broker.out")).contains(text));
    }

    @ParameterizedTest
    @CsvSource({"3600, 16384, -1", "3600, 16384, 0", "1000, 200000, -1", "300, 1000000, -1"})
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void allProducersAreServedAfterTheStall(int producers, int recordBytes, short acks) throws Exception {
        String topic = "events-" + recordBytes + "-acks" + acks;
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> endOffset(topic) == 0);
        List<TestClient> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            while (clients.size() < producers) {
                clients.add(new TestClient(port).withTimeout(TIMEOUT));
            }
            broker.outputWriter(UTF_8).append(topic).append('\n').flush();
            awaitOutput(STALLED + topic);

            ProduceRequest request = produce(topic, recordBytes, acks);
            RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, request.version(), "producer", 0);
            byte[] frame = TestClient.framed(request, header, 1);
            List<Future<Void>> outcomes = threads.invokeAll(clients.stream()
                    .<Callable<Void>>map(client -> () -> sendAndReceive(client, frame, header, acks))
                    .toList());

            assertThat(outcomes.stream()
                            .filter(outcome -> outcome.state() == Future.State.FAILED)
                            .map(outcome -> outcome.exceptionNow().toString()))
                    .isEmpty();
            await().atMost(TIMEOUT).until(() -> endOffset(topic) == (long) producers * IN_FLIGHT);
            assertThat(broker.isAlive()).isTrue();
        } finally {
            for (TestClient client : clients) {
                client.close();
            }
        }
    }

    /** A producer without acks closes at once, so that the broker holds closed connections during the stall. */
    private static Void sendAndReceive(TestClient client, byte[] frame, RequestHeader header, short acks)
            throws IOException {
        try (client) {
            for (int i = 0; i < IN_FLIGHT; i++) {
                client.sendRaw(frame);
            }
            for (int i = 0; acks != 0 && i < IN_FLIGHT; i++) {
                assertThat(client.receive(header).errorCounts()).containsOnlyKeys(Errors.NONE);
            }
        }
        return null;
    }

    private static long endOffset(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static ProduceRequest produce(String topic, int recordBytes, short acks) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[recordBytes]));
        ProduceRequestData data = new ProduceRequestData().setAcks(acks).setTimeoutMs((int) TIMEOUT.toMillis());
        data.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return ProduceRequest.forCurrentMagic(data).build();
    }

    /** A broker that holds the lock of a log, as a write to a stalled disk does, when its input names the topic. */
    static final class StallingBroker {
        private StallingBroker() {}

        public static void main(String[] args) throws Exception {
            BrokerServer broker = BrokerServer.start(BrokerConfig.fromMap(Map.of(
                    "broker.id",
                    "1",
                    "zookeeper.connect",
                    args[0],
                    "listeners",
                    "PLAINTEXT://127.0.0.1:" + args[1],
                    "log.dirs",
                    args[2],
                    "socket.listen.backlog.size",
                    "4096")));
            System.out.println(STARTED);
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String topic; (topic = input.readLine()) != null; ) {
                LogManager logs = BrokerParts.find(broker, LogManager.class);
                synchronized (
                        BrokerParts.field(
                                logs.getLog(new TopicPartition(topic, 0)).orElseThrow(), "lock")) {
                    System.out.println(STALLED + topic);
                    // This sleep is the injected fault: the lock is held for the length of the stall.
                    Thread.sleep(STALL);
                    System.gc();
                    long heapBytes = ManagementFactory.getMemoryMXBean()
                            .getHeapMemoryUsage()
                            .getUsed();
                    System.out.println("Live heap at the end of the stall: " + (heapBytes >> 20) + " MB");
                }
            }
            Runtime.getRuntime().halt(0);
        }
    }
}
