package io.regent.zk.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.JaasUtils;

/**
 * The TLS and SASL settings of a ZooKeeper server, in force in this JVM from {@link #install} until {@link #close}.
 *
 * <p>ZooKeeper reads them from system properties, some for each connection. So they apply to all servers in the JVM,
 * and servers that run at the same time can differ only in their logins. Thread-safe.
 */
public final class ZkServerSecurity implements AutoCloseable {

    /** The key that holds the server's JAAS entry. It replaces the section {@code Server} of the JAAS file. */
    public static final String JAAS_CONFIG = "regent.sasl.jaas.config";

    /** The system property that names the JAAS file; also a key in the file of {@code regent zookeeper}. */
    public static final String JAAS_FILE = JaasUtils.JAVA_LOGIN_CONFIG_PARAM;

    public static final String SECURE_PORT = "secureClientPort";

    /** The settings that are currently installed, oldest first. */
    private static final List<ZkServerSecurity> INSTALLED = new ArrayList<>();

    /** The system properties as they were before any installation; null for one that was not set. */
    private static final Map<String, String> ORIGINAL = new HashMap<>();

    private final Map<String, String> properties;

    private ZkServerSecurity(Map<String, String> properties) {
        this.properties = Map.copyOf(properties);
    }

    /**
     * Checks the keys and puts them into force. To be called before the server starts. Reads the stores.
     *
     * @param keys the entries of a ZooKeeper server's configuration file; entries that do not concern security are
     *     ignored
     * @throws ConfigException naming the key, the file and the fault
     */
    public static ZkServerSecurity install(Map<String, String> keys) {
        synchronized (INSTALLED) {
            ZkServerSecurity security = new ZkServerSecurity(ServerProperties.of(keys, ZkServerSecurity::original));
            INSTALLED.forEach(security::requireCompatible);
            INSTALLED.add(security);
            apply();
            return security;
        }
    }

    /** Returns the system property as the user has set it, ignoring any value that another server has installed. */
    private static String original(String key) {
        return ORIGINAL.containsKey(key) ? ORIGINAL.get(key) : System.getProperty(ServerProperties.PREFIX + key);
    }

    private void requireCompatible(ZkServerSecurity other) {
        properties.forEach((key, value) -> {
            if (!key.equals(ServerProperties.LOGIN_SECTION)
                    && !value.equals(other.properties.getOrDefault(key, value))) {
                throw new ConfigException(key + ": another ZooKeeper server in this JVM has a different value");
            }
        });
    }

    private static void apply() {
        Map<String, String> wanted = new HashMap<>(ORIGINAL);
        INSTALLED.forEach(security -> wanted.putAll(security.properties));
        wanted.forEach((key, value) -> {
            ORIGINAL.put(key, original(key));
            set(key, value);
        });
        if (INSTALLED.isEmpty()) {
            ORIGINAL.clear();
        }
    }

    private static void set(String key, String value) {
        if (value == null) {
            System.clearProperty(ServerProperties.PREFIX + key);
        } else {
            System.setProperty(ServerProperties.PREFIX + key, value);
        }
    }

    /** Restores the system properties. To be called after the server has stopped. */
    @Override
    public void close() {
        synchronized (INSTALLED) {
            INSTALLED.remove(this);
            apply();
        }
    }
}
