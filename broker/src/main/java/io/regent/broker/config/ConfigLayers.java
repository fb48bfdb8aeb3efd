package io.regent.broker.config;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.QuotaConfigs;

/**
 * A broker's current configuration: server.properties, overridden by dynamic values for all brokers, overridden by
 * those for this broker (KIP-226). Immutable.
 *
 * @param fixed server.properties
 * @param ofCluster dynamic values for all brokers
 * @param ofBroker dynamic values for this broker
 * @param effective the result of all three
 */
public record ConfigLayers(
        AbstractConfig fixed, Map<String, String> ofCluster, Map<String, String> ofBroker, AbstractConfig effective) {

    public ConfigLayers {
        ofCluster = Map.copyOf(ofCluster);
        ofBroker = Map.copyOf(ofBroker);
    }

    /** The value of a key that exists at run time only, such as a throttle. */
    public Optional<String> dynamic(String key) {
        return Optional.ofNullable(ofBroker.getOrDefault(key, ofCluster.get(key)));
    }

    /** A throttle in bytes a second; no limit while it is not set. */
    public long rate(String key) {
        return dynamic(key).map(String::trim).map(Long::parseLong).orElse(QuotaConfigs.QUOTA_BYTES_PER_SECOND_DEFAULT);
    }

    /** Only the keys, since values may be passwords. */
    @Override
    public String toString() {
        return "ConfigLayers[ofCluster=" + ofCluster.keySet() + ", ofBroker=" + ofBroker.keySet() + "]";
    }
}
