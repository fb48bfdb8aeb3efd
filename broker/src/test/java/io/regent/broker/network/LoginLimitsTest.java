package io.regent.broker.network;

import static io.regent.broker.network.SaslRequests.authenticate;
import static io.regent.broker.network.SaslRequests.handshake;
import static io.regent.broker.network.SaslRequests.logIn;
import static io.regent.broker.network.SecuredServer.alice;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.decode.LoginFrames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a connection can do before it has logged in. */
@Tag("thorough")
class LoginLimitsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @EnumSource(names = {"SSL", "SASL_PLAINTEXT", "SASL_SSL"})
    void theTimeLimitCoversTheWholeLoginHoweverOftenBytesArrive(SecurityProtocol protocol) throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(protocol, Map.of("regent.login.timeout.ms", "500"));
                TestClient silent = new TestClient(server.port());
                TestClient trickling = new TestClient(server.port())) {
            trickling.sendRaw(protocol == SASL_PLAINTEXT ? new byte[] {0, 0, 63, 0} : new byte[] {22, 3, 3, 63, 0});

            await().atMost(TIMEOUT).until(() -> catchThrowable(() -> trickling.sendRaw(new byte[1])) != null);

            assertThat(silent.isClosedByServer()).isTrue();
            assertThat(log.containing("did not complete within regent.login.timeout.ms=500"))
                    .hasSize(2);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SSL", "SASL_PLAINTEXT"})
    void aProbeOfThePortIsClosedAtOnceAndIsNoFailedLogin(SecurityProtocol protocol) throws Exception {
        try (SecuredServer server = new SecuredServer(protocol, Map.of());
                TestClient probe = new TestClient(server.port())) {
            probe.shutdownOutput();

            assertThat(probe.isClosedByServer()).isTrue();
            assertThat(server.metric("failed-authentication-total")).isZero();
        }
    }

    @Test
    void aConnectionThatHasLoggedInOutlivesTheTimeLimit() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of("regent.login.timeout.ms", "4000"));
                TestClient client = new TestClient(server.port())) {
            logIn(client, "alice");
            try (TestClient later = new TestClient(server.port())) {
                assertThat(later.isClosedByServer()).isTrue();
            }

            client.call(MetadataRequest.Builder.allTopics().build(), 1);

            assertThat(server.requests).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noOtherRequestIsHandledBeforeTheLogin(boolean afterHandshake) throws Exception {
        assertRefused("sent a Metadata request before it had logged in", client -> {
            if (afterHandshake) {
                client.call(handshake("PLAIN", 1), 0);
            }
            client.send(MetadataRequest.Builder.allTopics().build(), 1);
        });
    }

    @Test
    void aLargeFrameIsRefusedByItsSize() throws Exception {
        assertRefused(
                "exceeds sasl.server.max.receive.size=524288",
                client -> client.sendRaw(ByteBuffer.allocate(4).putInt(524_289).array()));
    }

    @Test
    void taggedFieldsAreCountedBeforeKafkaParsesThem() throws Exception {
        ApiVersionsRequest request = new ApiVersionsRequest.Builder().build();
        IntStream.range(0, 1_000)
                .forEach(tag -> request.data().unknownTaggedFields().add(new RawTaggedField(tag, new byte[0])));

        assertRefused("the ApiVersions request is malformed", client -> client.send(request, 0));
    }

    @Test
    void aLoginTakesALimitedNumberOfRequests() throws Exception {
        assertRefused("takes more than", client -> {
            ByteBuffer unknownVersion = ByteBuffer.allocate(11)
                    .putShort(ApiKeys.API_VERSIONS.id)
                    .putShort((short) 99)
                    .rewind();
            for (int i = 0; i < LoginFrames.MAX_FRAMES; i++) {
                client.sendFrame(unknownVersion);
                client.receiveFrame();
            }
            client.sendFrame(unknownVersion);
        });
    }

    @Test
    void aUserNameThatOverflowsTheStackOfKafkasParserOnlyFailsTheLogin() throws Exception {
        assertRefused("StackOverflowError", client -> {
            client.call(handshake("SCRAM-SHA-256", 1), 0);
            client.send(authenticate("n,,n=" + "a".repeat(400_000) + ",r=nonce", 2), 1);
        });
    }

    private interface Script {
        void run(TestClient client) throws IOException;
    }

    private static void assertRefused(String reason, Script script) throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            script.run(client);

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(log.containing("Failed authentication"))
                    .singleElement()
                    .asString()
                    .contains(reason);
            assertThat(server.requests).isEmpty();
            assertThat(server.requestOf(alice()).context().principal).hasToString("User:alice");
        }
    }
}
