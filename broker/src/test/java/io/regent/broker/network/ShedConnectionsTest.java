package io.regent.broker.network;

import static io.regent.broker.network.RequestOrderTest.listGroups;
import static io.regent.broker.network.RequestOrderTest.noGroups;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real connections tell the {@link ConnectionShedder} what they wait for. Each test begins with a full budget. */
class ShedConnectionsTest {
    private static final int BUDGET = DescriptorBudget.MIN_CONNECTIONS;
    private static final short VERSION = 5;

    private final CompletableFuture<Request> join = new CompletableFuture<>();
    private final List<TestClient> clients = new ArrayList<>();

    @AutoClose
    private final TestServer server = new TestServer(
            SocketTransport.preferred(),
            this::handle,
            Map.of(),
            TrafficLimits.NONE,
            new DescriptorBudget(() -> BUDGET, () -> 0));

    private TestClient newest;

    private void handle(Request request) {
        if (request.header().apiKey() == ApiKeys.JOIN_GROUP) {
            join.complete(request);
        } else {
            request.reply(noGroups());
        }
    }

    @BeforeEach
    void fillTheBudget() throws IOException {
        leak(BUDGET);
        newest = clients.getLast();
    }

    @AfterEach
    void closeClients() throws IOException {
        for (TestClient client : clients) {
            client.close();
        }
    }

    @Test
    void aWaitingJoinGroupGetsItsResponseAndItsConnectionIsIdleOnlyFromThenOn() throws Exception {
        RequestHeader header = sendJoin();
        leak(BUDGET);
        join.get().reply(new JoinGroupResponse(new JoinGroupResponseData(), VERSION));
        assertThat(newest.receive(header)).isInstanceOf(JoinGroupResponse.class);

        leak(BUDGET / 4);
        assertThat(newest.call(listGroups(), 2)).isInstanceOf(ListGroupsResponse.class);
        leak(BUDGET);
        assertThat(newest.isClosedByServer()).isTrue();
    }

    @Test
    void requestsWhoseClientsHaveLeftDoNotDisplaceAWaitingOne() throws Exception {
        RequestHeader header = sendJoin();

        for (int i = 0; i < BUDGET; i++) {
            try (TestClient leaving = server.connect()) {
                leaving.call(listGroups(), 0);
                leaving.send(new JoinGroupRequest(new JoinGroupRequestData(), VERSION), 1);
            }
        }

        join.get().reply(new JoinGroupResponse(new JoinGroupResponseData(), VERSION));
        assertThat(newest.receive(header)).isInstanceOf(JoinGroupResponse.class);
    }

    @Test
    void aHalfSentRequestIsNotSpared() throws IOException {
        newest.sendRaw(new byte[] {0, 0, 0, 100, 0, 11});
        leak(BUDGET);
        assertThat(newest.isClosedByServer()).isTrue();
    }

    @Test
    void anUnreadResponseIsNotSpared() throws Exception {
        sendJoin();
        var member = new JoinGroupResponseData.JoinGroupResponseMember().setMetadata(new byte[16 << 20]);
        join.get().reply(new JoinGroupResponse(new JoinGroupResponseData().setMembers(List.of(member)), VERSION));
        await().until(() -> server.transferBytes() > 0);
        leak(BUDGET);
        await().until(() -> server.transferBytes() == 0);
    }

    /** Returns once the handler has the request. */
    private RequestHeader sendJoin() throws Exception {
        RequestHeader header = newest.send(new JoinGroupRequest(new JoinGroupRequestData(), VERSION), 1);
        join.get(1, TimeUnit.MINUTES);
        return header;
    }

    private void leak(int connections) throws IOException {
        for (int i = 0; i < connections; i++) {
            clients.add(server.connect());
            clients.getLast().call(listGroups(), 0);
        }
    }
}
