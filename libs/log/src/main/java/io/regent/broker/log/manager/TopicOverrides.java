package io.regent.broker.log.manager;

import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.RecordVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a topic's own settings to the broker's defaults. An invalid setting is logged and ignored, but the valid
 * settings still apply: without retention.ms or cleanup.policy, records of the topic would be deleted. Stateless; any
 * thread may call it.
 */
final class TopicOverrides {
    private static final Logger LOG = LoggerFactory.getLogger(TopicOverrides.class);

    /** The size of one time index entry. A segment cannot be created with a smaller index. */
    private static final int MIN_INDEX_BYTES = 12;

    private TopicOverrides() {}

    /**
     * The topic's configuration.
     *
     * @param former the current configuration, if any: a key that cannot be read keeps the value that it has there
     */
    static LogConfig read(String topic, LogConfig defaults, Properties overrides, Optional<LogConfig> former) {
        Properties wanted = withoutFormatVersion(topic, overrides);
        try {
            return lay(defaults, wanted);
        } catch (RuntimeException e) {
            return lay(defaults, readable(topic, defaults, wanted, former));
        }
    }

    private static LogConfig lay(LogConfig defaults, Properties overrides) {
        LogConfig config = LogConfig.fromProps(defaults.originals(), overrides);
        if (overrides.containsKey(TopicConfig.SEGMENT_INDEX_BYTES_CONFIG) && config.maxIndexSize < MIN_INDEX_BYTES) {
            throw new ConfigException(
                    TopicConfig.SEGMENT_INDEX_BYTES_CONFIG, config.maxIndexSize, "too small for one index entry");
        }
        return config;
    }

    private static Properties readable(
            String topic, LogConfig defaults, Properties wanted, Optional<LogConfig> former) {
        Properties good = new Properties();
        for (String key : new TreeSet<>(wanted.stringPropertyNames())) {
            Optional<String> refusal = add(good, key, wanted.get(key), defaults);
            if (refusal.isPresent()) {
                Optional<Object> known = former.filter(config -> config.overriddenConfigs.contains(key))
                        .map(config -> config.originals().get(key));
                boolean stays = known.isPresent()
                        && add(good, key, known.get(), defaults).isEmpty();
                LOG.error(
                        "Ignoring invalid {} of topic {}: {}. Keeping {}.",
                        key,
                        topic,
                        refusal.get(),
                        stays ? known.get() : "the broker's default");
            }
        }
        return good;
    }

    /**
     * Adds a setting if it is valid together with the settings added so far.
     *
     * @return the reason if the setting is invalid
     */
    private static Optional<String> add(Properties good, String key, Object value, LogConfig defaults) {
        good.put(key, value);
        try {
            lay(defaults, good);
            return Optional.empty();
        } catch (RuntimeException e) {
            good.remove(key);
            return Optional.of(String.valueOf(e.getMessage()));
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
    static boolean isOldFormat(Object version) {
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
