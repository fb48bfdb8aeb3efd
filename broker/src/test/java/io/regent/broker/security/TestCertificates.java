package io.regent.broker.security;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Identity;
import io.regent.local.LocalAuthority.Validity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.SslConfigs;

/**
 * Certificates for tests, made once in a JVM, and the {@code ssl.*} keys that use them. Every map is new and mutable.
 */
public final class TestCertificates {
    public static final String PASSWORD = "store-password";
    public static final String BROKER = "CN=broker";
    public static final String CLIENT = "CN=client";

    private record Order(String authority, String subject, String names, Validity validity) {}

    private interface Io<T> {
        T get() throws IOException;
    }

    private static final String TRUSTED = "trusted";
    private static final Path DIRECTORY = io(() -> Files.createTempDirectory("certificates"));
    private static final Map<Order, Identity> ISSUED = new HashMap<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(TestCertificates::deleteAll));
    }

    private TestCertificates() {}

    /** The key store of {@link #BROKER}, valid for the loopback names, and the trust store. */
    public static Map<String, String> broker() {
        return stores(identity(BROKER));
    }

    /** The key store of {@link #CLIENT} and the trust store. */
    public static Map<String, String> client() {
        return stores(identity(CLIENT));
    }

    /** A new PKCS12 key store with this identity, and the trust store. */
    public static Map<String, String> stores(Identity identity) {
        Map<String, String> keys = trust();
        Path file = io(() -> identity.writeKeyStore(newFile(), "PKCS12", PASSWORD));
        keys.put(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, file.toString());
        keys.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, "PKCS12");
        keys.put(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG, PASSWORD);
        return keys;
    }

    /** Only a new PKCS12 trust store, for a client without a certificate. */
    public static Map<String, String> trust() {
        Path file = io(() -> authority().writeTrustStore(newFile(), "PKCS12", PASSWORD));
        return new HashMap<>(Map.of(
                SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
                file.toString(),
                SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG,
                "PKCS12",
                SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG,
                PASSWORD));
    }

    /** The same values under keys with a prefix, such as {@code listener.name.external.}. */
    public static Map<String, String> prefixed(String prefix, Map<String, String> values) {
        Map<String, String> keys = new HashMap<>();
        values.forEach((key, value) -> keys.put(prefix + key, value));
        return keys;
    }

    /** The authority that the trust stores trust. */
    public static LocalAuthority authority() {
        return authority(TRUSTED);
    }

    public static Identity identity(String subject) {
        return identity(subject, LocalAuthority.LOOPBACK_NAMES, Validity.TEN_YEARS);
    }

    public static Identity identity(String subject, String names, Validity validity) {
        return issue(new Order(TRUSTED, subject, names, validity));
    }

    /** An identity from an authority that the trust stores do not trust. */
    public static Identity untrusted(String subject) {
        return issue(new Order("untrusted", subject, LocalAuthority.LOOPBACK_NAMES, Validity.TEN_YEARS));
    }

    private static synchronized Identity issue(Order order) {
        return ISSUED.computeIfAbsent(
                order,
                _ -> io(() -> authority(order.authority()).issue(order.subject(), order.names(), order.validity())));
    }

    private static synchronized LocalAuthority authority(String name) {
        return io(() -> LocalAuthority.in(DIRECTORY.resolve(name), PASSWORD));
    }

    private static Path newFile() throws IOException {
        return Files.createTempFile(DIRECTORY, "store", ".p12");
    }

    private static void deleteAll() {
        try {
            MoreFiles.deleteRecursively(DIRECTORY, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> T io(Io<T> action) {
        try {
            return action.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
