package io.regent.broker.security.tls;

import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;

/** The two stores of a listener, and their configuration keys. */
enum Store {
    KEYSTORE(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG),
    TRUSTSTORE(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG);

    /** The key that holds the certificates in PEM, in place of a file. */
    final String inlineKey;

    Store(String inlineKey) {
        this.inlineKey = inlineKey;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @param ending {@code location}, {@code type} or {@code password} */
    String key(String ending) {
        return "ssl." + label() + "." + ending;
    }

    boolean has(String key) {
        return key.startsWith(key("")) || (this == KEYSTORE && key.equals(SslConfigs.SSL_KEY_PASSWORD_CONFIG));
    }

    /** Null if none is configured. */
    KeyStore in(SslEngineFactory engines) {
        return this == KEYSTORE ? engines.keystore() : engines.truststore();
    }

    /** For the key store, the chain of each private key; for the trust store, each certificate alone. */
    List<List<X509Certificate>> chains(SslEngineFactory engines) {
        KeyStore store = in(engines);
        List<List<X509Certificate>> chains = new ArrayList<>();
        try {
            for (String alias : store == null ? List.<String>of() : Collections.list(store.aliases())) {
                Certificate[] entry = this == KEYSTORE
                        ? store.getCertificateChain(alias)
                        : new Certificate[] {store.getCertificate(alias)};
                List<X509Certificate> chain = Stream.ofNullable(entry)
                        .flatMap(Stream::of)
                        .filter(X509Certificate.class::isInstance)
                        .map(X509Certificate.class::cast)
                        .toList();
                if (!chain.isEmpty()) {
                    chains.add(chain);
                }
            }
        } catch (KeyStoreException e) {
            throw new IllegalStateException("The " + label() + " is not loaded", e);
        }
        return chains;
    }
}
