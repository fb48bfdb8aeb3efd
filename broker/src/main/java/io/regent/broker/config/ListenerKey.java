package io.regent.broker.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
}
