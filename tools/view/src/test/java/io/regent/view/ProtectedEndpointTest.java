package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.security.tls.AdminTls;
import io.regent.local.LocalAuthority;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The admin endpoint with TLS and a login. */
class ProtectedEndpointTest {
    private static final String PASSWORD = "store-password";
    private static final String USER = "ops:pass:wörd";

    @TempDir
    static Path directory;

    private static LocalAuthority authority;
    private static LocalAuthority.Identity identity;
    private static SSLContext trusting;

    private final FakeCluster cluster = new FakeCluster();
    private Path keyStore;

    @AutoClose
    private AdminTls tls;

    @AutoClose
    private AdminEndpoint.Running endpoint;

    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = LocalAuthority.in(directory, PASSWORD);
        identity = authority.issue("CN=broker");
        Path trusted = authority.writeTrustStore(directory.resolve("trust.jks"), "JKS", PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(KeyStore.getInstance(trusted.toFile(), PASSWORD.toCharArray()));
        trusting = SSLContext.getInstance("TLS");
        trusting.init(null, trust.getTrustManagers(), null);
    }

    private void serve(Map<String, String> more) throws IOException {
        keyStore = identity.writeKeyStore(directory.resolve("keys.jks"), "JKS", PASSWORD);
        Map<String, String> keys = new HashMap<>(Map.of(
                "zookeeper.connect",
                "localhost:2181",
                "ssl.keystore.location",
                keyStore.toString(),
                "ssl.keystore.password",
                PASSWORD));
        keys.putAll(more);
        tls = new AdminTls(BrokerConfig.fromMap(keys), cluster.sensors);
        endpoint = new HttpAdminEndpoint()
                .serve(
                        InetSocketAddress.createUnresolved("127.0.0.1", 0),
                        new AdminEndpoint.Protection(
                                Optional.of(tls::newEngine), List.of(new Password(USER)), true, false));
        endpoint.show(cluster.insight());
    }

    /** Each call makes a new connection. */
    private HttpResponse<String> get(String path, String... users) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(endpoint.url()).resolve(path));
        for (String user : users) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        }
        try (HttpClient client = HttpClient.newBuilder().sslContext(trusting).build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void everyPathButTheHealthChecksNeedsALogin() throws Exception {
        serve(Map.of());

        assertThat(endpoint.url()).startsWith("https://");
        for (String path : List.of("/", "/metrics", "/cluster", "/cluster/clients")) {
            assertThat(get(path).headers().firstValue("WWW-Authenticate")).contains(BasicLogin.CHALLENGE);
            assertThat(get(path, "ops:pass").statusCode()).isEqualTo(401);
            assertThat(get(path, USER).statusCode()).isEqualTo(200);
        }
        assertThat(get("/healthz").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/insyncz").statusCode()).isEqualTo(200);
    }

    @Test
    void aChangedKeyStoreIsUsedAndADamagedOneIsNot() throws Exception {
        serve(Map.of());
        LocalAuthority.Identity renewed = authority.issue("CN=broker");

        renewed.writeKeyStore(keyStore, "JKS", PASSWORD);
        Files.setLastModifiedTime(keyStore, FileTime.from(Instant.now().minusSeconds(3_600)));
        tls.renew();
        Files.writeString(keyStore, "half a file");
        Files.setLastModifiedTime(keyStore, FileTime.from(Instant.now().minusSeconds(1_800)));
        tls.renew();

        assertThat(get("/healthz").sslSession().orElseThrow().getPeerCertificates()[0])
                .isEqualTo(renewed.chain().getFirst());
        assertThat(get("/metrics", USER).body()).contains("days_until_expiry");
    }

    @Test
    void theBrokersDemandForClientCertificatesDoesNotApply() throws Exception {
        serve(Map.of("ssl.client.auth", "required"));

        assertThat(get("/healthz").statusCode()).isEqualTo(200);
    }

    @Test
    void itsOwnDemandForClientCertificatesApplies() throws Exception {
        serve(Map.of("listener.name.regent_admin.ssl.client.auth", "required"));

        assertThatThrownBy(() -> get("/healthz")).isInstanceOf(IOException.class);
    }

    @Test
    void aWrongStorePasswordStopsTheStart() {
        assertThatThrownBy(() -> serve(Map.of("listener.name.regent_admin.ssl.keystore.password", "mistaken")))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("listener.name.regent_admin.ssl.keystore.password", "keys.jks")
                .hasMessageNotContaining("mistaken");
    }
}
