package io.regent.metadata.znode;

import java.nio.charset.StandardCharsets;

/**
 * {@code /config/changes/config_change_NNNNNNNNNN}, sequential: notifies brokers of an entity whose configuration
 * changed.
 */
public final class ConfigChangeZnode {

    /** The parent of all notifications. */
    public static final String PARENT = "/config/changes";

    /** The path to create; ZooKeeper appends the sequence number. */
    public static final String SEQUENCE_PATH = PARENT + "/config_change_";

    private static final int FORMAT_VERSION = 2;

    /**
     * Kafka's brokers log an error for an unknown type of entity, but skip data that is not JSON. So a group's
     * notification is plain text.
     */
    private static final String OF_GROUP = "groups/";

    private ConfigChangeZnode() {}

    /** A notification of {@code TYPE/NAME}, such as {@code users/alice}. */
    public static byte[] encode(String entityPath) {
        if (entityPath.startsWith(OF_GROUP)) {
            return entityPath.getBytes(StandardCharsets.UTF_8);
        }
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeStringField("entity_path", entityPath);
        });
    }

    /** The entity of a notification, as {@code TYPE/NAME}; version 1 has type and name in separate fields. */
    public static String decode(String path, byte[] data) throws BadZnodeException {
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        if (text.startsWith(OF_GROUP)) {
            return text;
        }
        Tree tree = Tree.read(path, data);
        String entityPath = tree.optionalText("entity_path").orElse("");
        String type = tree.optionalText("entity_type").orElse("");
        String name = tree.optionalText("entity_name").orElse("");
        if (!entityPath.isEmpty()) {
            return entityPath;
        }
        if (type.isEmpty() || name.isEmpty()) {
            throw tree.bad("entity_path", "is missing");
        }
        return type + "/" + name;
    }
}
