package io.regent.broker.log.manager;

import io.regent.broker.log.SafeValues;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.RecordVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a topic's own settings to the broker's defaults. An invalid setting gets one of the {@link SafeValues}, or
 * else is ignored. The valid settings still apply. Stateless; any thread may call it.
 */
public final class TopicOverrides {
    private static final Logger LOG = LoggerFactory.getLogger(TopicOverrides.class);

    /** The size of one time index entry. A segment cannot be created with a smaller index. */
    private static final int MIN_INDEX_BYTES = 12;

    private TopicOverrides() {}

    /**
     * The topic's configuration.
     *
     * @param former the current configuration, if any: an invalid key without a safe value keeps the value that it has
     *     there
     */
    static LogConfig read(String topic, LogConfig defaults, Properties overrides, Optional<LogConfig> former) {
        Properties wanted = withoutFormatVersion(topic, overrides);
        Properties usable = usable(wanted, former);
        wanted.forEach((key, value) -> {
            if (!value.equals(usable.get(key))) {
                LOG.error(
                        "Cannot apply {} of topic {}. Using {} until it is corrected.",
                        key,
                        topic,
                        usable.containsKey(key) ? "\"" + usable.get(key) + "\"" : "the broker's default");
            }
        });
        return LogConfig.fromProps(defaults.originals(), usable);
    }

    static Properties usable(Properties wanted, Optional<LogConfig> former) {
        Properties usable = new Properties();
        wanted.forEach((name, value) -> {
            String key = name.toString();
            Optional.of(value)
                    .filter(given -> isValid(key, given))
                    .or(() -> SafeValues.of(key))
                    .or(() -> former.map(config -> setBy(config).get(key)))
                    .ifPresent(chosen -> usable.put(key, chosen));
        });
        return usable;
    }

    /** Whether a log accepts this setting. It accepts an unknown key without effect, but no provider of variables. */
    public static boolean isValid(String key, Object value) {
        ConfigDef.ConfigKey known = LogConfig.configKeys().get(key);
        if (known == null) {
            return !key.startsWith(AbstractConfig.CONFIG_PROVIDERS_CONFIG);
        }
        try {
            Object parsed = ConfigDef.parseType(key, value, known.type);
            if (known.validator != null) {
                known.validator.ensureValid(key, parsed);
            }
            return !key.equals(TopicConfig.SEGMENT_INDEX_BYTES_CONFIG) || (Integer) parsed >= MIN_INDEX_BYTES;
        } catch (ConfigException invalid) {
            return false;
        }
    }

    /**
     * Drops message.format.version. Records are always stored in the newest format, as in Kafka since inter-broker
     * protocol 3.0.
     */
    @SuppressWarnings("deprecation") // Upgraded clusters still have this key.
    private static Properties withoutFormatVersion(String topic, Properties overrides) {
        Properties rest = new Properties();
        rest.putAll(overrides);
        Object version = rest.remove(TopicConfig.MESSAGE_FORMAT_VERSION_CONFIG);
        if (version != null && isOldFormat(version)) {
            LOG.warn(
                    "{}={} of topic {} has no effect: records are stored in the newest format",
                    TopicConfig.MESSAGE_FORMAT_VERSION_CONFIG,
                    version,
                    topic);
        }
        return rest;
    }

    /** Whether a format version is older than that of Kafka 0.11, or cannot be read. */
    public static boolean isOldFormat(Object version) {
        try {
            return MetadataVersion.fromVersionString(version.toString())
                    .highestSupportedRecordVersion()
                    .precedes(RecordVersion.V2);
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    /** The topic's own settings, to be applied to other defaults. */
    static Properties setBy(LogConfig config) {
        Properties overrides = new Properties();
        config.overriddenConfigs.forEach(
                key -> overrides.put(key, config.originals().get(key)));
        return overrides;
    }
}
