package io.regent.metadata.znode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * {@code /kafka-acl/TYPE/NAME} for literal names and {@code /kafka-acl-extended/prefixed/TYPE/NAME} for prefixes: the
 * access control entries of a resource.
 */
public final class AclZnode {

    private static final int FORMAT_VERSION = 1;

    private AclZnode() {}

    /** How a resource's name is matched. */
    public enum PatternType {
        LITERAL,
        PREFIXED;

        /** The parent of the resource types. */
        public String parent() {
            return switch (this) {
                case LITERAL -> "/kafka-acl";
                case PREFIXED -> "/kafka-acl-extended/" + name().toLowerCase(Locale.ROOT);
            };
        }
    }

    /** One access control entry, with the names used in the znode: {@code Allow}, {@code IdempotentWrite}. */
    public record Entry(String principal, String permissionType, String host, String operation) {}

    /**
     * The znode of a resource.
     *
     * @param resourceType as in paths, such as {@code Topic} or {@code TransactionalId}
     */
    public static String path(PatternType patternType, String resourceType, String name) {
        return patternType.parent() + "/" + resourceType + "/" + name;
    }

    public static byte[] encode(List<Entry> entries) {
        return Json.object(json -> {
            json.writeArrayFieldStart("acls");
            for (Entry entry : entries) {
                json.writeStartObject();
                json.writeStringField("principal", entry.principal());
                json.writeStringField("permissionType", entry.permissionType());
                json.writeStringField("host", entry.host());
                json.writeStringField("operation", entry.operation());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("version", FORMAT_VERSION);
        });
    }

    public static List<Entry> decode(String path, byte[] data) throws BadZnodeException {
        List<Entry> entries = new ArrayList<>();
        for (Tree acl : Tree.read(path, data).objects("acls")) {
            entries.add(new Entry(
                    acl.text("principal"), acl.text("permissionType"), acl.text("host"), acl.text("operation")));
        }
        return entries;
    }
}
