package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.transport.SocketTransport;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A connection stays open after a refusal while an earlier request waits. Nothing that follows the refusal may be
 * handled.
 */
@Tag("thorough")
class RefusedRequestsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int API_KEY_AT = 4;

    /** The acceptor and two network threads. */
    private static final int LISTENER_THREADS = 3;

    private static final int WAITING = 0;
    private static final int REFUSED = 1;

    enum Refusal {
        SIZE,
        HEADER,
        BODY,
        HANDLER
    }

    private static byte[] produce(int correlationId) {
        ProduceRequest request = new ProduceRequest(new ProduceRequestData().setAcks((short) -1), (short) 8);
        return TestClient.framed(request, new RequestHeader(ApiKeys.PRODUCE, request.version(), "c", correlationId), 1);
    }

    private static byte[] refused(Refusal refusal) {
        ByteBuffer frame = ByteBuffer.wrap(produce(REFUSED));
        switch (refusal) {
            case SIZE -> frame.putInt(0, Integer.MAX_VALUE);
            case HEADER -> frame.putShort(API_KEY_AT, Short.MAX_VALUE);
            case BODY -> frame.putInt(frame.limit() - Integer.BYTES, Integer.MAX_VALUE);
            case HANDLER -> {}
        }
        return frame.array();
    }

    @ParameterizedTest
    @CsvSource({"SSL,SIZE", "SSL,HEADER", "SSL,BODY", "PLAINTEXT,HEADER", "PLAINTEXT,BODY", "PLAINTEXT,HANDLER"})
    void nothingBehindARefusedRequestIsHandledAndTheEarlierOneGetsItsResponse(
            SecurityProtocol protocol, Refusal refusal) throws Exception {
        List<Request> handled = new CopyOnWriteArrayList<>();
        AtomicReference<RequestServer> network = new AtomicReference<>();
        try (SecuredServer server = new SecuredServer(protocol, Map.of(), SocketTransport.preferred(), network::set);
                Socket socket = protocol == SecurityProtocol.SSL
                        ? TlsListenerTest.socketTo(server)
                        : new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            server.handleWith(request -> {
                if (request.header().correlationId() == REFUSED) {
                    request.disconnect("it is refused");
                } else {
                    handled.add(request);
                }
            });
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(produce(WAITING));
            await().atMost(TIMEOUT).until(() -> handled.size() == 1);

            // The network threads pause, so that they find all of this in one read. Each write is a TLS record.
            CompletableFuture<Void> written = new CompletableFuture<>();
            Semaphore paused = new Semaphore(0);
            network.get().executeOnNetworkThreads(() -> {
                paused.release();
                written.join();
            });
            try {
                await().atMost(TIMEOUT).until(() -> paused.availablePermits() == LISTENER_THREADS);
                socket.getOutputStream().write(refused(refusal));
                socket.getOutputStream().write(produce(REFUSED + 1));
                socket.getOutputStream().write(produce(REFUSED + 2));
            } finally {
                written.complete(null);
            }

            await().during(Duration.ofMillis(300))
                    .atMost(TIMEOUT)
                    .failFast(() -> handled.size() > 1)
                    .until(() -> handled.size() == 1);
            handled.getFirst().reply(new ProduceResponse(new ProduceResponseData()));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(Integer.BYTES);
            assertThat(in.readInt()).isEqualTo(WAITING);
            await().atMost(TIMEOUT)
                    .until(() -> server.connections() == 0 && network.get().requestBytes() == 0);
            assertThat(handled).hasSize(1);
        }
    }

    @Test
    void aValidLoginBehindARefusedOneIsNotAccepted() throws Exception {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (String user : List.of("nobody", "alice")) {
            all.write(TestClient.framed(
                    SaslRequests.authenticate(SaslRequests.plainToken(user), 2),
                    new RequestHeader(ApiKeys.SASL_AUTHENTICATE, (short) 2, "c", 0),
                    1));
        }
        all.write(produce(0));
        try (SecuredServer server = new SecuredServer(SecurityProtocol.SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            client.call(SaslRequests.handshake("PLAIN", 1), 0);
            client.sendRaw(all.toByteArray());

            await().atMost(TIMEOUT).until(() -> server.connections() == 0);
            assertThat(server.metric("successful-authentication-total")).isZero();
            assertThat(server.requests).isEmpty();
        }
    }
}
