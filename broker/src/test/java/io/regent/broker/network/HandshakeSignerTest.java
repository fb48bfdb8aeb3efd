package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A listener with BoringSSL signs its handshakes with each kind of key and scheme that clients use. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class HandshakeSignerTest {
    private static final String PASSWORD = "store-password";

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({
        "RSA, 2048, TLSv1.3 rsa_pss_rsae_sha256 rsa_pss_rsae_sha384 rsa_pss_rsae_sha512",
        "RSA, 2048, TLSv1.2 rsa_pkcs1_sha256 rsa_pkcs1_sha384 rsa_pkcs1_sha512 rsa_pss_rsae_sha256",
        "EC, 384, TLSv1.3 ecdsa_secp384r1_sha384"
    })
    void aClientAcceptsTheSignature(String algorithm, String bits, String protocolAndSchemes) throws Exception {
        List<String> words = List.of(protocolAndSchemes.split(" "));
        Path store = selfSigned(algorithm, bits);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()));
        Map<String, String> keys = Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                store.toString(),
                "ssl.keystore.password",
                PASSWORD,
                "ssl.key.password",
                PASSWORD,
                "ssl.truststore.type",
                "PKCS12",
                "ssl.truststore.location",
                store.toString(),
                "ssl.truststore.password",
                PASSWORD,
                "ssl.client.auth",
                "none");

        try (LogLines log = new LogLines();
                SecuredServer server = new SecuredServer(SecurityProtocol.SSL, keys)) {
            assertThat(log.containing("uses BoringSSL")).hasSize(1);
            for (String scheme : words.subList(1, words.size())) {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, trust.getTrustManagers(), null);
                try (SSLSocket socket = (SSLSocket)
                        context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), server.port())) {
                    SSLParameters parameters = socket.getSSLParameters();
                    parameters.setProtocols(new String[] {words.getFirst()});
                    parameters.setSignatureSchemes(new String[] {scheme});
                    socket.setSSLParameters(parameters);

                    socket.startHandshake();

                    assertThat(socket.getSession()
                                    .getPeerCertificates()[0]
                                    .getPublicKey()
                                    .getAlgorithm())
                            .as(scheme)
                            .isEqualTo(algorithm);
                }
            }
        }
    }

    private Path selfSigned(String algorithm, String bits) throws Exception {
        Path store = dir.resolve("store.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-keyalg",
                        algorithm,
                        "-keysize",
                        bits,
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=ip:127.0.0.1",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("keytool.log").toFile())
                .start();
        assertThat(keytool.waitFor()).isZero();
        return store;
    }
}
