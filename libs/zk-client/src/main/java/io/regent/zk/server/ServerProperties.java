package io.regent.zk.server;

import com.google.common.base.Strings;
import io.regent.zk.client.JaasSections;
import io.regent.zk.client.ZkStoreFile;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/**
 * Checks and completes the security keys of a ZooKeeper server. ZooKeeper itself starts in spite of most faults in
 * them, and then refuses each client. A key that is not set is taken from its system property, as ZooKeeper does. Used
 * once, by one thread.
 */
final class ServerProperties {

    static final String PREFIX = "zookeeper.";
    static final String LOGIN_SECTION = "sasl.serverconfig";

    private static final String FACTORY = "serverCnxnFactory";
    private static final String NETTY_FACTORY = "org.apache.zookeeper.server.NettyServerCnxnFactory";
    private static final String PROVIDER = "authProvider.";
    private static final String PROVIDERS = "org.apache.zookeeper.server.auth.";
    private static final String REQUIRE_LOGIN = "sessionRequireClientSASLAuth";
    private static final String PORT_UNIFICATION = "client.portUnification";

    /** The prefixes of the keys that ZooKeeper reads from system properties. */
    private static final List<String> SECURITY_KEYS = List.of(
            "ssl.",
            "sasl.",
            "kerberos.",
            "enforce.auth.",
            "fips-mode",
            PROVIDER,
            FACTORY,
            REQUIRE_LOGIN,
            PORT_UNIFICATION);

    private final Map<String, String> keys;
    private final UnaryOperator<String> system;
    private final Map<String, String> result = new HashMap<>();

    private ServerProperties(Map<String, String> keys, UnaryOperator<String> system) {
        this.system = system;
        this.keys = keys;
    }

    /**
     * The values that the server needs as system properties, by their keys without {@link #PREFIX}.
     *
     * @param system the system property for a key, or null
     * @throws ConfigException naming the key, the file and the fault
     */
    static Map<String, String> of(Map<String, String> keys, UnaryOperator<String> system) {
        ServerProperties properties = new ServerProperties(keys, system);
        keys.forEach((key, value) -> {
            if (SECURITY_KEYS.stream().anyMatch(key::startsWith)) {
                properties.result.put(key, value.trim());
            }
        });
        properties.checkProviders();
        properties.addLogin();
        if (keys.containsKey(ZkServerSecurity.SECURE_PORT) || properties.isTrue(PORT_UNIFICATION)) {
            properties.addClientTls();
        }
        if (properties.isTrue("sslQuorum") || properties.isTrue("portUnification")) {
            properties.checkStores("ssl.quorum.", "TLS between the servers");
            // A server knows only the address of a peer that connects, and many certificates list only host names.
            properties.setUnlessGiven("ssl.quorum.allowReverseDnsLookup", "true");
        }
        return properties.result;
    }

    private String value(String key) {
        return keys.getOrDefault(key, Strings.nullToEmpty(system.apply(key))).trim();
    }

    private boolean isTrue(String key) {
        return Boolean.parseBoolean(value(key));
    }

    private void setUnlessGiven(String key, String value) {
        result.put(key, value(key).isEmpty() ? value : value(key));
    }

    private void checkProviders() {
        result.forEach((key, name) -> {
            if (key.startsWith(PROVIDER)) {
                try {
                    Class.forName(name, false, getClass().getClassLoader());
                } catch (ClassNotFoundException e) {
                    throw new ConfigException(key + "=" + name + ": there is no such class");
                }
            }
        });
    }

    private void addLogin() {
        String entry = keys.getOrDefault(ZkServerSecurity.JAAS_CONFIG, "").trim();
        if (!entry.isEmpty()) {
            result.put(LOGIN_SECTION, JaasSections.add(ZkServerSecurity.JAAS_CONFIG, new Password(entry)));
        }
        String section = value(LOGIN_SECTION).isEmpty() ? "Server" : value(LOGIN_SECTION);
        boolean hasLogin = !entry.isEmpty() || JaasSections.exists(section);
        if (hasLogin) {
            setUnlessGiven(PROVIDER + "sasl", PROVIDERS + "SASLAuthenticationProvider");
        } else if (isTrue(REQUIRE_LOGIN)) {
            throw new ConfigException(REQUIRE_LOGIN + "=true: the server knows no logins. Set "
                    + ZkServerSecurity.JAAS_CONFIG + ", or add a section " + section + " to the JAAS file ("
                    + ZkServerSecurity.JAAS_FILE + ")");
        }
        if (hasLogin || isTrue("quorum.auth.enableSasl")) {
            // ZooKeeper 3.9 refuses DIGEST-MD5 in FIPS mode, which is its default. Kafka's server, ZooKeeper 3.8, does
            // not.
            setUnlessGiven("fips-mode", "false");
        }
    }

    private void addClientTls() {
        setUnlessGiven(FACTORY, NETTY_FACTORY);
        if (!result.get(FACTORY).equals(NETTY_FACTORY)) {
            throw new ConfigException(FACTORY + "=" + value(FACTORY) + ": TLS needs " + NETTY_FACTORY);
        }
        if (value("ssl.authProvider").isEmpty()) {
            setUnlessGiven(PROVIDER + "x509", PROVIDERS + "X509AuthenticationProvider");
            checkStores("ssl.", "TLS for clients");
        }
    }

    private void checkStores(String prefix, String purpose) {
        String clientAuth = value(prefix + "clientAuth");
        if (!Set.of("", "none", "want", "need").contains(clientAuth.toLowerCase(Locale.ROOT))) {
            throw new ConfigException(prefix + "clientAuth=" + clientAuth + ": it must be none, want or need");
        }
        if (!value(prefix + "context.supplier.class").isEmpty()) {
            return;
        }
        ZkStoreFile keyStore = new ZkStoreFile(prefix + "keyStore", this::value);
        if (!keyStore.isSet()) {
            throw new ConfigException(prefix + "keyStore.location is not set, but " + purpose + " needs a key");
        }
        keyStore.checkKeys(Instant.now());
        new ZkStoreFile(prefix + "trustStore", this::value).checkCertificates();
    }
}
