package io.regent.metadata.znode;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationTag;
import java.util.Set;
import java.util.TreeSet;

/**
 * The field {@code locks}: names of things that only one process can hold at a time, and that the process which wrote
 * the znode holds until it ends. A broker writes it into its {@link RegistrationTagZnode}, and a controller-only node
 * into its registration.
 */
public final class ProcessLocksField {

    private static final String NAME = "locks";

    private ProcessLocksField() {}

    /** A {@link RegistrationTagZnode} with this field. */
    public static byte[] encode(RegistrationTag tag, Set<String> locks) {
        return Json.object(json -> {
            RegistrationTagZnode.writeFields(json, tag);
            JsonFields.writeTexts(json, NAME, new TreeSet<>(locks));
        });
    }

    /** A registration under one of {@link RegentNodeZnodes} with this field. */
    public static byte[] encode(BrokerRegistration node, Set<String> locks) {
        return Json.object(json -> {
            BrokerZnode.writeFields(json, node);
            JsonFields.writeTexts(json, NAME, new TreeSet<>(locks));
        });
    }

    /** Reads the field from either znode. Empty if the znode has no such field, or no data. */
    public static Set<String> decode(String path, byte[] data) throws BadZnodeException {
        if (data == null || data.length == 0) {
            return Set.of();
        }
        return Set.copyOf(Tree.read(path, data).optionalTexts(NAME));
    }
}
