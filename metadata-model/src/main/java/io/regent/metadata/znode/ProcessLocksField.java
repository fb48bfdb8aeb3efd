package io.regent.metadata.znode;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationMark;
import java.util.Set;
import java.util.TreeSet;

/**
 * The field {@code locks}: names of things that only one process can hold at a time, and that the process which wrote
 * the znode holds until it ends. A broker writes it into its {@link RegistrationMarkZnode}, and a controller-only node
 * into its registration.
 */
public final class ProcessLocksField {

    private static final String NAME = "locks";

    private ProcessLocksField() {}

    /** A {@link RegistrationMarkZnode} with this field. */
    public static byte[] encode(RegistrationMark mark, Set<String> locks) {
        return Json.object(json -> {
            RegistrationMarkZnode.writeFields(json, mark);
            Fields.writeTexts(json, NAME, new TreeSet<>(locks));
        });
    }

    /** A registration under one of {@link RegentNodeZnodes} with this field. */
    public static byte[] encode(BrokerRegistration node, Set<String> locks) {
        return Json.object(json -> {
            BrokerZnode.writeFields(json, node);
            Fields.writeTexts(json, NAME, new TreeSet<>(locks));
        });
    }

    /** Reads the field from either znode. Empty if the znode has no such field, or no data. */
    public static Set<String> decode(String path, byte[] data) throws BadZnodeException {
        if (data == null || data.length == 0) {
            return Set.of();
        }
        return Json.read(path, data, json -> {
            Fields fields = new Fields(path, json);
            Set<String> locks = Set.of();
            while (fields.next()) {
                if (fields.name().equals(NAME)) {
                    locks = Set.copyOf(fields.list(fields::text));
                } else {
                    fields.skip();
                }
            }
            return locks;
        });
    }
}
