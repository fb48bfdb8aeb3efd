package io.regent.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.yammer.metrics.core.Gauge;
import io.regent.broker.api.records.session.FetchSessions;
import io.regent.broker.network.RequestServer;
import io.regent.broker.network.TestClient;
import io.regent.broker.network.TestServer;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.control.TestFetches;
import io.regent.broker.replica.control.TestRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches that would wait forever, over real connections to a real handler. */
@Tag("thorough")
class WaitingFetchesTest {
    private static final short VERSION = 12;
    private static final int CONSUMER = -1;
    private static final int FOLLOWER = 2;
    private static final int PARTITIONS = 5;
    private static final int ROOM_FOR_FETCHES = 4;

    @TempDir
    Path directory;

    private final List<TestClient> clients = new ArrayList<>();
    private final FetchSessions sessions = new FetchSessions(10, Time.SYSTEM);
    private final SilentBrokerHints hints = new SilentBrokerHints(1, _ -> false, _ -> false, Time.SYSTEM);
    private final RequestServer server = new RequestServer(TestServer.config(Map.of()));
    private final AtomicInteger handled = new AtomicInteger();
    private TestBroker broker;
    private FetchHandler handler;

    private record Sent(TestClient client, RequestHeader header) {
        List<FetchResponseData.PartitionData> receive() throws IOException {
            return ((FetchResponse) client.receive(header))
                    .data()
                    .responses()
                    .getFirst()
                    .partitions();
        }
    }

    @BeforeEach
    void start() {
        broker = new TestBroker(1, directory);
        UpdateMetadataPartitionState[] known = new UpdateMetadataPartitionState[PARTITIONS];
        Arrays.setAll(
                known,
                partition -> new UpdateMetadataPartitionState()
                        .setTopicName(TestBroker.TOPIC)
                        .setPartitionIndex(partition)
                        .setLeader(1));
        broker.announce(List.of(new Node(1, "127.0.0.1", 1)), known);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1)).setPartitionIndex(partition));
        }
        long heapBytes = FetchHandler.WAITS_SHARE_OF_HEAP
                * ROOM_FOR_FETCHES
                * WaitingFetches.bytesOf(request(CONSUMER, PARTITIONS));
        handler = new FetchHandler(broker.replicas, broker.context.metadata(), sessions, hints, 1 << 20, heapBytes);
        server.bind();
        server.serve(request -> {
            handler.handle(request);
            handled.incrementAndGet();
        });
    }

    @AfterEach
    void stop() throws Exception {
        closeClients();
        server.close();
        handler.close();
        sessions.close();
        hints.close();
        broker.close();
    }

    @Test
    void beyondTheLimitTheOldestFetchesGetAnEmptyResponseAndKeepTheirConnections() throws IOException {
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < 3 * ROOM_FOR_FETCHES; i++) {
            sent.add(send(CONSUMER, PARTITIONS));
        }

        assertThat(purgatory("NumDelayedOperations")).isEqualTo(ROOM_FOR_FETCHES);
        assertThat(purgatory("PurgatorySize")).isEqualTo(ROOM_FOR_FETCHES * PARTITIONS);
        for (Sent early : sent.subList(0, 2 * ROOM_FOR_FETCHES)) {
            assertThat(early.receive())
                    .hasSize(PARTITIONS)
                    .allMatch(partition -> partition.errorCode() == 0 && FetchResponse.recordsSize(partition) == 0);
        }

        TestClient displaced = sent.getFirst().client;
        Sent again = new Sent(displaced, displaced.send(request(CONSUMER, PARTITIONS), 2));
        TestRecords.append(broker, "a");
        assertThat(FetchResponse.recordsSize(again.receive().getFirst())).isPositive();
    }

    @Test
    void aDisplacedClientIsPausedEvenIfItFetchesAgainAtOnce() throws IOException {
        Sent displaced = send(CONSUMER, PARTITIONS);
        long beforeNs = System.nanoTime();
        send(CONSUMER, 1_000);

        assertThat(displaced.client.receive(displaced.header).throttleTimeMs()).isPositive();
        displaced.client.call(new FetchRequest(request(CONSUMER, 1).data().setMaxWaitMs(0), VERSION), 2);

        assertThat(Duration.ofNanos(System.nanoTime() - beforeNs).toMillis())
                .isGreaterThanOrEqualTo(FetchHandler.CONSUMER_PAUSE_MS);
    }

    @Test
    void thePartitionsOfASessionDoNotCountAgainWhileItWaits() throws IOException {
        int consumers = 2 * ROOM_FOR_FETCHES;
        for (int i = 0; i < consumers; i++) {
            TestClient client = connect();
            var opening = request(CONSUMER, PARTITIONS).data().setMaxWaitMs(0).setSessionEpoch(0);
            int id = ((FetchResponse) client.call(new FetchRequest(opening, VERSION), 1)).sessionId();
            client.send(
                    new FetchRequest(
                            request(CONSUMER, 0).data().setSessionId(id).setSessionEpoch(1), VERSION),
                    2);
        }

        await().until(() -> handled.get() == 2 * consumers);
        assertThat(purgatory("NumDelayedOperations")).isEqualTo(consumers);
    }

    @Test
    void consumersDoNotDisplaceAFollower() throws IOException {
        Sent follower = send(FOLLOWER, PARTITIONS);
        for (int i = 0; i < 2 * ROOM_FOR_FETCHES; i++) {
            send(CONSUMER, PARTITIONS);
        }

        TestRecords.append(broker, "a");

        assertThat(FetchResponse.recordsSize(follower.receive().getFirst())).isPositive();
    }

    @Test
    void partitionsThatDoNotExistCountAndAFetchBeyondTheLimitWaitsAlone() throws IOException {
        Sent small = send(CONSUMER, PARTITIONS);

        send(CONSUMER, 1_000);

        assertThat(small.receive()).hasSize(PARTITIONS);
        assertThat(purgatory("NumDelayedOperations")).isEqualTo(1);
    }

    @Test
    void fetchesThatCompletedLeaveTheirRoomToOthers() throws IOException {
        Sent first = send(CONSUMER, PARTITIONS);
        for (int i = 0; i < 2 * ROOM_FOR_FETCHES; i++) {
            FetchRequest brief =
                    new FetchRequest(request(CONSUMER, PARTITIONS).data().setMaxWaitMs(20), VERSION);
            connect().call(brief, 1);
        }

        TestRecords.append(broker, "a");

        assertThat(FetchResponse.recordsSize(first.receive().getFirst())).isPositive();
    }

    @Test
    void fetchesOfClosedConnectionsLeaveThePurgatory() throws IOException {
        send(CONSUMER, PARTITIONS);
        send(FOLLOWER, PARTITIONS);
        assertThat(purgatory("PurgatorySize")).isEqualTo(2 * PARTITIONS);

        closeClients();

        await().until(() -> purgatory("NumDelayedOperations") == 0 && purgatory("PurgatorySize") == 0);
        await().until(() -> server.connections(TestBroker.LISTENER) == 0);
    }

    @Test
    void aCheckLooksOnlyAtThePartitionThatChangedAndRemembersTheOthers() {
        MemoryRecords batch = TestRecords.batch("a");
        FetchParams params = new FetchParams(
                VERSION,
                CONSUMER,
                -1,
                Integer.MAX_VALUE,
                3 * batch.sizeInBytes(),
                1 << 20,
                FetchIsolation.HIGH_WATERMARK,
                Optional.empty());
        var waiting =
                TestFetches.fetch(broker, params, request(CONSUMER, PARTITIONS).fetchData(Map.of()));
        TopicPartition second = new TopicPartition(TestBroker.TOPIC, 1);

        // This append notifies nobody, so only a look at all partitions would find it.
        broker.replicas
                .partitions()
                .require(second)
                .appendAsLeader(batch, AppendOrigin.CLIENT, 1, VerificationGuard.SENTINEL);
        TestRecords.append(broker, "a", "a");
        assertThat(waiting).isNotDone();

        broker.replicas
                .appends()
                .append(TestRecords.clientRequest((short) 1, 60_000, false, Map.of(second, TestRecords.batch("a"))))
                .join();
        assertThat(waiting).isCompleted();
    }

    private void closeClients() throws IOException {
        for (TestClient client : clients) {
            client.close();
        }
    }

    private TestClient connect() throws IOException {
        clients.add(new TestClient(server.boundPort(TestBroker.LISTENER)));
        return clients.getLast();
    }

    /** Returns when the fetch waits. */
    private Sent send(int replicaId, int partitions) throws IOException {
        int before = handled.get();
        TestClient client = connect();
        Sent sent = new Sent(client, client.send(request(replicaId, partitions), 1));
        await().pollInterval(Duration.ofMillis(2)).until(() -> handled.get() > before);
        return sent;
    }

    private static FetchRequest request(int replicaId, int partitions) {
        Map<TopicPartition, FetchRequest.PartitionData> all = new LinkedHashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            all.put(
                    new TopicPartition(TestBroker.TOPIC, partition),
                    new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.empty()));
        }
        return new FetchRequest.Builder(VERSION, VERSION, replicaId, -1, Integer.MAX_VALUE, 1, all).build(VERSION);
    }

    private static int purgatory(String gauge) {
        String bean = "kafka.server:type=DelayedOperationPurgatory,name=" + gauge + ",delayedOperation=Fetch";
        return KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                .filter(metric -> metric.getKey().getMBeanName().equals(bean))
                .map(metric -> (Integer) ((Gauge<?>) metric.getValue()).value())
                .findFirst()
                .orElseThrow();
    }
}
