package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.transport.SocketTransport;
import io.regent.testing.Violates;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("thorough")
class RequestOrderTest {
    private static final short LIST_GROUPS_VERSION = 4;

    static List<SocketTransport> transports() {
        return TestServer.transports().toList();
    }

    static ProduceRequest produce(short acks) {
        return ProduceRequest.forMagic(
                        (byte) 2, new ProduceRequestData().setAcks(acks).setTimeoutMs(1000))
                .build();
    }

    static AbstractRequest listGroups() {
        return new ListGroupsRequest.Builder(new ListGroupsRequestData()).build(LIST_GROUPS_VERSION);
    }

    static ListGroupsResponse noGroups() {
        return new ListGroupsResponse(new ListGroupsResponseData());
    }

    @ParameterizedTest
    @MethodSource("transports")
    void producesOverlapAndTheirAnswersLeaveInOrderEvenWhenGivenInReverse(SocketTransport transport)
            throws IOException {
        List<Request> waiting = new CopyOnWriteArrayList<>();
        try (TestServer server = new TestServer(transport, waiting::add, Map.of());
                TestClient client = server.connect()) {
            List<RequestHeader> sent = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                sent.add(client.send(produce((short) -1), i));
            }
            await().until(() -> waiting.size() == 5);
            assertThat(waiting)
                    .extracting(request -> request.header().correlationId())
                    .containsExactly(0, 1, 2, 3, 4);
            List<Request> reversed = new ArrayList<>(waiting);
            Collections.reverse(reversed);
            for (Request request : reversed) {
                request.reply(new ProduceResponse(new ProduceResponseData()
                        .setThrottleTimeMs(100 + request.header().correlationId())));
            }
            for (RequestHeader header : sent) {
                assertThat(client.receive(header).throttleTimeMs()).isEqualTo(100 + header.correlationId());
            }
        }
    }

    /** A batch that waits for its verification is not in the log yet. */
    @Test
    void aProduceThatWaitsBeforeItAppendsIsNotOvertaken() throws IOException {
        CompletableFuture<String> verified = new CompletableFuture<>();
        List<String> steps = new CopyOnWriteArrayList<>();
        RequestHandler handler = request -> {
            int id = request.header().correlationId();
            if (id == 1) {
                request.continueWhen(verified, result -> {
                    steps.add("1 appends " + result);
                    request.reply(new ProduceResponse(new ProduceResponseData()));
                });
            } else {
                steps.add(id + " appends");
                request.reply(
                        request.apiKey() == ApiKeys.PRODUCE
                                ? new ProduceResponse(new ProduceResponseData())
                                : noGroups());
            }
        };
        try (TestServer server = TestServer.start(handler);
                TestClient client = server.connect();
                TestClient other = server.connect()) {
            RequestHeader first = client.send(produce((short) -1), 1);
            RequestHeader second = client.send(produce((short) -1), 2);
            // After a round trip on another connection, every request that may be dispatched has been.
            other.call(listGroups(), 3);
            assertThat(steps).containsExactly("3 appends");
            verified.complete("verified");
            client.receive(first);
            client.receive(second);
            assertThat(steps).containsExactly("3 appends", "1 appends verified", "2 appends");
        }
    }

    /** Its client may have sent the same on another connection. */
    @Test
    void aRequestKnowsThatItsConnectionIsClosed() throws IOException {
        List<Request> handled = new CopyOnWriteArrayList<>();
        try (TestServer server = TestServer.start(handled::add);
                TestClient client = server.connect()) {
            client.send(listGroups(), 1);
            await().until(() -> !handled.isEmpty());
            assertThat(handled.get(0).isConnected()).isTrue();
            client.close();
            await().until(() -> !handled.get(0).isConnected());
        }
    }

    @Test
    void aFailureOfWhatARequestWaitsForIsAnswered() throws IOException {
        RequestHandler handler = request -> request.continueWhen(
                CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception()), result -> {});
        try (TestServer server = TestServer.start(handler);
                TestClient client = server.connect()) {
            assertThat(client.call(listGroups(), 1).errorCounts()).containsKey(Errors.REQUEST_TIMED_OUT);
            await().untilAsserted(() -> assertThat(server.requestBytes()).isZero());
        }
    }

    @Test
    void aRequestIsHandledOnlyAfterTheOneBeforeItIsAnswered() throws IOException {
        List<Request> handled = new CopyOnWriteArrayList<>();
        try (TestServer server = TestServer.start(handled::add);
                TestClient client = server.connect();
                TestClient other = server.connect()) {
            RequestHeader first = client.send(listGroups(), 1);
            RequestHeader second = client.send(listGroups(), 2);
            await().until(() -> handled.size() == 1);
            // After a round trip on another connection, every request that may be dispatched has been.
            RequestHeader elsewhere = other.send(listGroups(), 7);
            await().until(() -> handled.size() == 2);
            handled.get(1).reply(noGroups());
            other.receive(elsewhere);
            assertThat(handled).hasSize(2);

            handled.get(0).reply(noGroups());
            client.receive(first);
            await().until(() -> handled.size() == 3);
            handled.get(2).reply(noGroups());
            client.receive(second);
        }
    }

    @Test
    void aProduceWithoutAcksIsNotAnsweredAndHoldsNothingUp() throws IOException {
        RequestHandler handler = request -> {
            if (request.body() instanceof ProduceRequest) {
                request.replyNothing();
            } else {
                request.reply(noGroups());
            }
        };
        try (TestServer server = TestServer.start(handler);
                TestClient client = server.connect()) {
            for (int i = 0; i < 50; i++) {
                client.send(produce((short) 0), i);
            }
            client.call(listGroups(), 99);
        }
    }

    @ParameterizedTest
    @CsvSource({"queued.max.requests, 1", "queued.max.request.bytes, 1000"})
    void manyPipelinedRequestsOnManyConnectionsAreAllAnsweredInOrder(String key, String bound) throws Exception {
        try (ExecutorService answering = Executors.newFixedThreadPool(3);
                TestServer server = new TestServer(
                        SocketTransport.preferred(),
                        request -> answering.execute(() -> request.reply(noGroups())),
                        Map.of(key, bound, "socket.request.max.bytes", "1000"))) {
            Map<Integer, TestClient> clients = new HashMap<>();
            ConcurrentLinkedQueue<RequestHeader> sent = new ConcurrentLinkedQueue<>();
            for (int c = 0; c < 20; c++) {
                clients.put(c, server.connect());
            }
            for (int i = 0; i < 2000; i++) {
                sent.add(clients.get(i % 20).send(listGroups(), i));
            }
            for (RequestHeader header : sent) {
                clients.get(header.correlationId() % 20).receive(header);
            }
            for (TestClient client : clients.values()) {
                client.close();
            }
        }
    }

    @Test
    @Violates("completed at most once")
    void aViolatedInvariantClosesOnlyItsConnection() throws Exception {
        List<Request> handled = new CopyOnWriteArrayList<>();
        RequestHandler handler = request -> {
            handled.add(request);
            request.reply(noGroups());
        };
        try (TestServer server =
                        new TestServer(SocketTransport.preferred(), handler, Map.of("num.network.threads", "1"));
                TestClient broken = server.connect();
                TestClient neighbor = server.connect()) {
            broken.call(listGroups(), 1);
            neighbor.call(listGroups(), 1);

            // A request refuses a second response itself, so the test imitates a bug behind that guard.
            Request first = handled.getFirst();
            Field responder = Request.class.getDeclaredField("responder");
            responder.setAccessible(true);
            ((Request.Responder) responder.get(first)).replyNothing(first);

            assertThat(broken.isClosedByServer()).isTrue();
            assertThat(neighbor.call(listGroups(), 2)).isInstanceOf(ListGroupsResponse.class);
        }
    }
}
