package io.regent.metadata.znode;

import io.regent.metadata.znode.AclZnode.PatternType;
import java.nio.charset.StandardCharsets;

/**
 * {@code /kafka-acl-changes/acl_changes_NNNNNNNNNN} and {@code /kafka-acl-extended-changes/acl_changes_NNNNNNNNNN},
 * sequential: notify brokers of a resource whose access control entries changed. The first contain {@code TYPE:NAME},
 * the others JSON.
 */
public final class AclChangeZnode {

    /** The parent of the notifications for literal names. */
    public static final String LITERAL_PARENT = "/kafka-acl-changes";

    /** The parent of the notifications for all other patterns. */
    public static final String EXTENDED_PARENT = "/kafka-acl-extended-changes";

    private static final String SEQUENCE_PREFIX = "/acl_changes_";
    private static final int FORMAT_VERSION = 1;

    private AclChangeZnode() {}

    /**
     * The resource whose entries changed.
     *
     * @param resourceType as Kafka's enum constants, such as {@code TRANSACTIONAL_ID}
     */
    public record Content(PatternType patternType, String resourceType, String name) {}

    /** The path to create; ZooKeeper appends the sequence number. */
    public static String sequencePath(PatternType patternType) {
        return (patternType == PatternType.LITERAL ? LITERAL_PARENT : EXTENDED_PARENT) + SEQUENCE_PREFIX;
    }

    public static byte[] encode(Content change) {
        if (change.patternType() == PatternType.LITERAL) {
            return (change.resourceType() + ":" + change.name()).getBytes(StandardCharsets.UTF_8);
        }
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeStringField("resourceType", change.resourceType());
            json.writeStringField("name", change.name());
            json.writeStringField("patternType", change.patternType().name());
        });
    }

    public static Content decode(String path, byte[] data) throws BadZnodeException {
        if (!path.startsWith(EXTENDED_PARENT + "/")) {
            String text = Json.text(path, data);
            int colon = text.indexOf(':');
            if (colon <= 0) {
                throw new BadZnodeException(path, "'" + text + "' is not TYPE:NAME");
            }
            return new Content(PatternType.LITERAL, text.substring(0, colon), text.substring(colon + 1));
        }
        Tree tree = Tree.read(path, data);
        String patternType = tree.text("patternType");
        if (!patternType.equals(PatternType.PREFIXED.name())) {
            throw tree.bad("patternType", "is '" + patternType + "' instead of PREFIXED");
        }
        return new Content(PatternType.PREFIXED, tree.text("resourceType"), tree.text("name"));
    }
}
