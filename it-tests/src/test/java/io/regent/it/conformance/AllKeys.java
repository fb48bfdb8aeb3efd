package io.regent.it.conformance;

import com.google.common.collect.Maps;
import io.regent.broker.config.DynamicKeys;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Fills every key of Kafka's definitions into a script, as alternatives. */
final class AllKeys {
    /**
     * They differ from Kafka's, and have a case of their own, so that their row in the table of differences hides no
     * other.
     */
    private static final Set<String> DIFFERENT = Set.of("listeners", "sasl.jaas.config");

    private AllKeys() {}

    static String fillIn(String script) {
        Map<String, ConfigKey> ofBroker = AbstractKafkaConfig.CONFIG_DEF.configKeys();
        return script.replace("$brokerKeys", alternatives(ofBroker))
                .replace("$dynamicKeys", alternatives(Maps.filterKeys(ofBroker, new DynamicKeys(ofBroker)::isDynamic)))
                .replace("$topicKeys", alternatives(LogConfig.configKeys()));
    }

    private static String alternatives(Map<String, ConfigKey> keys) {
        return keys.values().stream()
                .filter(key -> !DIFFERENT.contains(key.name))
                .map(key -> "name:'%s', value:'%s'"
                        .formatted(
                                key.name, Objects.toString(ConfigDef.convertToString(key.defaultValue, key.type), "1")))
                .collect(Collectors.joining("|"));
    }
}
