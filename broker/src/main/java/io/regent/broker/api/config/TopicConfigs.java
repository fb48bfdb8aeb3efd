package io.regent.broker.api.config;

import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Validates topic overrides, and resolves them with this broker's defaults.
 *
 * <p>Any thread may call it. It does no IO; callers pass the overrides.
 *
 * @param settings returns the current settings, since defaults can change at run time
 */
public record TopicConfigs(Supplier<LogManagerSettings> settings) {

    /** @throws ConfigException when an override is not valid */
    public LogConfig resolve(Map<String, String> overrides) {
        return settings.get().topicConfig(Utils.mkProperties(overrides));
    }

    /** Validates the overrides of a new topic; a refusal names the key. */
    public Outcome check(Map<String, String> overrides) {
        for (Map.Entry<String, String> override : overrides.entrySet()) {
            if (override.getValue() == null) {
                return refused("Null value not supported for topic config " + override.getKey());
            }
        }
        try {
            validate(overrides);
            return Outcome.OK;
        } catch (ConfigException | InvalidConfigurationException invalid) {
            return refused(invalid.getMessage());
        }
    }

    /**
     * Checks the overrides of a topic as a whole.
     *
     * @throws ConfigException naming a key and its invalid value
     * @throws InvalidConfigurationException naming an unknown key, or values that cannot be combined
     */
    void validate(Map<String, String> overrides) {
        String tiered = TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
        if (Boolean.parseBoolean(overrides.getOrDefault(tiered, "").trim())) {
            throw new ConfigException(tiered, true, "tiered storage is not supported");
        }
        // Without tiered storage, and in ZooKeeper mode.
        LogConfig.validate(
                Map.of(),
                Utils.mkProperties(overrides),
                settings.get().defaultLogConfig().originals(),
                false,
                true);
    }

    private static Outcome refused(String why) {
        return Outcome.refused(ErrorCode.INVALID_CONFIG, why);
    }
}
