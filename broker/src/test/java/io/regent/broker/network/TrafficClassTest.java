package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class TrafficClassTest {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CountDownLatch blocked = new CountDownLatch(1);

    @ParameterizedTest
    @CsvSource({
        "true, LEADER_AND_ISR, 1, true",
        "true, API_VERSIONS, 1, true",
        "true, API_VERSIONS, regent-heartbeat, true",
        "true, FETCH, broker-2-fetcher-0, true",
        "false, FETCH, broker-2-fetcher-0, false",
        "false, LEADER_AND_ISR, 1, false",
        "true, FETCH, 1, false",
        "true, PRODUCE, broker-2-app, false"
    })
    void brokersAreKnownByListenerAndHeader(boolean interBroker, ApiKeys key, String clientId, boolean expected) {
        assertThat(TrafficClass.isFromBroker(interBroker, key, clientId)).isEqualTo(expected);
    }

    @Test
    void onlyAFloodOfBulkRequestsIsSlowedDown() {
        assertThat(TrafficClass.BULK.pauseNs(1_000_000, 500)).isEqualTo(9_000_000);
        assertThat(TrafficClass.BULK.pauseNs(1_000_000, 50)).isZero();
        assertThat(TrafficClass.CLIENTS.pauseNs(1_000_000, 500)).isZero();
    }

    @Test
    void producersAndAsynchronousCommitsAreNoBulk() {
        assertThat(TrafficClass.of(ApiKeys.OFFSET_COMMIT, false, 100, 100)).isEqualTo(TrafficClass.CLIENTS);
        assertThat(TrafficClass.of(ApiKeys.PRODUCE, false, 1 << 24, 100)).isEqualTo(TrafficClass.CLIENTS);
    }

    @Test
    void aBrokersLargeRequestIsServedWhileClientsHoldAllThreadsAndMemory() throws Exception {
        servedBeside(listGroups(7), 1, "broker-2-fetcher-0", listGroups(12));
    }

    @Test
    void clientsAreServedBeforeOneThatSendsWithoutWaiting() throws Exception {
        servedBeside(listGroups(0), 50, "app", listGroups(0));
    }

    @Test
    void veryLargeRequestsTakeNeitherThreadsNorMemoryOfOtherClients() throws Exception {
        servedBeside(listGroups(12), 1, "app", listGroups(7));
    }

    /** Two connections send what blocks its thread; a third one gets its response. */
    private void servedBeside(AbstractRequest blocking, int times, String clientId, AbstractRequest body)
            throws Exception {
        Map<String, String> scarce = Map.of(
                "num.io.threads",
                "1",
                "queued.max.requests",
                "1",
                "queued.max.request.bytes",
                "400000",
                "socket.request.max.bytes",
                "400000",
                "socket.receive.buffer.bytes",
                "1000000");
        try (TestServer server = new TestServer(SocketTransport.preferred(), this::handle, scarce);
                TestClient first = server.connect();
                TestClient second = server.connect();
                TestClient other = server.connect()) {
            try {
                send(first, "blocking", blocking, times);
                assertThat(blocked.await(30, TimeUnit.SECONDS)).isTrue();
                RequestHeader queued = send(second, "blocking", blocking, times);

                assertThat(other.receive(send(other, clientId, body, 1))).isNotNull();

                released.complete(null);
                assertThat(second.receive(queued)).isNotNull();
            } finally {
                released.complete(null);
            }
        }
    }

    private void handle(Request request) {
        if (request.header().clientId().equals("blocking")) {
            blocked.countDown();
            released.join();
        }
        request.reply(RequestOrderTest.noGroups());
    }

    private static RequestHeader send(TestClient client, String clientId, AbstractRequest body, int times)
            throws IOException {
        RequestHeader header = new RequestHeader(body.apiKey(), body.version(), clientId, 1);
        client.sendRaw(TestClient.framed(body, header, times));
        return header;
    }

    /** Each filter takes 30 KB. */
    private static AbstractRequest listGroups(int filters) {
        return new ListGroupsRequest(
                new ListGroupsRequestData().setStatesFilter(Collections.nCopies(filters, "s".repeat(30_000))),
                (short) 4);
    }
}
