package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class RequestServerTest {
    private static final ListenerName PLAINTEXT = new ListenerName("PLAINTEXT");
    private static final int WAIT_MS = 700;
    private static final RequestHandler ANSWER = request -> request.reply(RequestOrderTest.noGroups());

    @Test
    void aClientThatConnectsBeforeTheBrokerServesIsAnsweredOnceItDoes() throws IOException {
        try (RequestServer server = new RequestServer(TestServer.config(Map.of()))) {
            server.bind();
            try (TestClient early = new TestClient(server.boundPort(PLAINTEXT))) {
                RequestHeader header = early.send(RequestOrderTest.listGroups(), 1);
                server.serve(ANSWER);
                assertThat(early.receive(header)).isNotNull();
            }
        }
    }

    /** Each node makes two idle connections, one for a delayed heartbeat, and one to fetch. */
    @Test
    void thirtyNodesCanConnectBeforeTheBrokerAcceptsAny() throws IOException {
        try (RequestServer server = new RequestServer(TestServer.config(Map.of()))) {
            server.bind();
            for (int i = 0; i < 30 * 4; i++) {
                // A closed connection keeps its place in the queue.
                try (Socket socket = new Socket()) {
                    assertThatCode(() -> socket.connect(server.boundAddress(PLAINTEXT), 5_000))
                            .as("connection %d", i)
                            .doesNotThrowAnyException();
                }
            }
        }
    }

    @Test
    void everyListenerIsServedAndKnowsItsPort() throws IOException {
        Map<String, String> two = Map.of(
                "listeners", "INTERNAL://127.0.0.1:0,CLIENTS://127.0.0.1:0",
                "listener.security.protocol.map", "INTERNAL:PLAINTEXT,CLIENTS:PLAINTEXT",
                "inter.broker.listener.name", "INTERNAL");
        try (RequestServer server = new RequestServer(TestServer.config(two))) {
            server.bind();
            server.serve(ANSWER);
            for (String name : new String[] {"INTERNAL", "CLIENTS"}) {
                try (TestClient client = new TestClient(server.boundPort(new ListenerName(name)))) {
                    assertThat(client.call(RequestOrderTest.listGroups(), 1)).isNotNull();
                }
            }
        }
    }

    /** Each listener has two threads; those of the clients' listener are both blocked by reads from a slow disk. */
    @Test
    void clientsThatHoldUpTheirThreadsHoldUpNoOtherListener() throws Exception {
        Map<String, String> two = Map.of(
                "listeners", "INTERNAL://127.0.0.1:0,CLIENTS://127.0.0.1:0",
                "listener.security.protocol.map", "INTERNAL:PLAINTEXT,CLIENTS:PLAINTEXT",
                "inter.broker.listener.name", "INTERNAL");
        CountDownLatch disk = new CountDownLatch(1);
        CountDownLatch reading = new CountDownLatch(2);
        RequestHandler handler = request -> request.reply(
                request.context().listenerName().equals("INTERNAL")
                        ? RequestOrderTest.noGroups()
                        : new ListGroupsResponse(new ListGroupsResponseData()) {
                            @Override
                            public Map<Errors, Integer> errorCounts() {
                                // The event loop reads them when it has written the response.
                                return new AbstractMap<>() {
                                    @Override
                                    public Set<Map.Entry<Errors, Integer>> entrySet() {
                                        reading.countDown();
                                        awaitQuietly(disk);
                                        return Set.of();
                                    }
                                };
                            }
                        });
        try (RequestServer server = new RequestServer(TestServer.config(two))) {
            server.bind();
            server.serve(handler);
            int clients = server.boundPort(new ListenerName("CLIENTS"));
            try (TestClient one = new TestClient(clients);
                    TestClient another = new TestClient(clients);
                    TestClient broker = new TestClient(server.boundPort(new ListenerName("INTERNAL")))) {
                one.send(RequestOrderTest.listGroups(), 1);
                another.send(RequestOrderTest.listGroups(), 1);
                assertThat(reading.await(10, TimeUnit.SECONDS)).isTrue();

                assertThat(broker.call(RequestOrderTest.listGroups(), 1)).isNotNull();
            } finally {
                disk.countDown();
            }
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aConnectionTooManyIsServedWhenAnotherIsClosed() throws IOException {
        try (TestServer server = new TestServer(SocketTransport.preferred(), ANSWER, Map.of("max.connections", "1"));
                TestClient first = server.connect()) {
            first.call(RequestOrderTest.listGroups(), 1);
            try (TestClient second = server.connect()) {
                RequestHeader waiting = second.send(RequestOrderTest.listGroups(), 2);
                first.call(RequestOrderTest.listGroups(), 3);

                first.close();

                assertThat(second.receive(waiting)).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClosedServerGivesItsPortBackAtOnce(boolean preferred) throws IOException {
        SocketTransport transport = preferred ? SocketTransport.preferred() : SocketTransport.NIO;
        TestServer first = new TestServer(transport, ANSWER, Map.of());
        String listener = "PLAINTEXT://127.0.0.1:" + first.port();
        try (TestClient client = first.connect()) {
            client.call(RequestOrderTest.listGroups(), 1);
            first.close();
            assertThat(client.isClosedByServer()).isTrue();
            try (TestServer second = new TestServer(transport, ANSWER, Map.of("listeners", listener));
                    TestClient again = second.connect()) {
                assertThat(again.call(RequestOrderTest.listGroups(), 1)).isNotNull();
            }
        }
    }

    @Test
    void requestsAreCountedUnderKafkasNamesUntilTheServerCloses() throws Exception {
        ObjectName rate =
                new ObjectName("kafka.network:type=RequestMetrics,name=RequestsPerSec,request=ListGroups,version=4");
        try (TestServer server = TestServer.start(ANSWER);
                TestClient client = server.connect()) {
            client.call(RequestOrderTest.listGroups(), 1);
            client.call(RequestOrderTest.listGroups(), 2);
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    ManagementFactory.getPlatformMBeanServer().getAttribute(rate, "Count"))
                            .isEqualTo(2L));
        }
        assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(rate))
                .isFalse();
    }

    @Test
    void theLastResponseBeforeADisconnectIsTimed() throws Exception {
        ObjectName totalTime = new ObjectName("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce");
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        List<Request> waiting = new CopyOnWriteArrayList<>();
        try (TestServer server = TestServer.start(waiting::add);
                TestClient client = server.connect()) {
            RequestHeader answered = client.send(RequestOrderTest.produce((short) -1), 1);
            client.send(RequestOrderTest.produce((short) 0), 2);
            await().until(() -> waiting.size() == 2);

            waiting.getLast().disconnect("its records were refused");
            waiting.getFirst().reply(new ProduceResponse(new ProduceResponseData()));

            client.receive(answered);
            assertThat(client.isClosedByServer()).isTrue();
            await().ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(beans.getAttribute(totalTime, "Count")).isEqualTo(1L));
        }
    }

    @Test
    void theTotalTimeOfARequestIncludesItsWaitForAThread() throws Exception {
        ObjectName queued = new ObjectName("kafka.network:type=RequestChannel,name=RequestQueueSize");
        ObjectName totalTime = new ObjectName("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=ListGroups");
        CompletableFuture<Void> handling = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        RequestHandler handler = request -> {
            handling.complete(null);
            released.join();
            ANSWER.handle(request);
        };
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        try (TestServer server = new TestServer(SocketTransport.preferred(), handler, Map.of("num.io.threads", "1"));
                TestClient first = server.connect();
                TestClient second = server.connect()) {
            first.send(RequestOrderTest.listGroups(), 1);
            await().until(handling::isDone);
            second.send(RequestOrderTest.listGroups(), 2);
            await().ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(beans.getAttribute(queued, "Value")).isEqualTo(1));
            await().pollDelay(Duration.ofMillis(WAIT_MS)).until(() -> true);
            released.complete(null);

            await().ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(beans.getAttribute(totalTime, "Count")).isEqualTo(2L));
            assertThat((double) beans.getAttribute(totalTime, "Min")).isGreaterThanOrEqualTo(WAIT_MS);
        }
    }
}
