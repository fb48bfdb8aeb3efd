package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.network.NetworkSettings;
import org.apache.kafka.common.config.AbstractConfig;

/** Derives the settings of a broker's parts from its configuration. Stateless. */
public final class PartSettings {
    private PartSettings() {}

    static NetworkSettings network(BrokerConfig current) {
        return NetworkSettings.of(
                current, current.listeners(), current.interBrokerListenerName(), current.controlPlaneListenerName());
    }

    public static LogManagerSettings logs(BrokerConfig fixed, AbstractConfig current) {
        LogManagerSettings settings = LogManagerSettings.from(current);
        return fixed.hasBrokerRole() ? settings : settings.withoutLogDirs();
    }
}
