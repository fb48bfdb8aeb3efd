package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.memory.RequestMemory;
import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("thorough")
class RequestMemoryTest {
    private static final int LIMIT_BYTES = 1 << 20;
    private static final int BATCH_BYTES = 200_000;
    private static final int PRODUCERS = 12;
    private static final int IN_FLIGHT = 5;

    private final CountDownLatch disk = new CountDownLatch(1);
    private final AtomicInteger handled = new AtomicInteger();
    private final List<TestClient> clients = new ArrayList<>();
    private TestServer server;

    @AfterEach
    void close() throws IOException {
        disk.countDown();
        for (TestClient client : clients) {
            client.close();
        }
        if (server != null) {
            server.close();
        }
    }

    /** Simulates a stalled disk: Produce requests block their threads until {@link #disk} is counted down. */
    private void start(SocketTransport transport) {
        RequestHandler handler = request -> {
            if (request.apiKey() != ApiKeys.PRODUCE) {
                request.reply(RequestOrderTest.noGroups());
                return;
            }
            awaitQuietly(disk);
            handled.incrementAndGet();
            if (request.body(ProduceRequest.class).acks() == 0) {
                request.replyNothing();
            } else {
                request.reply(new ProduceResponse(new ProduceResponseData()));
            }
        };
        String limit = Integer.toString(LIMIT_BYTES);
        server = new TestServer(
                transport,
                handler,
                Map.of(
                        "queued.max.request.bytes",
                        limit,
                        "socket.request.max.bytes",
                        limit,
                        "num.io.threads",
                        Integer.toString(PRODUCERS + 1),
                        "socket.listen.backlog.size",
                        "1000"));
    }

    private TestClient connect() throws IOException {
        clients.add(server.connect());
        return clients.getLast();
    }

    @Test
    void manyProducersOfAStalledDiskHoldNoMoreThanTheLimitAndAreAllServedInTheEnd() throws Exception {
        start(SocketTransport.preferred());
        try (ExecutorService senders = Executors.newFixedThreadPool(PRODUCERS)) {
            for (int i = 0; i < PRODUCERS; i++) {
                TestClient producer = connect();
                senders.execute(() -> produceAndRead(producer));
            }
            await().until(() -> server.requestBytes() >= LIMIT_BYTES);
            await().during(Duration.ofMillis(300)).until(() -> server.requestBytes() < 2 * LIMIT_BYTES);

            disk.countDown();
            await().until(() -> handled.get() == PRODUCERS * IN_FLIGHT);
            await().until(() -> server.requestBytes() == 0);
        }
    }

    static Stream<Arguments> transportsAndCloses() {
        return TestServer.transports()
                .flatMap(transport -> Stream.of(Arguments.of(transport, false), Arguments.of(transport, true)));
    }

    /** They send 24 MB. Heap and direct memory stay near the limit of 1 MB, and the rest stays in the kernel. */
    @ParameterizedTest
    @MethodSource("transportsAndCloses")
    void hundredsOfProducersWithSmallRequestsShareOneBoundAlsoWhenTheyClose(SocketTransport transport, boolean close)
            throws IOException {
        int producers = 300;
        start(transport);
        byte[] requests = framed(produce(0, 16_000), IN_FLIGHT);
        for (int i = 0; i < producers; i++) {
            TestClient producer = connect();
            producer.sendRaw(requests);
            if (close) {
                producer.close();
            }
        }
        await().until(() -> server.connections() == producers && server.requestBytes() >= LIMIT_BYTES);
        await().during(Duration.ofMillis(300))
                .until(() -> server.requestBytes() + server.transferBytes() < 2 * LIMIT_BYTES);
        assertThat(server.directMemoryBytes()).isLessThan(4 * LIMIT_BYTES);

        disk.countDown();
        await().until(() -> handled.get() == producers * IN_FLIGHT);
        await().until(() -> server.requestBytes() == 0 && server.connections() == (close ? 0 : producers));
    }

    @Test
    void otherRequestsAreReadWhileProducersHoldAllTheirMemory() throws IOException {
        start(SocketTransport.preferred());
        fillMemory();

        ListGroupsRequestData large = new ListGroupsRequestData().setStatesFilter(List.of("s".repeat(30_000)));
        assertThat(connect().call(new ListGroupsRequest(large, (short) 4), 1)).isNotNull();
        assertThat(handled).hasValue(0);
    }

    @Test
    void requestsThatAreNeverCompletedDoNotBlockThoseThatWaitBehindThem() throws IOException {
        start(SocketTransport.preferred());
        fillMemory();
        byte[] beginning = Arrays.copyOf(framed(produce(1, LIMIT_BYTES - 1_000), 1), 50_000);
        for (int i = 0; i < 4; i++) {
            long before = server.requestBytes();
            connect().sendRaw(beginning);
            await().until(() -> server.requestBytes() > before);
        }
        long before = server.requestBytes();
        TestClient healthy = connect();
        RequestHeader header = healthy.send(produce(1, 16_000), 1);
        await().until(() -> server.requestBytes() > before);

        disk.countDown();
        assertThat(healthy.receive(header)).isNotNull();
    }

    /** Side by side they would take 100 MB, and some of them would be dropped. */
    @Test
    void largeRequestsOfManyProducersAreCompletedInTurns() throws IOException {
        int producers = 100;
        start(SocketTransport.preferred());
        byte[] request = framed(produce(0, LIMIT_BYTES - 1_000), 1);
        byte[] beginning = Arrays.copyOf(request, request.length - 1);
        CountDownLatch begun = new CountDownLatch(1);
        try (ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < producers; i++) {
                TestClient producer = connect();
                var _ = senders.submit(() -> {
                    producer.sendRaw(beginning);
                    begun.await();
                    producer.sendRaw(new byte[] {request[request.length - 1]});
                    return null;
                });
            }
            disk.countDown();
            try {
                await().until(() -> server.transferBytes() > 20 * LIMIT_BYTES);
                await().during(Duration.ofMillis(500)).until(() -> server.transferBytes() < 50 * LIMIT_BYTES);
            } finally {
                begun.countDown();
            }
        }
        await().until(() -> handled.get() == producers);
    }

    private void fillMemory() throws IOException {
        connect().send(produce(0, LIMIT_BYTES / 2), 0);
        connect().send(produce(0, LIMIT_BYTES / 2), 0);
        await().until(() -> server.requestBytes() >= LIMIT_BYTES);
    }

    private static byte[] framed(ProduceRequest request, int times) {
        return TestClient.framed(request, new RequestHeader(ApiKeys.PRODUCE, request.version(), "app", 0), times);
    }

    private static void produceAndRead(TestClient producer) {
        try {
            List<RequestHeader> sent = new ArrayList<>();
            for (int i = 0; i < IN_FLIGHT; i++) {
                sent.add(producer.send(produce(-1, BATCH_BYTES), i));
            }
            for (RequestHeader header : sent) {
                producer.receive(header);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    static ProduceRequest produce(int acks, int valueBytes) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[valueBytes]));
        TopicProduceDataCollection topics = new TopicProduceDataCollection();
        topics.add(new TopicProduceData()
                .setName("events")
                .setPartitionData(List.of(new PartitionProduceData().setIndex(0).setRecords(records))));
        return ProduceRequest.forMagic(
                        (byte) 2,
                        new ProduceRequestData()
                                .setAcks((short) acks)
                                .setTimeoutMs(1000)
                                .setTopicData(topics))
                .build();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void asManyWaitersGetTheirTurnAsFitIntoTheFreeMemoryAndInOrder() {
        RequestMemory memory = new RequestMemory(100);
        List<Integer> turns = new ArrayList<>();
        memory.hold(100);
        assertThat(memory.isFull()).isTrue();
        IntStream.range(0, 1_000).forEach(waiter -> memory.await(() -> turns.add(waiter), 20));
        assertThat(turns).isEmpty();

        memory.release(40);
        assertThat(turns).containsExactly(0, 1);
        memory.hold(20);
        memory.endTurn(20);
        assertThat(turns).containsExactly(0, 1);
        memory.endTurn(20);
        assertThat(turns).containsExactly(0, 1, 2);
    }

    @Test
    void aWaiterWhoseThreadHasEndedLeavesItsTurnToTheNext() {
        RequestMemory memory = new RequestMemory(100);
        List<String> turns = new ArrayList<>();
        memory.hold(100);
        memory.await(() -> false, 100);
        memory.await(() -> turns.add("next"), 100);

        memory.release(100);
        assertThat(turns).containsExactly("next");
    }
}
