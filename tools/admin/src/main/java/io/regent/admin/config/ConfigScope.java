package io.regent.admin.config;

import io.regent.admin.output.Document;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Whose settings are meant. Immutable.
 *
 * @param origin that of the values which are set in this scope
 * @param type the resource type in requests
 * @param name the resource name in requests
 * @param title such as "broker 1"
 */
public record ConfigScope(Origin origin, byte type, String name, String title) {
    public static final ConfigScope ALL_BROKERS =
            new ConfigScope(Origin.ALL_BROKERS, ConfigResource.Type.BROKER.id(), "", "all brokers");

    private static final byte GROUP_TYPE = 32;

    public static ConfigScope broker(int id) {
        return new ConfigScope(Origin.BROKER, ConfigResource.Type.BROKER.id(), Integer.toString(id), "broker " + id);
    }

    public static ConfigScope loggers(int id) {
        return new ConfigScope(
                Origin.LOGGER,
                ConfigResource.Type.BROKER_LOGGER.id(),
                Integer.toString(id),
                "the loggers of broker " + id);
    }

    public static ConfigScope group(String id) {
        return new ConfigScope(Origin.GROUP, GROUP_TYPE, id, "group " + id);
    }

    /** The broker that must get the requests; empty if any can. */
    Optional<Integer> brokerId() {
        return origin == Origin.BROKER || origin == Origin.LOGGER
                ? Optional.of(Integer.valueOf(name))
                : Optional.empty();
    }

    boolean hasBrokerKeys() {
        return type == ConfigResource.Type.BROKER.id();
    }

    Document document() {
        return Document.of("broker", brokerId())
                .with("group", origin == Origin.GROUP ? Optional.of(name) : Optional.empty());
    }
}
