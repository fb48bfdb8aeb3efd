package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plug-ins that block for clients, as on a slow directory server, delay no broker. */
@Tag("thorough")
class SlowPluginsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LOGIN_THREADS = 8;
    private static final Map<String, String> SLOW_FOR_BOB = Map.of(
            SecuredServer.PREFIX + "plain.sasl.server.callback.handler.class",
            SlowForBob.class.getName(),
            "connections.max.reauth.ms",
            "3600000");

    // These are static, since Kafka instantiates the plug-ins.
    private static final AtomicInteger BLOCKED = new AtomicInteger();
    private static volatile CompletableFuture<Void> directory;

    private final List<TestClient> clients = new ArrayList<>();

    public static final class SlowForBob extends PlainServerCallbackHandler {
        @Override
        protected boolean authenticate(String user, char[] password) throws IOException {
            if (user.equals("bob")) {
                block();
            }
            return super.authenticate(user, password);
        }
    }

    public static final class SlowOnce implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            blockOnce();
            return KafkaPrincipal.ANONYMOUS;
        }
    }

    private static void block() {
        BLOCKED.incrementAndGet();
        directory.join();
    }

    private static void blockOnce() {
        if (BLOCKED.get() == 0) {
            block();
        }
    }

    @BeforeEach
    void stallTheDirectory() {
        BLOCKED.set(0);
        directory = new CompletableFuture<>();
    }

    @AfterEach
    void release() throws IOException {
        directory.complete(null);
        for (TestClient client : clients) {
            client.close();
        }
    }

    private TestClient connect(SecuredServer server) throws IOException {
        clients.add(new TestClient(server.port()));
        return clients.getLast();
    }

    private static void heartbeat(TestClient broker) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "regent-heartbeat", 0);
        broker.sendRaw(TestClient.framed(new ApiVersionsRequest.Builder().build((short) 0), header, 1));
        assertThat(broker.receive(header).apiKey()).isEqualTo(ApiKeys.API_VERSIONS);
    }

    private static void logInAsBroker(TestClient broker) throws IOException {
        assertThat(SaslRequests.logIn(broker, "alice").error()).isEqualTo(Errors.NONE);
        heartbeat(broker);
    }

    private void blockLoginThreads(SecuredServer server, String clientId) throws IOException {
        int before = BLOCKED.get();
        for (int i = 0; i < LOGIN_THREADS; i++) {
            TestClient client = connect(server);
            client.call(SaslRequests.handshake("PLAIN", 1), 0);
            client.sendRaw(TestClient.framed(
                    SaslRequests.authenticate(SaslRequests.plainToken("bob"), 2),
                    new RequestHeader(ApiKeys.SASL_AUTHENTICATE, (short) 2, clientId, 1),
                    1));
        }
        await().atMost(TIMEOUT).until(() -> BLOCKED.get() == before + LOGIN_THREADS);
    }

    @Test
    void brokersLogInAndReauthenticateWhileTheLoginsOfClientsBlock() throws Exception {
        try (SecuredServer server = new SecuredServer(SecurityProtocol.SASL_PLAINTEXT, SLOW_FOR_BOB)) {
            TestClient watched = connect(server);
            logInAsBroker(watched);
            blockLoginThreads(server, "application");

            logInAsBroker(connect(server));
            Map<String, String> newNode = new HashMap<>(SecuredServer.alice());
            newNode.put("client.id", "regent-node");
            server.requestOf(newNode);

            blockLoginThreads(server, "regent-node");
            logInAsBroker(watched);
            assertThat(server.metric("successful-reauthentication-total")).isEqualTo(1);
        }
    }

    @Test
    void aPrincipalBuilderThatBlocksOnPlaintextKeepsNoBrokerFromConnecting() throws Exception {
        try (SecuredServer server = new SecuredServer(
                SecurityProtocol.PLAINTEXT, Map.of("principal.builder.class", SlowOnce.class.getName()))) {
            sendHeartbeatBehindABlockedClient(server);
        }
    }

    @Test
    void anAuthorizerThatBlocksOnPlaintextKeepsNoBrokerFromConnecting() throws Exception {
        StandardAuthorizer authorizer = new StandardAuthorizer() {
            @Override
            public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
                blockOnce();
                return List.of(AuthorizationResult.ALLOWED);
            }
        };
        try (SecuredServer server = new SecuredServer(
                SecurityProtocol.PLAINTEXT,
                Map.of(),
                SocketTransport.preferred(),
                each -> each.authorizeWith(authorizer))) {
            sendHeartbeatBehindABlockedClient(server);
        }
    }

    private void sendHeartbeatBehindABlockedClient(SecuredServer server) throws IOException {
        connect(server);
        await().atMost(TIMEOUT).until(() -> BLOCKED.get() == 1);
        heartbeat(connect(server));
    }

    @Test
    void aBrokersRequestThatCompletesAWriteDoesNotWaitForTheWritersQuotaCallback() throws Exception {
        TrafficLimits callback = new TrafficLimits() {
            @Override
            public boolean hasPlugin() {
                return true;
            }

            @Override
            public int throttleMs(ServedRequest served) {
                if (!served.request().isFromBroker()) {
                    block();
                }
                return 0;
            }

            @Override
            public int connectionThrottleMs(InetAddress address) {
                return 0;
            }
        };
        CompletableFuture<Request> write = new CompletableFuture<>();
        RequestHandler handler = request -> {
            if (request.isFromBroker()) {
                write.join().reply(new ProduceResponse(new ProduceResponseData()));
                request.fail(Errors.INVALID_REQUEST.exception());
            } else {
                write.complete(request);
            }
        };
        try (TestServer server = new TestServer(SocketTransport.preferred(), handler, Map.of(), callback);
                TestClient writer = server.connect();
                TestClient broker = server.connect()) {
            RequestHeader sent =
                    writer.send(new ProduceRequest(new ProduceRequestData().setAcks((short) -1), (short) 9), 1);

            heartbeat(broker);

            directory.complete(null);
            assertThat(writer.receive(sent)).isInstanceOf(ProduceResponse.class);
            assertThat(BLOCKED).hasValue(1);
        }
    }
}
