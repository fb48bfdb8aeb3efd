package io.regent.broker.security.sasl;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.ListenerName;

/** The configuration as Kafka's security classes and plug-ins expect it for one listener. */
public final class ListenerValues {
    private ListenerValues() {}

    /**
     * The parsed values, where those with the listener's prefix replace the general ones, and as text the keys that
     * Kafka does not define.
     */
    public static Map<String, Object> of(AbstractConfig config, ListenerName listener) {
        String prefix = listener.configPrefix();
        Map<String, Object> parsed = config.valuesWithPrefixOverride(prefix);
        Map<String, Object> values = new HashMap<>(parsed);
        config.originals().forEach((key, text) -> {
            // Such as plain.connections.max.reauth.ms without a listener's prefix, which Kafka ignores.
            boolean ofMechanism = parsed.containsKey(key.substring(key.indexOf('.') + 1));
            boolean ofListener = key.startsWith(prefix) && parsed.containsKey(key.substring(prefix.length()));
            if (!parsed.containsKey(key) && !ofMechanism && !ofListener) {
                values.put(key, text);
            }
        });
        return values;
    }
}
