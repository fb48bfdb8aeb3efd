package io.regent.admin.config;

import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.topics.TopicSettings;
import java.util.Optional;
import org.apache.kafka.clients.admin.ConfigEntry;

/**
 * One value of a setting. Immutable.
 *
 * @param key the key that has the value, which may be a synonym such as {@code log.retention.hours}
 * @param value empty if it is secret
 */
record SourcedValue(String key, Optional<String> value, Origin origin) {
    /** The value with its unit, and with its key if that is not the setting's own. */
    String text(String setting) {
        return (key.equals(setting) ? "" : key + "=")
                + value.map(known -> TopicSettings.readable(new ConfigEntry(key, known)))
                        .orElse("(hidden)");
    }

    String textWithOrigin(String setting) {
        return text(setting) + (origin == Origin.LOGGER ? "" : " [" + origin.text() + "]");
    }

    Document document() {
        return Document.of("key", key).with("value", value).with("source", JsonValues.word(origin));
    }
}
