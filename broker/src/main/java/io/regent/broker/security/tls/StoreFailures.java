package io.regent.broker.security.tls;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Finds out why a store cannot be loaded, by letting Kafka's classes load it alone. Reads files; any thread. */
record StoreFailures(ListenerStores listener, Store store) {

    /** Kafka's reader of PEM knows only three algorithms. */
    private static final String OTHER_KEYS = "; an Ed25519 or Ed448 key needs a PKCS12 store";
    /** The key, the file and what is wrong; empty if the store loads. */
    Optional<String> find() {
        return listener.file(store)
                .flatMap(StoreFailures::ofFile)
                .or(this::ofContent)
                .map(why -> listener.describe(store) + ": " + why);
    }

    private static Optional<String> ofFile(String name) {
        try {
            Path file = Path.of(name);
            if (Files.notExists(file)) {
                return Optional.of("the file does not exist");
            }
            if (Files.isDirectory(file)) {
                return Optional.of("it is a directory");
            }
            return Files.isReadable(file)
                    ? Optional.empty()
                    : Optional.of("the user " + System.getProperty("user.name") + " may not read the file");
        } catch (InvalidPathException e) {
            return Optional.of("it is not a valid path");
        }
    }

    private Optional<String> ofContent() {
        Map<String, Object> values = listener.values();
        Store other = store == Store.KEYSTORE ? Store.TRUSTSTORE : Store.KEYSTORE;
        values.keySet().removeIf(other::has);
        // An error in these is not the store's.
        values.keySet()
                .removeAll(List.of(
                        SslConfigs.SSL_PROVIDER_CONFIG,
                        SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG,
                        SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG,
                        SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG));
        values.put(SslConfigs.SSL_PROTOCOL_CONFIG, SslConfigs.DEFAULT_SSL_PROTOCOL);
        try (DefaultSslEngineFactory engines = new DefaultSslEngineFactory()) {
            engines.configure(values);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(explain(e, values));
        }
    }

    private String explain(RuntimeException failure, Map<String, Object> values) {
        Object type = values.get(store.key("type"));
        String typeKey = listener.inForce(store.key("type")) + "=" + type;
        String password = listener.inForce(store.key("password"));
        String keyPassword = listener.inForce(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
        boolean hasKeyPassword = values.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG) != null;
        Throwable cause = failure.getCause();
        Throwable root = Throwables.getRootCause(failure);
        if (cause == null) {
            // Kafka refuses this combination of keys.
            return failure.getMessage() + " (" + typeKey + ", " + password
                    + (values.get(store.key("password")) == null ? " is not set)" : " is set)");
        }
        if (DefaultSslEngineFactory.PEM_TYPE.equals(type)) {
            boolean ofKey = Throwables.getCausalChain(failure).stream()
                    .anyMatch(each -> String.valueOf(each.getMessage()).contains("Private key could not be loaded"));
            if (root instanceof InvalidConfigurationException) {
                return root.getMessage() + " (" + typeKey + ")";
            }
            if (store == Store.KEYSTORE && (hasKeyPassword || ofKey) && !isOfCertificate(failure)) {
                return hasKeyPassword
                        ? "the private key cannot be decrypted: " + keyPassword
                                + " is wrong, or the key is not encrypted PKCS #8 (" + root + ")" + OTHER_KEYS
                        : "the private key is not an RSA, EC or DSA key in PKCS #8, or it is encrypted and "
                                + keyPassword + " is not set" + OTHER_KEYS;
            }
            return "it is not valid PEM: " + root;
        }
        if (cause instanceof UnrecoverableKeyException) {
            return "the private key cannot be decrypted: " + keyPassword
                    + (hasKeyPassword ? " is wrong" : " is not set, and the key's password is not the store's");
        }
        if (cause instanceof IOException && cause.getCause() instanceof UnrecoverableKeyException) {
            return password + " is wrong, or the file is damaged";
        }
        return cause instanceof KeyStoreException
                ? typeKey + " is not a known type; the usual ones are JKS, PKCS12 and PEM"
                : "the file is not of the type that " + typeKey + " names, or it is damaged";
    }

    private static boolean isOfCertificate(Throwable failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(CertificateException.class::isInstance);
    }
}
