package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The server has one handler thread for brokers, and the peer's first heartbeat has been answered. */
@Tag("thorough")
class CachedHeartbeatTest {

    private static final RequestHeader HEARTBEAT =
            new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "regent-heartbeat", 0);

    private final AtomicInteger handled = new AtomicInteger();
    private final Semaphore gate = new Semaphore(1);
    private final TestServer server =
            new TestServer(SocketTransport.preferred(), this::handle, Map.of("num.io.threads", "1"));
    private TestClient peer;
    private AbstractResponse first;

    private void handle(Request request) {
        handled.incrementAndGet();
        gate.acquireUninterruptibly();
        gate.release();
        request.reply(RequestHandler.versionsOf(ApiKeys.zkBrokerApis()).get());
    }

    @BeforeEach
    void connect() throws IOException {
        peer = server.connect();
        send(peer);
        first = peer.receive(HEARTBEAT);
    }

    @AfterEach
    void stop() throws IOException {
        gate.release();
        peer.close();
        server.close();
    }

    private static void send(TestClient client) throws IOException {
        client.sendRaw(TestClient.framed(new ApiVersionsRequest.Builder().build((short) 0), HEARTBEAT, 1));
    }

    private void assertHeartbeatWaitsFor(Runnable recovery) throws IOException {
        send(peer.withTimeout(Duration.ofMillis(300)));
        assertThatThrownBy(() -> peer.receive(HEARTBEAT)).isInstanceOf(SocketTimeoutException.class);
        recovery.run();
        assertThat(peer.withTimeout(Duration.ofSeconds(20)).receive(HEARTBEAT)).isNotNull();
    }

    @Test
    void aLaterHeartbeatGetsTheSameResponseWithoutTheHandler() {
        awaitACachedResponse();
    }

    private void awaitACachedResponse() {
        // The handler's thread may not have returned from the previous heartbeat yet.
        await().untilAsserted(() -> {
            int before = handled.get();
            send(peer);
            assertThat(peer.receive(HEARTBEAT).data()).isEqualTo(first.data());
            assertThat(handled).hasValue(before);
        });
    }

    @Test
    void aLaterHeartbeatWaitsWhileAllHandlerThreadsHang() throws IOException {
        gate.acquireUninterruptibly();
        try (TestClient other = server.connect()) {
            send(other);
            await().until(gate::hasQueuedThreads);

            assertHeartbeatWaitsFor(gate::release);
        }
    }

    @Test
    void aLaterHeartbeatWaitsWhileTheDiskHasStalled() throws IOException {
        awaitACachedResponse();
        server.setAvailability(Availability.SILENT);

        assertHeartbeatWaitsFor(() -> server.setAvailability(Availability.FULL));
    }
}
