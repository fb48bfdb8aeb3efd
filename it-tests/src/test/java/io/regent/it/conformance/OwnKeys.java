package io.regent.it.conformance;

import io.regent.broker.BrokerConfig;
import io.regent.broker.config.DynamicKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/** Derives from the product's definitions what DescribeConfigs must respond for Regent's own keys. Pure. */
final class OwnKeys {
    /** The cases that describe all keys of broker 2. */
    static final String CASES = "DescribeConfigs: all keys*";

    /**
     * A value that a field of the response may have.
     *
     * @param field its path, in which {@code *} stands for any text
     * @param isRequired whether a run must show this value
     */
    record Expected(String field, String value, boolean isRequired) {}

    private OwnKeys() {}

    /** Returns the values for a broker with these settings, which has the defaults of all other keys. */
    static List<Expected> expectedWith(Map<String, String> settings) {
        DynamicKeys dynamic = new DynamicKeys(BrokerConfig.definitions());
        List<Expected> all = new ArrayList<>();
        for (ConfigKey key : BrokerConfig.definitions().values()) {
            if (key.name.startsWith("regent.")) {
                String entry = "results[4 2].configs[" + key.name + "].";
                String byDefault = String.valueOf(ConfigDef.convertToString(key.defaultValue, key.type));
                String value = settings.getOrDefault(key.name, byDefault);
                byte type = ConfigType.valueOf(key.type.name()).id();
                all.add(new Expected(entry + "value", value, true));
                all.add(new Expected(entry + "configType", String.valueOf(type), true));
                // A password has no synonyms, and Kafka too reports a key in its settings as read-only.
                all.add(new Expected(entry + "synonyms[*].value", value, false));
                all.add(new Expected(entry + "synonyms[*].value", byDefault, false));
                all.add(new Expected(entry + "readOnly", String.valueOf(!dynamic.isDynamic(key.name)), false));
            }
        }
        return all;
    }
}
