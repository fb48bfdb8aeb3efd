package io.regent.zk.client;

import com.google.common.base.Strings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.zookeeper.common.KeyStoreFileType;
import org.apache.zookeeper.common.SecretUtils;
import org.apache.zookeeper.common.X509Util;

/**
 * Checks a key store or trust store with ZooKeeper's own loaders. ZooKeeper itself loads a store only when a connection
 * is made, and then merely logs any fault. Reads files; any thread.
 */
public final class ZkStoreFile {

    private final String prefix;
    private final String location;
    private final String password;
    private final String type;

    /**
     * @param prefix what precedes {@code .location}, {@code .password} and {@code .type} in the store's keys
     * @param values the value of a key, or null
     */
    public ZkStoreFile(String prefix, UnaryOperator<String> values) {
        this.prefix = prefix;
        this.location = Strings.nullToEmpty(values.apply(prefix + ".location"));
        String passwordFile = Strings.nullToEmpty(values.apply(prefix + ".passwordPath"));
        this.password = passwordFile.isEmpty()
                ? Strings.nullToEmpty(values.apply(prefix + ".password"))
                : passwordIn(passwordFile);
        this.type = Strings.nullToEmpty(values.apply(prefix + ".type"));
    }

    private String passwordIn(String file) {
        try {
            return String.valueOf(SecretUtils.readSecret(file));
        } catch (IllegalStateException e) {
            throw new ConfigException(prefix + ".passwordPath=" + file + ": the file cannot be read");
        }
    }

    public boolean isSet() {
        return !location.isEmpty();
    }

    /** @throws ConfigException if the store is set, and has no usable key with a certificate that is valid now */
    public void checkKeys(Instant now) {
        keyFault(now).ifPresent(fault -> {
            throw fault;
        });
    }

    /**
     * Describes why the store has no key with a currently valid certificate; empty if it has such a key, or if no store
     * is configured.
     *
     * @throws ConfigException if the store cannot be loaded
     */
    Optional<ConfigException> keyFault(Instant now) {
        if (!isSet()) {
            return Optional.empty();
        }
        try {
            requireFile();
            KeyStore store = X509Util.loadKeyStore(location, password, type);
            ConfigException fault = fault("the file holds no private key");
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                    var _ = store.getKey(alias, password.toCharArray());
                    Instant from = certificate.getNotBefore().toInstant();
                    Instant until = certificate.getNotAfter().toInstant();
                    if (!now.isBefore(from) && !now.isAfter(until)) {
                        return Optional.empty();
                    }
                    fault = fault("the certificate of " + certificate.getSubjectX500Principal()
                            + (now.isAfter(until) ? " expired at " + until : " is not valid before " + from));
                }
            }
            return Optional.of(fault);
        } catch (IOException | GeneralSecurityException e) {
            throw unreadable(e);
        }
    }

    /** @throws ConfigException if the store is set, and yields no certificate */
    public void checkCertificates() {
        if (!isSet()) {
            return;
        }
        try {
            requireFile();
            if (X509Util.loadTrustStore(location, password, type).size() == 0) {
                throw fault("the file holds no certificate, or none that can be read without " + prefix + ".password");
            }
        } catch (IOException | GeneralSecurityException e) {
            throw unreadable(e);
        }
    }

    /** The certificates of a key store's keys, with their chains; none if the store cannot be loaded now. */
    List<X509Certificate> keyCertificates() {
        List<X509Certificate> found = new ArrayList<>();
        try {
            KeyStore store = X509Util.loadKeyStore(location, password, type);
            for (String alias : Collections.list(store.aliases())) {
                Stream.ofNullable(store.getCertificateChain(alias))
                        .flatMap(Stream::of)
                        .forEach(each -> found.add((X509Certificate) each));
            }
            return List.copyOf(found);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            // The next connection fails for the same reason, and reports it.
            return List.of();
        }
    }

    private void requireFile() {
        Path file = Path.of(location);
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw fault(Files.exists(file) ? "the file cannot be read" : "the file does not exist");
        }
        try {
            var _ = KeyStoreFileType.fromPropertyValueOrFileName(type, location);
        } catch (IllegalArgumentException e) {
            throw fault("the file's type is unknown; set " + prefix + ".type to one of "
                    + List.of(KeyStoreFileType.values()));
        }
    }

    private ConfigException unreadable(Exception e) {
        if (e instanceof UnrecoverableKeyException || e.getCause() instanceof UnrecoverableKeyException) {
            return fault(prefix + ".password is wrong for the file or for its key");
        }
        return fault("the file cannot be loaded as " + KeyStoreFileType.fromPropertyValueOrFileName(type, location)
                + " (" + e.getMessage() + "); check " + prefix + ".type and " + prefix + ".password");
    }

    private ConfigException fault(String what) {
        return new ConfigException(prefix + ".location=" + location + ": " + what);
    }
}
