package io.regent.broker.security.tls;

import static io.regent.broker.security.TestCertificates.BROKER;
import static io.regent.broker.security.TestCertificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.BrokerConfig;
import io.regent.broker.security.TestCertificates;
import io.regent.broker.security.tls.CertificateChecks.Finding;
import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Identity;
import io.regent.local.LocalAuthority.Validity;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class CertificateChecksTest {
    private static final String WRONG = "a-wrong-password";
    private static final String KEYSTORE = "ssl.keystore.location";

    private final Identity identity = TestCertificates.identity(BROKER);
    private Map<String, String> keys = TestCertificates.broker();
    private String interBroker = "SSL";
    private Instant now = Instant.now();

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void goodStoresHaveNoFinding(String type) throws IOException {
        useStoresOfType(type);
        assertThat(findings()).isEmpty();
    }

    @Test
    void pemWorksInFilesAndInline() throws IOException {
        usePemFiles(identity.keyPem() + identity.chainPem());
        assertThat(findings()).isEmpty();

        keys.keySet().removeIf(key -> key.endsWith(".location"));
        keys.put("ssl.keystore.key", identity.keyPem());
        keys.put("ssl.keystore.certificate.chain", identity.chainPem());
        keys.put("ssl.truststore.certificates", TestCertificates.authority().certificatePem());
        assertThat(findings()).isEmpty();

        keys.put("ssl.truststore.certificates", "nothing");
        assertFinding(true, "ssl.truststore.certificates: ", "No matching CERTIFICATE");
    }

    @Test
    void aMissingFileIsNamedWithTheKeyInForce() {
        keys.put("listener.name.ssl." + KEYSTORE, dir.resolve("absent").toString());
        assertFinding(true, "listener.name.ssl." + KEYSTORE + "=" + dir.resolve("absent"), "does not exist");
    }

    @Test
    void aDirectoryIsNoStore() {
        keys.put("ssl.truststore.location", dir.toString());
        assertFinding(true, "ssl.truststore.location=" + dir, "is a directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void eachWrongPasswordIsNamed(String type) throws IOException {
        for (String key : List.of("ssl.keystore.password", "ssl.key.password", "ssl.truststore.password")) {
            useStoresOfType(type);
            keys.put("listener.name.ssl." + key, WRONG);
            assertFinding(true, ".location=" + dir, "listener.name.ssl." + key + " is wrong");
        }
    }

    @Test
    void aMissingPasswordIsNamed() {
        keys.remove("ssl.keystore.password");
        assertFinding(true, keyStore(), "ssl.keystore.password is not set");
    }

    @Test
    void aWrongTypeIsNamed() throws IOException {
        keys.put("ssl.keystore.type", "PFX");
        assertFinding(true, keyStore(), "ssl.keystore.type=PFX is not a known type");

        keys.put("ssl.keystore.type", "JKS");
        keys.put(
                KEYSTORE,
                Files.writeString(dir.resolve("key.pem"), identity.keyPem()).toString());
        assertFinding(true, keyStore(), "not of the type that ssl.keystore.type=JKS names");
    }

    @Test
    void aPemFileNeedsAKeyThatMatchesItsPassword() throws IOException {
        usePemFiles(identity.chainPem());
        assertFinding(true, keyStore(), "No matching PRIVATE KEY");

        usePemFiles(identity.keyPem() + identity.chainPem());
        keys.put("ssl.key.password", WRONG);
        assertFinding(true, keyStore(), "ssl.key.password is wrong, or the key is not encrypted");
    }

    @Test
    void anUnknownProtocolIsNotBlamedOnAStore() {
        keys.put("ssl.protocol", "TLSv9");
        assertFinding(true, "TLS cannot be set up", "TLSv9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSL", "PLAINTEXT"})
    void anUnusableKeyIsFatalOnlyBetweenBrokers(String interBrokerListener) {
        interBroker = interBrokerListener;
        boolean fatal = interBroker.equals("SSL");

        keys.put(KEYSTORE, keys.get("ssl.truststore.location"));
        assertFinding(fatal, keyStore(), "contains no private key");

        keys = TestCertificates.trust();
        assertFinding(fatal, KEYSTORE + ": it is not set");

        keys = TestCertificates.stores(
                TestCertificates.identity(BROKER, LocalAuthority.LOOPBACK_NAMES, new Validity(-9, 2)));
        assertFinding(fatal, keyStore(), "the certificate of CN=broker expired at");

        keys = TestCertificates.stores(
                TestCertificates.identity(BROKER, LocalAuthority.LOOPBACK_NAMES, new Validity(2, 99)));
        assertFinding(fatal, keyStore(), "is not yet valid");
    }

    @Test
    void onlyTheInterBrokerListenerMustTrustItself() {
        keys = TestCertificates.stores(TestCertificates.untrusted(BROKER));
        assertFinding(
                true, keyStore(), "is not trusted by ssl.truststore.location=" + keys.get("ssl.truststore.location"));

        interBroker = "PLAINTEXT";
        assertThat(findings()).isEmpty();
    }

    @Test
    void aHostThatIsNotInTheCertificateIsAWarning() {
        keys.put("advertised.listeners", "SSL://broker1.example:9093");
        assertFinding(false, keyStore(), "localhost", "not for the advertised host broker1.example");
    }

    @Test
    void aWildcardStandsForOneLabel() {
        HostNames names = new HostNames(List.of("*.Example"), List.of("0:0:0:0:0:0:0:1"));
        assertThat(List.of("a.example", "a.b.example", "example", "::1", "127.0.0.1"))
                .filteredOn(names::contains)
                .containsExactly("a.example", "::1");
    }

    @Test
    void theLastDaysOfACertificateAreAWarning() {
        keys = TestCertificates.stores(
                TestCertificates.identity(BROKER, LocalAuthority.LOOPBACK_NAMES, new Validity(-1, 41)));
        assertThat(findings()).isEmpty();

        now = now.plus(Duration.ofDays(35));
        assertFinding(false, keyStore(), "expires soon");
    }

    @Test
    void theKeyOfAnotherCertificateIsNamed() throws IOException {
        Identity mixed =
                new Identity(TestCertificates.identity(TestCertificates.CLIENT).key(), identity.chain());
        keys = TestCertificates.stores(mixed);
        assertFinding(true, keyStore(), "does not belong to the certificate of CN=broker");

        interBroker = "PLAINTEXT";
        usePemFiles(mixed.keyPem() + mixed.chainPem());
        assertFinding(false, keyStore(), "does not belong to the certificate of CN=broker");
    }

    @Test
    void anEd25519KeyInPemIsNotCalledMalformed() throws Exception {
        Identity edwards = new Identity(
                KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate(), identity.chain());
        usePemFiles(edwards.keyPem() + edwards.chainPem());

        assertFinding(true, "not an RSA, EC or DSA key", "needs a PKCS12 store");
    }

    /** Unlike the default, this key manager decrypts only the key that it uses. */
    @Test
    void aStoreThatLoadsOnlyWithTheListenersKeyManagerIsAccepted() throws Exception {
        Path file = Path.of(keys.get(KEYSTORE));
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        store.setKeyEntry(
                "unused", identity.key(), WRONG.toCharArray(), identity.chain().toArray(Certificate[]::new));
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        keys.put("ssl.keymanager.algorithm", "PKIX");
        interBroker = "PLAINTEXT";

        assertThat(findings()).isEmpty();
    }

    private void useStoresOfType(String type) throws IOException {
        keys = TestCertificates.broker();
        keys.put("ssl.keystore.type", type);
        keys.put("ssl.truststore.type", type);
        keys.put(
                KEYSTORE,
                identity.writeKeyStore(dir.resolve("keys"), type, PASSWORD).toString());
        keys.put(
                "ssl.truststore.location",
                TestCertificates.authority()
                        .writeTrustStore(dir.resolve("trust"), type, PASSWORD)
                        .toString());
    }

    private void usePemFiles(String keyStore) throws IOException {
        keys = new HashMap<>(Map.of("ssl.keystore.type", "PEM", "ssl.truststore.type", "PEM"));
        keys.put(KEYSTORE, Files.writeString(dir.resolve("keys.pem"), keyStore).toString());
        keys.put(
                "ssl.truststore.location",
                Files.writeString(
                                dir.resolve("trust.pem"),
                                TestCertificates.authority().certificatePem())
                        .toString());
    }

    private String keyStore() {
        return KEYSTORE + "=" + keys.get(KEYSTORE);
    }

    private void assertFinding(boolean fatal, String... parts) {
        assertThat(findings()).singleElement().satisfies(finding -> {
            assertThat(finding.message())
                    .startsWith("Listener SSL: ")
                    .contains(parts)
                    .doesNotContain(WRONG, PASSWORD);
            assertThat(finding.fatal()).isEqualTo(fatal);
        });
    }

    private List<Finding> findings() {
        Map<String, String> all = new HashMap<>(keys);
        all.put("zookeeper.connect", "127.0.0.1:2181");
        all.put("listeners", "PLAINTEXT://127.0.0.1:9092,SSL://127.0.0.1:9093");
        all.put("inter.broker.listener.name", interBroker);
        return CertificateChecks.of(BrokerConfig.fromMap(all), now);
    }
}
