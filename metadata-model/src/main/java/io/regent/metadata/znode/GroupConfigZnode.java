package io.regent.metadata.znode;

import com.google.common.hash.Hashing;
import com.google.common.net.PercentEscaper;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code /config/groups/NAME}: the overrides of a group, in the format of {@link ConfigZnode}. The name is the
 * percent-encoded group id. A long id is replaced by its hash, and stored under the key {@code group.id}.
 */
public final class GroupConfigZnode {
    /** An id may have 32 KB, and the names of all children must fit into one of ZooKeeper's responses. */
    private static final int MAX_NAME_LENGTH = 255;

    private static final String HASHED = "sha256=";
    private static final String GROUP_ID = "group.id";
    private static final PercentEscaper ESCAPER = new PercentEscaper("-_.", false);

    private GroupConfigZnode() {}

    public static String name(String group) {
        // ZooKeeper refuses these two names.
        String name = group.equals(".") || group.equals("..") ? group.replace(".", "%2E") : ESCAPER.escape(group);
        return name.length() <= MAX_NAME_LENGTH
                ? name
                : HASHED + Hashing.sha256().hashString(group, StandardCharsets.UTF_8);
    }

    /**
     * The reverse of {@link #name}.
     *
     * @throws IllegalArgumentException if the name is not percent-encoded
     */
    public static String group(String name, Map<String, String> stored) {
        return name.startsWith(HASHED)
                ? stored.getOrDefault(GROUP_ID, name)
                : URLDecoder.decode(name, StandardCharsets.UTF_8);
    }

    /** The content of the znode for a group with these overrides. */
    public static Map<String, String> stored(String group, Map<String, String> overrides) {
        Map<String, String> stored = new TreeMap<>(overrides);
        if (!overrides.isEmpty() && name(group).startsWith(HASHED)) {
            stored.put(GROUP_ID, group);
        }
        return stored;
    }

    /** The reverse of {@link #stored}. */
    public static Map<String, String> overrides(Map<String, String> stored) {
        Map<String, String> overrides = new TreeMap<>(stored);
        overrides.remove(GROUP_ID);
        return overrides;
    }
}
