package io.regent.broker.network;

import static io.regent.broker.network.RequestOrderTest.listGroups;
import static io.regent.broker.network.RequestOrderTest.noGroups;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.api.txn.WhileConnected;
import io.regent.broker.network.transport.SocketTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.UpdateMetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What becomes of the requests of a peer that closes its connection, closes its sending side, or resets it. */
@Tag("thorough")
class PeerCloseTest {
    private static final int REQUESTS = 20;
    private static final int RECORD_BYTES = 1_100;
    /** The correlation id of requests that wait for {@link #disk}, and are not recorded. */
    private static final int STALLING = -1;

    /** Why the server does not read the connection when its peer closes. */
    enum Pause {
        TOO_MANY_IN_FLIGHT(Map.of()),
        QUEUE_FULL(Map.of("queued.max.requests", "1")),
        MEMORY_FULL(Map.of("queued.max.request.bytes", "2200", "socket.request.max.bytes", "2200")),
        THROTTLED(Map.of());

        @SuppressWarnings("ImmutableEnumChecker")
        final Map<String, String> settings;

        Pause(Map<String, String> settings) {
            this.settings = settings;
        }
    }

    private final List<Integer> handled = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> disk = new CompletableFuture<>();
    private final List<Request> stalled = new CopyOnWriteArrayList<>();
    private TestServer server;

    static Stream<SocketTransport> transports() {
        return TestServer.transports();
    }

    static Stream<Arguments> pauses() {
        return transports()
                .flatMap(transport -> Stream.of(Pause.values()).map(pause -> Arguments.of(transport, pause)));
    }

    @AfterEach
    void connectionsAndMemoryAreReleased() {
        disk.complete(null);
        try (TestServer ending = server) {
            await().untilAsserted(() -> {
                assertThat(ending.connections()).isZero();
                assertThat(ending.requestBytes()).isZero();
                assertThat(ending.transferBytes()).isZero();
            });
        }
    }

    @ParameterizedTest
    @MethodSource("pauses")
    void producesWithoutAcksBeforeACloseAreHandledInOrder(SocketTransport transport, Pause pause) throws IOException {
        try (TestClient client = connectPaused(transport, pause)) {
            sendProduces(client, 0);
        }
        disk.complete(null);
        awaitHandled(REQUESTS);
    }

    @ParameterizedTest
    @MethodSource("pauses")
    void producesWithoutAcksBeforeAResetAreHandledInOrder(SocketTransport transport, Pause pause) throws IOException {
        try (TestClient client = connectPaused(transport, pause)) {
            sendProduces(client, 0);
            client.reset();
        }
        disk.complete(null);
        awaitHandled(REQUESTS);
    }

    @ParameterizedTest
    @MethodSource("pauses")
    void aHalfClosedProducerGetsAllResponsesAndIsThenClosed(SocketTransport transport, Pause pause) throws IOException {
        try (TestClient client = connectPaused(transport, pause)) {
            List<RequestHeader> sent = sendProduces(client, -1);
            client.shutdownOutput();
            disk.complete(null);
            for (RequestHeader header : sent) {
                client.receive(header);
            }
            assertThat(client.isClosedByServer()).isTrue();
        }
        awaitHandled(REQUESTS);
    }

    /** Kafka handles two: the first response is written, and brings the reset that fails the second. */
    @ParameterizedTest
    @MethodSource("transports")
    void producesWithAcksBeforeACloseAreHandledUntilAResponseCannotBeWritten(SocketTransport transport)
            throws IOException {
        try (TestClient client = connectPaused(transport, Pause.TOO_MANY_IN_FLIGHT)) {
            sendProduces(client, 1);
        }
        disk.complete(null);
        await().until(() -> server.connections() == 0);
        await().untilAsserted(
                        () -> assertThat(List.copyOf(handled)).startsWith(0, 1).isSorted());
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aLargeRequestBeforeACloseIsHandledAndATruncatedOneIsNot(SocketTransport transport) throws IOException {
        server = new TestServer(transport, this::handle, Map.of());
        AbstractRequest large = RequestMemoryTest.produce(0, 3_000_000);
        try (TestClient client = server.connect()) {
            client.send(large, 0);
            client.send(large, 1);
            byte[] frame = TestClient.framed(large, new RequestHeader(ApiKeys.PRODUCE, large.version(), "app", 2), 1);
            client.sendRaw(Arrays.copyOf(frame, frame.length - 1));
        }
        awaitHandled(2);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void requestsBeforeAnInvalidFrameGetTheirResponses(SocketTransport transport) throws IOException {
        server = new TestServer(transport, this::handle, Map.of());
        AbstractRequest produce = RequestMemoryTest.produce(1, 10);
        RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, produce.version(), "app", 0);
        byte[] frames = TestClient.framed(produce, header, 3);
        try (TestClient client = server.connect()) {
            // The padding is a frame of size 0.
            client.sendRaw(Arrays.copyOf(frames, frames.length + Integer.BYTES));
            for (int i = 0; i < 3; i++) {
                client.receive(header);
            }
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aHalfClosedClientGetsAllResponsesAndIsThenClosed(SocketTransport transport) throws IOException {
        server = new TestServer(transport, new WhileConnected(this::handle), Map.of());
        try (TestClient client = server.connect()) {
            List<RequestHeader> sent = List.of(client.send(endTxn(), 0), client.send(listGroups(), 1));
            client.shutdownOutput();
            for (RequestHeader header : sent) {
                client.receive(header);
            }
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void theLastRequestOfAClientIsHandledAfterItsCloseOrReset(SocketTransport transport) throws IOException {
        server = new TestServer(transport, new WhileConnected(this::handle), Map.of());
        int sent = 0;
        for (AbstractRequest last : List.of(
                new OffsetCommitRequest.Builder(new OffsetCommitRequestData().setGroupId("group")).build(),
                new LeaveGroupRequest.Builder("group", List.of(new MemberIdentity().setMemberId("member"))).build(),
                endTxn())) {
            for (boolean reset : List.of(false, true)) {
                try (TestClient client = server.connect()) {
                    client.send(last, sent++);
                    if (reset) {
                        client.reset();
                    }
                }
                awaitHandled(sent);
            }
        }
    }

    @Test
    void aRequestThatItsSenderHasGivenUpIsNotConnectedThoughTheSocketIsNotReadToItsEnd() throws IOException {
        try (TestClient client = connectPaused(TestServer.epollOrSkip(), Pause.TOO_MANY_IN_FLIGHT)) {
            sendProduces(client, -1);
            await().during(Duration.ofMillis(1_200)).until(stalled.getFirst()::isConnected);
        }
        await().until(() -> !stalled.getFirst().isConnected());
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aWaitingRequestOfTheControllerIsWithdrawnByAReset(SocketTransport transport) throws IOException {
        short version = ApiKeys.UPDATE_METADATA.latestVersion();
        AbstractRequest update = UpdateMetadataRequest.parse(
                MessageUtil.toByteBuffer(new UpdateMetadataRequestData(), version), version);
        server = new TestServer(transport, this::block, Map.of("num.io.threads", "1", "queued.max.requests", "1"));
        try (TestClient running = server.connect();
                TestClient queued = server.connect();
                TestClient controller = server.connect()) {
            running.send(update, STALLING);
            await().until(() -> stalled.size() == 1);
            long oneRequest = server.requestBytes();
            RequestHeader last = queued.send(update, 0);
            await().until(() -> server.requestBytes() == 2 * oneRequest);
            controller.send(update, 1);
            await().until(() -> server.requestBytes() == 3 * oneRequest);

            controller.reset();
            await().until(() -> server.connections() == 2 && server.requestBytes() == 2 * oneRequest);
            disk.complete(null);
            queued.receive(last);
        }
        awaitHandled(1);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aHalfClosedConnectionWithoutAResponseIsClosedAsIdle(SocketTransport transport) throws IOException {
        server = new TestServer(transport, request -> {}, Map.of("connections.max.idle.ms", "500"));
        try (TestClient client = server.connect()) {
            client.send(listGroups(), 0);
            client.shutdownOutput();
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    /** The kernel reports a reset for as long as the socket is watched. */
    @ParameterizedTest
    @MethodSource("transports")
    void aPausedConnectionThatWasResetKeepsNoThreadBusy(SocketTransport transport) throws IOException {
        try (TestClient client = connectPaused(transport, Pause.TOO_MANY_IN_FLIGHT)) {
            sendProduces(client, 0);
            client.reset();
        }
        long[] before = {Long.MIN_VALUE};
        await().pollInterval(Duration.ofMillis(200)).until(() -> {
            long previous = before[0];
            before[0] = networkCpuNanos();
            return before[0] < previous + Duration.ofMillis(2).toNanos();
        });
        assertThat(server.connections()).isOne();
    }

    private static long networkCpuNanos() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("network-"))
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
                .sum();
    }

    /** Returns a connection whose further requests are not handled before {@link #disk} completes. */
    private TestClient connectPaused(SocketTransport transport, Pause pause) throws IOException {
        Map<String, String> settings = new HashMap<>(pause.settings);
        settings.put("num.io.threads", "1");
        server = new TestServer(transport, this::block, settings, throttling(pause == Pause.THROTTLED ? 20 : 0));
        TestClient client = server.connect();
        client.send(RequestMemoryTest.produce(0, RECORD_BYTES), STALLING);
        await().until(() -> stalled.size() == 1);
        if (pause == Pause.QUEUE_FULL || pause == Pause.MEMORY_FULL) {
            long oneRequest = server.requestBytes();
            try (TestClient other = server.connect()) {
                other.send(RequestMemoryTest.produce(0, RECORD_BYTES), STALLING);
                await().until(() -> server.requestBytes() == 2 * oneRequest);
            }
        }
        return client;
    }

    private static TrafficLimits throttling(int throttleMs) {
        return new TrafficLimits() {
            @Override
            public int throttleMs(ServedRequest served) {
                return throttleMs;
            }

            @Override
            public int connectionThrottleMs(InetAddress address) {
                return 0;
            }
        };
    }

    /** In one write, so that all of it has left the client's kernel before a reset discards the rest. */
    private static List<RequestHeader> sendProduces(TestClient client, int acks) throws IOException {
        AbstractRequest produce = RequestMemoryTest.produce(acks, RECORD_BYTES);
        List<RequestHeader> sent = new ArrayList<>();
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int i = 0; i < REQUESTS; i++) {
            sent.add(new RequestHeader(ApiKeys.PRODUCE, produce.version(), "app", i));
            frames.write(TestClient.framed(produce, sent.getLast(), 1));
        }
        client.sendRaw(frames.toByteArray());
        return sent;
    }

    private static AbstractRequest endTxn() {
        return new EndTxnRequest.Builder(new EndTxnRequestData().setTransactionalId("id")).build();
    }

    private void awaitHandled(int requests) {
        await().untilAsserted(() -> assertThat(List.copyOf(handled))
                .isEqualTo(IntStream.range(0, requests).boxed().toList()));
    }

    private void block(Request request) {
        if (request.header().correlationId() == STALLING) {
            stalled.add(request);
            disk.join();
        }
        handle(request);
    }

    private void handle(Request request) {
        if (request.header().correlationId() != STALLING) {
            handled.add(request.header().correlationId());
        }
        if (request.body() instanceof ProduceRequest produce) {
            if (produce.acks() == 0) {
                request.replyNothing();
            } else {
                request.reply(new ProduceResponse(new ProduceResponseData()));
            }
        } else if (request.apiKey() == ApiKeys.LIST_GROUPS) {
            request.reply(noGroups());
        } else {
            request.fail(new NotCoordinatorException("any response will do"));
        }
    }
}
