package io.regent.it;

import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A certificate authority in a test's directory, with the stores of its brokers and clients.
 *
 * <p>One thread. Each certificate takes a second to make.
 */
final class Certificates {
    static final String PASSWORD = "secret-of-the-stores";

    /** The rule that makes {@code CN=alice} the user {@code alice}. */
    static final String USER_IS_COMMON_NAME = "RULE:^CN=([^,]*)$/$1/";

    private final Path directory;
    private final LocalAuthority authority;
    private final Path trustStore;
    private final Map<String, Identity> identities = new HashMap<>();

    Certificates(Path directory) throws IOException {
        this.directory = directory;
        this.authority = LocalAuthority.in(directory, PASSWORD);
        this.trustStore = authority.writeTrustStore(directory.resolve("trusted.jks"), "JKS", PASSWORD);
    }

    LocalAuthority authority() {
        return authority;
    }

    /** Kafka's keys for trusting the authority. */
    Map<String, String> trust() {
        return Map.of("ssl.truststore.location", trustStore.toString(), "ssl.truststore.password", PASSWORD);
    }

    /** Kafka's keys for trusting the authority, and for the certificate of this common name. */
    Map<String, String> identity(String name) throws IOException {
        Path store = directory.resolve(name + ".jks");
        if (Files.notExists(store)) {
            issued(name).writeKeyStore(store, "JKS", PASSWORD);
        }
        return Settings.merged(
                trust(), Map.of("ssl.keystore.location", store.toString(), "ssl.keystore.password", PASSWORD));
    }

    Path authorityPem() throws IOException {
        return Files.writeString(directory.resolve("authority.pem"), authority.certificatePem());
    }

    /** A file with both the key and the certificate chain of this common name. */
    Path identityPem(String name) throws IOException {
        Identity identity = issued(name);
        return Files.writeString(directory.resolve(name + ".pem"), identity.keyPem() + identity.chainPem());
    }

    private Identity issued(String name) throws IOException {
        if (!identities.containsKey(name)) {
            identities.put(name, authority.issue("CN=" + name));
        }
        return identities.get(name);
    }
}
