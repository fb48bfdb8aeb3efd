package io.regent.broker.network;

import static io.regent.broker.network.SaslRequests.authenticate;
import static io.regent.broker.network.SaslRequests.handshake;
import static io.regent.broker.network.SaslRequests.logIn;
import static io.regent.broker.network.SaslRequests.plainToken;
import static io.regent.broker.network.SecuredServer.PREFIX;
import static io.regent.broker.network.SecuredServer.alice;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_SSL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.EOFException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ReauthenticationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LIFETIME = PREFIX + "plain.connections.max.reauth.ms";
    private static final Map<String, String> AN_HOUR = Map.of(LIFETIME, "3600000");

    @Test
    void theJavaClientKeepsItsConnectionBeyondTheLifetimeOfItsSession() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_SSL, Map.of(LIFETIME, "1500"));
                JavaClient client = server.connect(alice())) {
            for (int round = 1; round <= 2; round++) {
                // A request that is sent just before the session ends might arrive after it.
                await().pollDelay(Duration.ofMillis(1_600)).until(() -> true);
                client.metadata();
                assertThat(server.metric("successful-reauthentication-total")).isEqualTo(round);
            }
            assertThat(server.metric("successful-authentication-total")).isEqualTo(1);
            assertThat(server.metric("reauthentication-latency-max")).isNotNaN();
        }
    }

    @Test
    void aRequestAfterTheEndOfTheSessionClosesTheConnection() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of(LIFETIME, "300"));
                TestClient client = new TestClient(server.port())) {
            assertThat(logIn(client, "alice").sessionLifetimeMs()).isEqualTo(300);

            await().atMost(TIMEOUT)
                    .until(() -> catchThrowable(() -> client.call(
                                    MetadataRequest.Builder.allTopics().build(), 1))
                            instanceof EOFException);

            assertThat(server.metric("expired-connections-killed-count")).isEqualTo(1);
        }
    }

    @Test
    void anotherUserCannotTakeOverASession() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, AN_HOUR);
                TestClient client = new TestClient(server.port())) {
            logIn(client, "alice");

            assertThat(logIn(client, "bob").errorMessage())
                    .startsWith("Cannot change principals during re-authentication");

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(server.metric("failed-reauthentication-total")).isEqualTo(1);
        }
    }

    @Test
    void aHandshakeInASessionWithoutALifetimeIsAnOrdinaryRequest() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            logIn(client, "alice");

            client.call(handshake("PLAIN", 1), 1);

            assertThat(server.requests).extracting(Request::apiKey).containsExactly(ApiKeys.SASL_HANDSHAKE);
        }
    }

    @Test
    void aReauthenticationWaitsForTheResponsesToEarlierRequests() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, AN_HOUR);
                TestClient client = new TestClient(server.port());
                TestClient other = new TestClient(server.port())) {
            BlockingQueue<Request> waiting = new LinkedBlockingQueue<>();
            server.handleWith(waiting::add);
            logIn(client, "alice");
            RequestHeader produce =
                    client.send(new ProduceRequest(new ProduceRequestData().setAcks((short) -1), (short) 9), 1);
            RequestHeader renewal = client.send(handshake("PLAIN", 1), 2);
            // Meanwhile a handshake that did not wait would get its response.
            logIn(other, "bob");

            waiting.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS).reply(new ProduceResponse(new ProduceResponseData()));

            client.receive(produce);
            client.receive(renewal);
            assertThat(client.call(authenticate(plainToken("alice"), 2), 3).errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
    }

    @Test
    void aReauthenticationThatIsNotCompletedInTimeClosesTheConnection() throws Exception {
        try (SecuredServer server = new SecuredServer(
                        SASL_PLAINTEXT, Map.of(LIFETIME, "3600000", "regent.login.timeout.ms", "4000"));
                TestClient client = new TestClient(server.port())) {
            logIn(client, "alice");
            client.call(handshake("PLAIN", 1), 1);

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(server.metric("failed-reauthentication-total")).isEqualTo(1);
        }
    }
}
