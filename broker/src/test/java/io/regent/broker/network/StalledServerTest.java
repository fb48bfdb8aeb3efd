package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each Produce waits for a stalled disk. So does a Fetch without a wait of its own, and any other waits for records.
 */
@Tag("thorough")
class StalledServerTest {
    /** More than there are network threads and handler threads at first. */
    private static final int PRODUCERS = 12;

    private final CountDownLatch disk = new CountDownLatch(1);
    private final AtomicInteger appends = new AtomicInteger();
    private final Queue<Request> fetches = new ConcurrentLinkedQueue<>();
    private final List<TestClient> clients = new ArrayList<>();
    private final TestServer server = TestServer.start(ApiRouter.builder()
            .health(() -> HealthReport.ofStall(7))
            .register(ApiKeys.PRODUCE, Rule.OPEN, request -> {
                appends.incrementAndGet();
                Uninterruptibles.awaitUninterruptibly(disk);
                request.replyNothing();
            })
            .register(ApiKeys.FETCH, Rule.OPEN, request -> {
                fetches.add(request);
                if (request.body(FetchRequest.class).maxWait() == 0) {
                    Uninterruptibles.awaitUninterruptibly(disk);
                }
            })
            .register(ApiKeys.LIST_GROUPS, Rule.OPEN, request -> request.reply(RequestOrderTest.noGroups()))
            .register(ApiKeys.METADATA, Rule.OPEN, Request::replyNothing)
            .build());

    @AfterEach
    void stop() throws IOException {
        disk.countDown();
        for (TestClient client : clients) {
            client.close();
        }
        server.close();
    }

    private TestClient connect() throws IOException {
        clients.add(server.connect());
        return clients.getLast();
    }

    private static RequestHeader sendHeartbeat(TestClient peer) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "regent-heartbeat", 0);
        peer.sendRaw(TestClient.framed(new ApiVersionsRequest.Builder().build((short) 0), header, 1));
        return header;
    }

    private List<TestClient> stallProducers() throws IOException {
        List<TestClient> producers = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) {
            producers.add(connect());
            producers.getLast().send(RequestOrderTest.produce((short) 1), 1);
        }
        await().until(() -> appends.get() == PRODUCERS);
        return producers;
    }

    @Test
    void aHeartbeatWaitsUntilTheStallIsOverWhileOtherRequestsAreServed() throws IOException {
        server.setAvailability(Availability.SILENT);
        TestClient peer = connect().withTimeout(Duration.ofMillis(500));
        RequestHeader heartbeat = sendHeartbeat(peer);
        assertThat(connect().call(RequestOrderTest.listGroups(), 1)).isNotNull();
        assertThatThrownBy(() -> peer.receive(heartbeat)).isInstanceOf(SocketTimeoutException.class);
        server.setAvailability(Availability.REPLACED);
        assertThatThrownBy(() -> peer.receive(heartbeat)).isInstanceOf(SocketTimeoutException.class);

        server.setAvailability(Availability.FULL);

        assertThat(peer.withTimeout(Duration.ofSeconds(20)).receive(heartbeat)).isNotNull();
    }

    @Test
    void aHeldHeartbeatDoesNotKeepAConnectionThatThePeerHasClosed() throws IOException {
        server.setAvailability(Availability.SILENT);
        TestClient peer = connect();
        sendHeartbeat(peer);
        await().until(() -> server.connections() == 1);

        peer.close();

        await().until(() -> server.connections() == 0);
    }

    @Test
    void theStallIsReportedOnlyToAHealthCheck() throws IOException {
        stallProducers();
        server.setAvailability(Availability.SILENT);

        var asked = (ApiVersionsResponse) connect().call(HealthReport.request(), 1);
        var ordinary = (ApiVersionsResponse) connect().call(new ApiVersionsRequest.Builder().build(), 1);

        assertThat(HealthReport.in(asked.data())).isEqualTo(HealthReport.ofStall(7));
        assertThat(ordinary.data().unknownTaggedFields()).isEmpty();
    }

    @Test
    void aReplacedBrokerDisconnectsOnlyWaitingClients() throws IOException {
        TestClient idle = connect();
        List<TestClient> producers = stallProducers();
        await().until(() -> server.connections() == producers.size() + 1);

        await().until(() -> {
            server.setAvailability(Availability.REPLACED);
            return server.connections() == 1;
        });
        disk.countDown();

        for (TestClient producer : producers) {
            assertThat(producer.isClosedByServer()).isTrue();
        }
        assertThat(idle.call(RequestOrderTest.listGroups(), 1)).isNotNull();
        await().until(() -> server.requestBytes() == 0);
    }

    @Test
    void aFetchMayWaitOnlyIfItsHandlerHasPassedItSinceTheBrokerWasReplaced() throws IOException {
        server.setAvailability(Availability.SILENT);
        TestClient earlier = connect();
        earlier.send(fetch(60_000), 1);
        await().until(() -> fetches.size() == 1);
        fetches.clear();
        server.setAvailability(Availability.REPLACED);
        TestClient passed = connect();
        RequestHeader header = passed.send(fetch(60_000), 1);
        await().until(() -> fetches.size() == 1);
        TestClient blocked = connect();
        blocked.send(fetch(0), 1);
        await().until(() -> fetches.size() == 2);

        await().until(() -> {
            server.setAvailability(Availability.REPLACED);
            return server.connections() <= 1;
        });

        assertThat(earlier.isClosedByServer()).isTrue();
        assertThat(blocked.isClosedByServer()).isTrue();
        Request waiting = fetches.remove();
        waiting.reply(waiting.body().getErrorResponse(Errors.FETCH_SESSION_ID_NOT_FOUND.exception()));
        assertThat(passed.receive(header)).isNotNull();
    }

    private static FetchRequest fetch(int maxWaitMs) {
        return FetchRequest.Builder.forConsumer((short) 12, maxWaitMs, 1, Map.of())
                .build((short) 12);
    }

    @Test
    void aReplacedBrokerNamesNoLeaders() throws IOException {
        server.setAvailability(Availability.REPLACED);
        TestClient client = connect();

        client.send(MetadataRequest.Builder.allTopics().build(), 1);

        assertThat(client.isClosedByServer()).isTrue();
    }
}
