package io.regent.metadata.znode;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code /config/TYPE/NAME}: the configuration overrides of a topic, broker, client, user, IP address or group.
 *
 * <p>Names are as in the path: percent-encoded if they contain special characters, {@link #DEFAULT_ENTITY} for the
 * default of a type, and {@code NAME/clients/CLIENT} for a client of a user.
 */
public final class ConfigZnode {

    /** The name that stands for all entities of a type that have no override of their own. */
    public static final String DEFAULT_ENTITY = "<default>";

    /** The parent of all types. */
    public static final String ROOT = "/config";

    /** What the controller assumes of a znode that it cannot parse, since the znode may forbid unclean elections. */
    public static final Map<String, String> IF_UNREADABLE = Map.of("unclean.leader.election.enable", "false");

    private static final int FORMAT_VERSION = 1;

    /**
     * The data of a topic without overrides, as most topics have it. Comparing with it saves a node that has just
     * started the parsing of thousands of znodes.
     */
    private static final byte[] NO_OVERRIDES = PlainJson.token("{\"version\":1,\"config\":{}}");

    private ConfigZnode() {}

    /** The types of entities that can be configured. */
    public enum EntityType {
        TOPICS,
        BROKERS,
        CLIENTS,
        USERS,
        IPS,
        /** Only Regent has these: {@link GroupConfigZnode}. */
        GROUPS;

        /** The parent of all entities of this type. */
        public String parent() {
            return switch (this) {
                case TOPICS -> ROOT + "/topics";
                case BROKERS -> ROOT + "/brokers";
                case CLIENTS -> ROOT + "/clients";
                case USERS -> ROOT + "/users";
                case IPS -> ROOT + "/ips";
                case GROUPS -> ROOT + "/groups";
            };
        }
    }

    public static String path(EntityType type, String name) {
        return type.parent() + "/" + name;
    }

    public static String topicPath(String topic) {
        return path(EntityType.TOPICS, topic);
    }

    /** Written in the order of the keys, so that equal configurations give equal bytes. */
    public static byte[] encode(Map<String, String> config) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.write(json, "config", config);
        });
    }

    /**
     * Reads a configuration; a znode without data, such as that of a user with only client quotas below it, means no
     * overrides.
     */
    public static SortedMap<String, String> decode(String path, byte[] data) throws BadZnodeException {
        if (data == null || data.length == 0 || Arrays.equals(data, NO_OVERRIDES)) {
            return new TreeMap<>();
        }
        try {
            return Tree.read(path, data).optionalObject("config").asTexts();
        } catch (BadZnodeException e) {
            // The parser's message quotes the data.
            boolean hasSecrets =
                    path.startsWith(EntityType.USERS.parent()) || path.startsWith(EntityType.BROKERS.parent());
            throw hasSecrets ? new BadZnodeException(path, "it is not a configuration in JSON") : e;
        }
    }
}
