package io.regent.broker.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ZkConfigs;

/** The keys of the authorizer, most of which Kafka reads without defining them. Pure functions. */
public final class AuthorizerKeys {
    /** The class of Apache Kafka whose behaviour is built in. */
    public static final String BUILT_IN = "kafka.security.authorizer.AclAuthorizer";

    /** The class that older brokers use for the same ACLs. */
    public static final String REMOVED = "kafka.security.auth.SimpleAclAuthorizer";

    private static final String CLASS_NAME = ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG;
    private static final String ZOOKEEPER_PREFIX = "authorizer.";

    /** The keys of the cluster's ZooKeeper by the keys that override them for the ACLs. */
    private static final Map<String, String> OVERRIDES = overrides();

    private AuthorizerKeys() {}

    private static Map<String, String> overrides() {
        Map<String, String> overrides = new HashMap<>();
        overrides.put(ZOOKEEPER_PREFIX + "zookeeper.url", ZkConfigs.ZK_CONNECT_CONFIG);
        Stream.concat(
                        Stream.of(
                                ZkConfigs.ZK_CONNECTION_TIMEOUT_MS_CONFIG,
                                ZkConfigs.ZK_SESSION_TIMEOUT_MS_CONFIG,
                                ZkConfigs.ZK_MAX_IN_FLIGHT_REQUESTS_CONFIG),
                        ZkConfigs.ZK_SSL_CONFIG_TO_SYSTEM_PROPERTY_MAP.keySet().stream())
                .forEach(key -> overrides.put(ZOOKEEPER_PREFIX + key, key));
        return Map.copyOf(overrides);
    }

    /** The broker's keys, with those of ZooKeeper replaced by their {@code authorizer.zookeeper.*}. */
    public static Map<String, String> withOwnZooKeeper(Map<String, String> given) {
        Map<String, String> own = new HashMap<>(given);
        OVERRIDES.forEach((key, overridden) -> {
            if (own.containsKey(key)) {
                own.put(overridden, own.get(key));
            }
        });
        return own;
    }

    /** Whether the authorizer is a class of others, which may read any key. */
    public static boolean isPlugin(AbstractConfig config) {
        return !name(config).isEmpty() && !name(config).equals(BUILT_IN);
    }

    /** Why the configured authorizer cannot be used; empty if it can. */
    public static Optional<String> problem(AbstractConfig config) {
        String name = name(config);
        if (!isPlugin(config)) {
            return Optional.empty();
        }
        if (name.equals(REMOVED)) {
            return Optional.of(
                    CLASS_NAME + "=" + name + ": Kafka 3.0 removed it; " + BUILT_IN + " reads the same ACLs");
        }
        // Other implementations of ClusterMetadataAuthorizer may serve both modes, as Strimzi's does.
        if (PluginClasses.problem(CLASS_NAME, name, StandardAuthorizer.class).isEmpty()) {
            return Optional.of(
                    CLASS_NAME + "=" + name + ": it gets its ACLs from KRaft; with ZooKeeper use " + BUILT_IN);
        }
        return PluginClasses.problem(CLASS_NAME, name, Authorizer.class);
    }

    private static String name(AbstractConfig config) {
        return Objects.requireNonNullElse(config.getString(CLASS_NAME), "");
    }
}
