package io.regent.broker.healing;

import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;

/** The keys {@code regent.healing.*}. Immutable. */
public record HealingSettings(boolean enabled, long delayMs, int maxDeadBrokers, long bytesPerSecond) {
    public static HealingSettings of(BrokerConfig config) {
        return new HealingSettings(
                config.getBoolean(RegentConfigs.HEALING_ENABLE_CONFIG),
                config.getLong(RegentConfigs.HEALING_DELAY_MS_CONFIG),
                config.getInt(RegentConfigs.HEALING_MAX_DEAD_BROKERS_CONFIG),
                config.getLong(RegentConfigs.HEALING_BYTES_PER_SECOND_CONFIG));
    }
}
