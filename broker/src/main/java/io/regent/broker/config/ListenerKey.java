package io.regent.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.network.SocketServerConfigs;

/** A key for one listener: {@code listener.name.LISTENER.BASE}. */
public record ListenerKey(String listener, String base) {
    private static final Pattern FORM = Pattern.compile("listener\\.name\\.([^.]*)\\.(.*)");

    /** These have the name of a SASL mechanism before them. */
    private static final List<String> OF_A_MECHANISM = List.of(
            "sasl.jaas.config",
            "sasl.login.callback.handler.class",
            "sasl.login.class",
            "sasl.server.callback.handler.class",
            "connections.max.reauth.ms");

    /** Any SASL key may have the name of a mechanism before it. */
    private static final Pattern SECURITY = Pattern.compile(
            "ssl\\..*|([^.]*\\.)?sasl\\..*|connections\\.max\\.reauth\\.ms|principal\\.builder\\.class");

    /** Empty for a key of the whole broker. */
    public static Optional<ListenerKey> parse(String key) {
        Matcher matcher = FORM.matcher(key);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String rest = matcher.group(2);
        return Optional.of(new ListenerKey(
                matcher.group(1),
                OF_A_MECHANISM.stream().filter(rest::endsWith).findFirst().orElse(rest)));
    }

    /** The key without the prefix of a listener, if it has one. */
    public static String baseOf(String key) {
        return parse(key).map(ListenerKey::base).orElse(key);
    }

    /** Whether it is one of the limits that a listener can have for itself. */
    public boolean isLimit() {
        return base.equals(SocketServerConfigs.MAX_CONNECTIONS_CONFIG)
                || base.equals(SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG)
                || base.equals(SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG);
    }

    /** Whether it is a key of TLS, of SASL or of principals, which a listener reads when it is opened. */
    public boolean isSecurity() {
        return SECURITY.matcher(base).matches();
    }

    /** The key from which a listener gets a setting: its own if that is set, or else the broker's. */
    public static String inForce(AbstractConfig config, ListenerName listener, String base) {
        String own = listener.configPrefix() + base;
        return config.originals().containsKey(own) ? own : base;
    }

    /** The keys for one listener whose values do not fit their definitions, each with a message. */
    public static Map<String, String> invalidValues(
            Map<String, String> properties, Map<String, ConfigDef.ConfigKey> definitions) {
        Map<String, String> invalid = new TreeMap<>();
        properties.forEach((key, value) -> {
            try {
                parse(key)
                        .map(own -> definitions.get(own.base()))
                        .ifPresent(known -> DynamicKeys.checkValue(key, value, known));
            } catch (ConfigException e) {
                invalid.put(key, e.getMessage());
            }
        });
        return invalid;
    }
}
