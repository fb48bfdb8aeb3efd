package io.regent.broker.network;

import static io.regent.broker.network.SaslRequests.authenticate;
import static io.regent.broker.network.SaslRequests.handshake;
import static io.regent.broker.network.SaslRequests.plainToken;
import static io.regent.broker.network.SecuredServer.PASSWORD;
import static io.regent.broker.network.SecuredServer.PREFIX;
import static io.regent.broker.network.SecuredServer.alice;
import static io.regent.broker.network.SecuredServer.jaasKey;
import static io.regent.broker.network.SecuredServer.login;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_SSL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.broker.security.TestCertificates;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.security.URIParameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServerProvider;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logins of Kafka's Java client by password, and what the listener's plug-ins see of them. */
@Tag("thorough")
class SaslLoginTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @CsvSource({"SASL_PLAINTEXT,PLAIN", "SASL_SSL,PLAIN", "SASL_PLAINTEXT,SCRAM-SHA-256", "SASL_SSL,SCRAM-SHA-512"})
    void requestsCarryTheProtocolAndWhoLoggedIn(SecurityProtocol protocol, String mechanism) throws Exception {
        try (SecuredServer server = new SecuredServer(protocol, Map.of())) {
            RequestContext context =
                    server.requestOf(login(mechanism, "alice", PASSWORD)).context();

            assertThat(context.principal).hasToString("User:alice");
            assertThat(context.principal.tokenAuthenticated()).isFalse();
            assertThat(context.securityProtocol).isEqualTo(protocol);
            assertThat(server.metric("successful-authentication-total")).isEqualTo(1);
            assertThat(server.metric("successful-authentication-no-reauth-total"))
                    .isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN,Authentication failed: Invalid username or password,Invalid username or password",
        "SCRAM-SHA-256,Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256,Invalid client credentials (user alice)"
    })
    void aWrongPasswordIsRefusedAfterTheDelayAndLoggedWithoutThePassword(
            String mechanism, String onTheWire, String inTheLog) throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(
                        SASL_PLAINTEXT, Map.of("connection.failed.authentication.delay.ms", "1000"))) {
            server.requestOf(login(mechanism, "alice", PASSWORD));
            long startNs = System.nanoTime();

            assertThatThrownBy(() -> server.connect(login(mechanism, "alice", "mistyped")))
                    .isInstanceOf(SaslAuthenticationException.class)
                    .hasMessage(onTheWire);

            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
            assertThat(server.metric("failed-authentication-total")).isEqualTo(1);
            assertThat(log.containing("Failed authentication with 127.0.0.1"))
                    .singleElement()
                    .asString()
                    .contains(inTheLog);
            assertThat(log.containing("mistyped")).isEmpty();
            assertThat(log.containing(PASSWORD)).isEmpty();
        }
    }

    @Test
    void aPlainPasswordThatIsSentToScramIsNotLogged() throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            client.call(handshake("SCRAM-SHA-256", 1), 0);

            assertThat(client.call(authenticate(plainToken("alice"), 2), 1).errorCounts())
                    .containsOnlyKeys(Errors.SASL_AUTHENTICATION_FAILED);
            assertThat(log.containing("Invalid SCRAM client first message format"))
                    .isNotEmpty();
            assertThat(log.containing(PASSWORD)).isEmpty();
        }
    }

    @Test
    void aMechanismThatTheListenerDoesNotEnableIsRefusedWithTheEnabledOnes() throws Exception {
        try (SecuredServer server =
                new SecuredServer(SASL_PLAINTEXT, Map.of(PREFIX + "sasl.enabled.mechanisms", "PLAIN"))) {
            assertThatThrownBy(() -> server.connect(login("SCRAM-SHA-512", "alice", PASSWORD)))
                    .isInstanceOf(UnsupportedSaslMechanismException.class)
                    .hasMessageContaining("enabled mechanisms are [PLAIN]");
        }
    }

    @Test
    void aLoginByDelegationTokenIsTheOwnersAndIsMarked() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of())) {
            long never = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
            DelegationToken token = new DelegationToken(
                    new TokenInformation("token-id", new KafkaPrincipal("User", "carol"), List.of(), 0, never, never),
                    new byte[] {1, 2, 3});
            server.credentials.tokenCache.updateCache(
                    token,
                    Map.of(
                            "SCRAM-SHA-256",
                            new ScramFormatter(ScramMechanism.SCRAM_SHA_256)
                                    .generateCredential(token.hmacAsBase64String(), 4096)));
            Map<String, String> keys = new HashMap<>(login("SCRAM-SHA-256", "token-id", token.hmacAsBase64String()));
            keys.compute("sasl.jaas.config", (key, entry) -> entry.replace(";", " tokenauth=true;"));

            RequestContext context = server.requestOf(keys).context();

            assertThat(context.principal).hasToString("User:carol");
            assertThat(context.principal.tokenAuthenticated()).isTrue();
            assertThat(context.fromPrivilegedListener).as("counts as a broker").isFalse();
        }
    }

    @Test
    void aClientFromBeforeSaslAuthenticateLogsInWithBareTokens() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            client.call(handshake("PLAIN", 0), 0);
            client.sendFrame(ByteBuffer.wrap(plainToken("alice").getBytes(UTF_8)));
            assertThat(client.receiveFrame().remaining()).isZero();

            client.call(MetadataRequest.Builder.allTopics().build(), 1);

            assertThat(server.requests.getLast().context().principal).hasToString("User:alice");
            assertThat(server.metric("successful-authentication-no-reauth-total"))
                    .isEqualTo(1);
        }
    }

    @Test
    void requestsThatArriveTogetherWithTheLoginAreHandledAfterIt() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            List<RequestHeader> headers = new ArrayList<>();
            for (AbstractRequest request : List.of(
                    new ApiVersionsRequest.Builder().build(),
                    handshake("PLAIN", 1),
                    authenticate(plainToken("alice"), 2),
                    MetadataRequest.Builder.allTopics().build())) {
                headers.add(client.send(request, headers.size()));
            }
            client.shutdownOutput();

            for (RequestHeader header : headers) {
                client.receive(header);
            }
            RequestContext context = server.requests.getLast().context();
            assertThat(context.principal).hasToString("User:alice");
            assertThat(context.clientInformation.softwareName()).isEqualTo("apache-kafka-java");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void apiVersionsBeforeTheLoginListsWhatTheRouterServes() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, Map.of());
                TestClient client = new TestClient(server.port())) {
            server.handleWith(ApiRouter.builder()
                    .register(ApiKeys.METADATA, Rule.IN_HANDLER, request -> {})
                    .build());

            var response = (ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build(), 0);

            assertThat(response.data().apiKeys())
                    .extracting(
                            version -> Kafka4Api.routingKeyOf(version.apiKey()).orElseThrow())
                    .containsExactly(
                            ApiKeys.METADATA, ApiKeys.SASL_HANDSHAKE, ApiKeys.API_VERSIONS, ApiKeys.SASL_AUTHENTICATE);
        }
    }

    @Test
    void aCallbackHandlerThatBlocksDelaysNoOtherConnectionOfItsNetworkThread() throws Exception {
        Map<String, String> keys = Map.of(
                "num.network.threads",
                "1",
                PREFIX + "plain.sasl.server.callback.handler.class",
                SlowDirectory.class.getName());
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, keys);
                TestClient slow = new TestClient(server.port())) {
            slow.call(handshake("PLAIN", 1), 0);
            RequestHeader header = slow.send(authenticate(plainToken("slow"), 2), 1);
            await().atMost(TIMEOUT).until(SlowDirectory.RESPONSES::hasQueuedThreads);

            assertThat(server.requestOf(login("PLAIN", "quick", "any")).context().principal)
                    .hasToString("User:quick");

            SlowDirectory.RESPONSES.release();
            assertThat(slow.receive(header).errorCounts()).containsOnlyKeys(Errors.NONE);
        }
    }

    /** Accepts everybody, but lets the user "slow" wait. */
    public static final class SlowDirectory implements AuthenticateCallbackHandler {
        static final Semaphore RESPONSES = new Semaphore(0);

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) {
            if (((NameCallback) callbacks[0]).getDefaultName().equals("slow")) {
                RESPONSES.acquireUninterruptibly();
            }
            ((PlainAuthenticateCallback) callbacks[1]).authenticated(true);
        }

        @Override
        public void close() {}
    }

    @Test
    void aPrincipalBuilderSeesTheSaslUserAndTheTlsSession() throws Exception {
        Map<String, String> keys = Map.of(
                PREFIX + "ssl.client.auth",
                "required",
                PREFIX + "principal.builder.class",
                UserAndCertificate.class.getName());
        Map<String, String> client = TestCertificates.client();
        client.putAll(alice());
        try (SecuredServer server = new SecuredServer(SASL_SSL, keys)) {
            assertThat(server.requestOf(client).context().principal).hasToString("SASL_SSL:alice with CN=client");
        }
    }

    public static final class UserAndCertificate implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            SaslAuthenticationContext sasl = (SaslAuthenticationContext) context;
            try {
                return new KafkaPrincipal(
                        sasl.securityProtocol().name,
                        sasl.server().getAuthorizationID() + " with "
                                + sasl.sslSession().orElseThrow().getPeerPrincipal());
            } catch (SSLPeerUnverifiedException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "org.apache.kafka.common.security.plain.PlainLoginModule required hunter2;|one JAAS entry",
                "org.apache.kafka.common.security.plain.PlainLoginModule hunter2 user_a=b;|one JAAS entry",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_a=hunter2|one JAAS entry",
                "com.example.Missing required password=hunter2;|No LoginModule found for com.example.Missing",
                "com.sun.security.auth.module.JndiLoginModule required password=hunter2;|not allowed"
            })
    void aWrongJaasEntryStopsTheStartWithItsKeyAndWithoutItsSecret(String entry, String reason) {
        assertThatThrownBy(() -> new SecuredServer(SASL_PLAINTEXT, Map.of(jaasKey("PLAIN"), entry)).close())
                .hasMessageContainingAll(jaasKey("PLAIN"), reason)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void aMechanismWithoutAJaasEntryStopsTheStart() {
        String enabled = "sasl.enabled.mechanisms";
        assertThatThrownBy(() -> new SecuredServer(SASL_PLAINTEXT, Map.of(enabled, "PLAIN,OAUTHBEARER")).close())
                .hasMessageContainingAll(jaasKey("OAUTHBEARER"), "is not set");
    }

    @Test
    void aMechanismWithoutAnImplementationIsAWarningAndTheOthersWork() throws Exception {
        Map<String, String> keys = Map.of(
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-1",
                jaasKey("SCRAM-SHA-1"),
                ScramLoginModule.class.getName() + " required;");
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_PLAINTEXT, keys)) {
            assertThat(log.containing("SCRAM-SHA-1, which is unknown")).hasSize(1);
            assertThat(server.requestOf(login("PLAIN", "alice", PASSWORD)).context().principal)
                    .hasToString("User:alice");
        }
    }

    @Test
    void eachListenerMayHaveOnlyOneOfTheModulesInTheJaasFile(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(
                dir.resolve("jaas.conf"),
                "internal.KafkaServer {" + PlainLoginModule.class.getName() + " required user_alice=secret;};"
                        + "external.KafkaServer {" + ScramLoginModule.class.getName() + " required;};");
        Map<String, String> keys = Map.of(
                "listeners", "INTERNAL://127.0.0.1:0,EXTERNAL://127.0.0.1:0",
                "listener.security.protocol.map", "INTERNAL:SASL_PLAINTEXT,EXTERNAL:SASL_PLAINTEXT",
                "inter.broker.listener.name", "INTERNAL",
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512",
                "sasl.mechanism.inter.broker.protocol", "PLAIN");
        Configuration before = Configuration.getConfiguration();
        Configuration.setConfiguration(Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri())));
        // In a new JVM, nothing has registered SCRAM when the first listener opens.
        Arrays.stream(Security.getProviders())
                .filter(ScramSaslServerProvider.class::isInstance)
                .forEach(provider -> Security.removeProvider(provider.getName()));
        try (LogLines log = new LogLines();
                RequestServer server = new RequestServer(TestServer.config(keys))) {
            server.authenticateWith(RequestServer.newCredentials());
            server.bind();
            server.serve(request -> {});

            assertThat(log.containing("which is unknown")).isEmpty();
            Map<String, String> client = new HashMap<>(login("PLAIN", "alice", "secret"));
            client.put("security.protocol", SASL_PLAINTEXT.name);
            new JavaClient(new InetSocketAddress("localhost", server.boundPort(new ListenerName("INTERNAL"))), client)
                    .close();
        } finally {
            ScramSaslServerProvider.initialize();
            Configuration.setConfiguration(before);
        }
    }

    @Test
    void aListenerWithoutAMechanismIsAWarningAndAdmitsNobody() throws Exception {
        Map<String, String> keys = Map.of(
                "listeners",
                "SECURED://127.0.0.1:0,OWN://127.0.0.1:0",
                "listener.security.protocol.map",
                "SECURED:SASL_PLAINTEXT,OWN:PLAINTEXT",
                "inter.broker.listener.name",
                "OWN",
                PREFIX + "sasl.enabled.mechanisms",
                "");
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_PLAINTEXT, keys)) {
            assertThat(log.containing("has no mechanism")).hasSize(1);
            assertThatThrownBy(() -> server.requestOf(login("PLAIN", "alice", PASSWORD)));
            assertThat(server.requests).isEmpty();
        }
    }

    @Test
    void aPrincipalBuilderOfTheWrongTypeStopsTheStart() {
        assertThatThrownBy(() -> new SecuredServer(
                                SASL_PLAINTEXT, Map.of(PREFIX + "principal.builder.class", "java.lang.String"))
                        .close())
                .hasMessageContaining("principal.builder.class");
    }
}
