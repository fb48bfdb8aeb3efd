package io.regent.zk.client;

import com.google.common.base.Splitter;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.apache.kafka.common.config.ConfigException;
import org.apache.zookeeper.client.ZKClientConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates Kafka's {@code zookeeper.ssl.*} keys into the properties of ZooKeeper's client. Any thread. */
final class ZkTls {

    static final String ENABLE = "zookeeper.ssl.client.enable";
    static final String KEY_STORE = "zookeeper.ssl.keystore";
    static final String IDENTIFICATION = "zookeeper.ssl.endpoint.identification.algorithm";

    static final String KEY_STORE_PROPERTY = "zookeeper.ssl.keyStore.location";
    static final String VERIFY_HOST_PROPERTY = "zookeeper.ssl.hostnameVerification";
    static final String PROTOCOL_PROPERTY = "zookeeper.ssl.protocol";
    static final String PROTOCOLS_PROPERTY = "zookeeper.ssl.enabledProtocols";
    static final String CIPHERS_PROPERTY = "zookeeper.ssl.ciphersuites";

    private static final Logger LOG = LoggerFactory.getLogger(ZkTls.class);

    private static final String TRUST_STORE = "zookeeper.ssl.truststore";
    private static final String PROTOCOLS = "zookeeper.ssl.enabled.protocols";
    private static final String CIPHERS = "zookeeper.ssl.cipher.suites";
    private static final String NETTY_SOCKET = "org.apache.zookeeper.ClientCnxnSocketNetty";

    /** Kafka's keys, each with the property of ZooKeeper that takes the same values. */
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry(KEY_STORE + ".location", KEY_STORE_PROPERTY),
            Map.entry(KEY_STORE + ".password", "zookeeper.ssl.keyStore.password"),
            Map.entry(KEY_STORE + ".type", "zookeeper.ssl.keyStore.type"),
            Map.entry(TRUST_STORE + ".location", "zookeeper.ssl.trustStore.location"),
            Map.entry(TRUST_STORE + ".password", "zookeeper.ssl.trustStore.password"),
            Map.entry(TRUST_STORE + ".type", "zookeeper.ssl.trustStore.type"),
            Map.entry("zookeeper.ssl.protocol", PROTOCOL_PROPERTY),
            Map.entry(PROTOCOLS, PROTOCOLS_PROPERTY),
            Map.entry(CIPHERS, CIPHERS_PROPERTY),
            Map.entry("zookeeper.ssl.crl.enable", "zookeeper.ssl.crl"),
            Map.entry("zookeeper.ssl.ocsp.enable", "zookeeper.ssl.ocsp"),
            Map.entry(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET));

    private ZkTls() {}

    /**
     * Returns the client's TLS properties, or an empty map if TLS is off. A key that is not set is taken from
     * ZooKeeper's system property, as in Kafka.
     *
     * @throws ConfigException if a value or a store cannot be used
     */
    static Map<String, String> properties(Map<String, String> keys) {
        if (!ZkSecurity.isTrue(keys, ENABLE, Boolean.getBoolean(ZKClientConfig.SECURE_CLIENT))) {
            return Map.of();
        }
        Map<String, String> properties = new HashMap<>();
        PROPERTIES.forEach((key, property) -> {
            String value = keys.getOrDefault(key, System.getProperty(property, ""));
            if (!value.isEmpty()) {
                properties.put(property, value);
            }
        });
        properties.computeIfPresent(
                PROTOCOLS_PROPERTY, (same, list) -> supported(PROTOCOLS, list, SSLParameters::getProtocols));
        properties.computeIfPresent(
                CIPHERS_PROPERTY, (same, list) -> supported(CIPHERS, list, SSLParameters::getCipherSuites));
        properties.put(ZKClientConfig.SECURE_CLIENT, "true");
        properties.put(VERIFY_HOST_PROPERTY, Boolean.toString(verifiesHost(keys)));
        String socket = properties.putIfAbsent(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, NETTY_SOCKET);
        if (socket != null && !NETTY_SOCKET.endsWith(socket)) {
            throw new ConfigException(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET + "=" + socket + ": TLS needs " + NETTY_SOCKET);
        }
        // Check only that the key store can be loaded. Its key matters only if a server asks for a certificate.
        var _ = store(KEY_STORE, properties).keyFault(Instant.now());
        store(TRUST_STORE, properties).checkCertificates();
        return Collections.unmodifiableMap(properties);
    }

    static ZkStoreFile store(String prefix, Map<String, String> properties) {
        return new ZkStoreFile(prefix, key -> properties.get(PROPERTIES.getOrDefault(key, key)));
    }

    /**
     * Checks that this JVM supports each name in the list, and returns the list without white space, as ZooKeeper needs
     * it.
     */
    private static String supported(String key, String list, Function<SSLParameters, String[]> known) {
        List<String> names = Splitter.on(',').trimResults().omitEmptyStrings().splitToList(list);
        List<String> unknown = new ArrayList<>(names);
        try {
            unknown.removeAll(List.of(known.apply(SSLContext.getDefault().getSupportedSSLParameters())));
        } catch (NoSuchAlgorithmException e) {
            throw new ConfigException(key + "=" + list + ": this JVM has no TLS: " + e.getMessage());
        }
        if (!unknown.isEmpty()) {
            throw new ConfigException(key + "=" + list + ": this JVM does not support " + String.join(", ", unknown));
        }
        return String.join(",", names);
    }

    private static boolean verifiesHost(Map<String, String> keys) {
        String algorithm = keys.get(IDENTIFICATION);
        if (algorithm == null) {
            return Boolean.parseBoolean(System.getProperty(VERIFY_HOST_PROPERTY, "true"));
        }
        if (!algorithm.isEmpty() && !algorithm.equalsIgnoreCase("HTTPS")) {
            LOG.warn(
                    "{}={} is not HTTPS, so the host names of ZooKeeper's servers are not verified",
                    IDENTIFICATION,
                    algorithm);
        }
        return algorithm.equalsIgnoreCase("HTTPS");
    }
}
