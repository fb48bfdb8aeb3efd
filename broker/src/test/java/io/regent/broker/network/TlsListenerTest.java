package io.regent.broker.network;

import static io.regent.broker.network.SaslRequests.authenticate;
import static io.regent.broker.network.SaslRequests.plainToken;
import static io.regent.broker.network.SecuredServer.PASSWORD;
import static io.regent.broker.network.SecuredServer.PREFIX;
import static io.regent.broker.network.SecuredServer.alice;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_SSL;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SSL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.TestSegment;
import io.regent.broker.network.transport.SocketTransport;
import io.regent.broker.security.TestCertificates;
import java.io.EOFException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class TlsListenerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> MUTUAL = Map.of("ssl.client.auth", "required");

    @TempDir
    Path directory;

    static Stream<SocketTransport> transports() {
        return TestServer.transports();
    }

    @ParameterizedTest
    @CsvSource({
        "none,DEFAULT,User:ANONYMOUS",
        "requested,DEFAULT,User:CN=client",
        "required,RULE:^CN=(.*)$/$1/U,User:CLIENT"
    })
    void theCertificateNamesThePrincipalByTheListenersRules(String clientAuth, String rules, String principal)
            throws Exception {
        Map<String, String> keys =
                Map.of(PREFIX + "ssl.client.auth", clientAuth, PREFIX + "ssl.principal.mapping.rules", rules);
        try (SecuredServer server = new SecuredServer(SSL, keys)) {
            RequestContext context = server.requestOf(TestCertificates.client()).context();

            assertThat(context.principal).hasToString(principal);
            assertThat(context.securityProtocol).isEqualTo(SSL);
        }
    }

    @Test
    void aClientWithoutARequiredCertificateIsRefusedAndTheReasonLogged() throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SSL, MUTUAL)) {
            assertThatThrownBy(() -> server.requestOf(Map.of()))
                    .isInstanceOfAny(SslAuthenticationException.class, EOFException.class);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(log.containing("Failed authentication"))
                            .singleElement()
                            .asString()
                            .contains("certificate"));
            assertThat(server.metric("failed-authentication-total")).isEqualTo(1);
            assertThat(server.requests).isEmpty();
            assertThat(log.containing("unexpected error")).isEmpty();
        }
    }

    @Test
    void aCertificateThatNoRuleMatchesIsRefused() throws Exception {
        Map<String, String> keys =
                Map.of("ssl.client.auth", "required", "ssl.principal.mapping.rules", "RULE:^CN=broker$/broker/");
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SSL, keys)) {
            assertThatThrownBy(() -> server.requestOf(TestCertificates.client()))
                    .isInstanceOf(EOFException.class);

            assertThat(log.containing("Failed authentication"))
                    .singleElement()
                    .asString()
                    .contains("No rules apply to CN=client");
            assertThat(server.requests).isEmpty();
        }
    }

    @Test
    void saslSslAsksForNoCertificateByTheKeyWithoutItsPrefix() throws Exception {
        try (SecuredServer server = new SecuredServer(SASL_SSL, MUTUAL)) {
            assertThat(server.requestOf(alice()).context().principal).hasToString("User:alice");
        }
    }

    @Test
    void aClientWithoutTlsIsClosedAndWhatItSentIsNotLogged() throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SASL_SSL, Map.of());
                TestClient client = new TestClient(server.port())) {
            client.send(authenticate(plainToken("alice"), 2), 0);

            await().atMost(TIMEOUT)
                    .until(() -> !log.containing("the client does not use TLS").isEmpty() && server.connections() == 0);
            assertThat(log.containing(HexFormat.of().formatHex(PASSWORD.getBytes(UTF_8))))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @CsvSource(
            delimiter = '|',
            value = {
                "ssl.client.auth|none|uses BoringSSL|TLSv1.3|",
                "ssl.enabled.protocols|TLSv1.2|uses BoringSSL|TLSv1.2|",
                "ssl.keymanager.algorithm|PKIX|uses BoringSSL|TLSv1.3|",
                "ssl.provider|SunJSSE|ssl.provider is set|TLSv1.3|",
                "ssl.client.auth|requested|asks clients for certificates|TLSv1.3|",
                "ssl.cipher.suites|TLS_CHACHA20_POLY1305_SHA256|ssl.cipher.suites is set|TLSv1.3|TLS_CHACHA20_POLY1305_SHA256"
            })
    void boringSslIsUsedOnlyWhereItFollowsTheKeys(
            String key, String value, String logged, String protocol, String suite) throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SSL, Map.of(key, value));
                SSLSocket socket = socketTo(server)) {
            socket.startHandshake();

            assertThat(log.containing("BoringSSL")).singleElement().asString().contains(logged);
            assertThat(socket.getSession().getProtocol()).isEqualTo(protocol);
            if (suite != null) {
                assertThat(socket.getSession().getCipherSuite()).isEqualTo(suite);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenegotiationClosesTheConnection(boolean jdk) throws Exception {
        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SSL, jdk ? Map.of("ssl.provider", "SunJSSE") : Map.of());
                SSLSocket socket = socketTo(server)) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
            await().atMost(TIMEOUT).until(() -> server.metric("successful-authentication-total") == 1);

            socket.startHandshake();

            await().atMost(TIMEOUT).until(() -> server.connections() == 0);
            assertThat(log.containing("TLS renegotiation is not supported")).hasSize(1);
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void recordsOfAFileArriveByteForByteAndTakeLittleMemoryWhileTheClientDoesNotRead(SocketTransport transport)
            throws Exception {
        byte[] value = new byte[32 << 20];
        new Random(1).nextBytes(value);
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value));
        try (TestSegment segment = new TestSegment(directory);
                SecuredServer server = new SecuredServer(SSL, Map.of(), transport, _ -> {});
                JavaClient client = server.connect(Map.of())) {
            segment.file().append(records);
            CountDownLatch replied = new CountDownLatch(1);
            server.handleWith(request -> {
                request.reply(new FetchResponse(new FetchResponseData()
                        .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                                .setTopic("topic")
                                .setPartitions(
                                        List.of(new FetchResponseData.PartitionData().setRecords(segment.all())))))));
                replied.countDown();
            });

            RequestHeader header = client.send(
                    FetchRequest.Builder.forConsumer((short) 12, 0, 1, Map.of()).build());
            assertThat(replied.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            await().during(Duration.ofSeconds(1)).atMost(TIMEOUT).until(() -> server.directMemoryBytes() < 4 << 20);

            FetchResponse fetched = (FetchResponse) client.receive(header);
            assertThat(records.equals(fetched.data()
                            .responses()
                            .getFirst()
                            .partitions()
                            .getFirst()
                            .records()))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void requestsThatAreSentAheadArriveInOrderAlthoughTheClientClosesItsSide(SocketTransport transport)
            throws Exception {
        int count = 300;
        try (SecuredServer server = new SecuredServer(SSL, Map.of(), transport, _ -> {});
                SSLSocket socket = socketTo(server)) {
            // Such a request is not decoded before the previous one is complete, so pieces of a read pile up.
            AbstractRequest request = new MetadataRequest.Builder(List.of("t".repeat(5_000)), false).build();
            for (int i = 0; i < count; i++) {
                socket.getOutputStream()
                        .write(TestClient.framed(
                                request, new RequestHeader(ApiKeys.METADATA, request.version(), "ahead", i), 1));
            }
            socket.shutdownOutput();

            socket.getInputStream().readAllBytes();

            // BoringSSL answers a close_notify at once, so the end of the input does not show that all requests are
            // handled.
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(server.requests)
                            .extracting(each -> each.header().correlationId())
                            .isEqualTo(IntStream.range(0, count).boxed().toList()));
        }
    }

    static SSLSocket socketTo(SecuredServer server) throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(KeyStore.getInstance(
                Path.of(TestCertificates.trust().get("ssl.truststore.location")).toFile(),
                TestCertificates.PASSWORD.toCharArray()));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }
}
