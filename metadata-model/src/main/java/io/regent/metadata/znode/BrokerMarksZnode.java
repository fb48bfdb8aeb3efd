package io.regent.metadata.znode;

import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Replicas;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * {@code /regent/marks}: the brokers that are in maintenance or drained. Commands write it, with a check of its
 * version.
 */
public final class BrokerMarksZnode {
    public static final String PATH = "/regent/marks";

    private static final int FORMAT_VERSION = 1;
    private static final Set<String> FIELDS = Set.of("version", "maintenance", "drained", "left_maintenance");

    private BrokerMarksZnode() {}

    public static byte[] encode(BrokerMarks marks) {
        return Json.object(fields(marks));
    }

    /**
     * Replaces the operators' marks, and keeps all other fields. A znode that the controller cannot read is replaced
     * entirely, so that a command repairs it.
     */
    public static byte[] rewrite(byte[] stored, BrokerMarks marks) {
        try {
            decode(stored);
        } catch (BadZnodeException absentOrInvalid) {
            return encode(marks);
        }
        return Json.rewrite(stored, FIELDS, fields(marks));
    }

    private static Json.Writing fields(BrokerMarks marks) {
        return json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.writeObjects(json, "maintenance", marks.maintenance().entrySet(), mark -> {
                json.writeNumberField("id", mark.getKey());
                json.writeNumberField("since", mark.getValue());
            });
            JsonFields.write(json, "drained", Replicas.of(marks.drained()));
            if (!marks.leftMaintenance().isEmpty()) {
                JsonFields.write(json, "left_maintenance", Replicas.of(marks.leftMaintenance()));
            }
        };
    }

    public static BrokerMarks decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data, FORMAT_VERSION);
        SortedMap<Integer, Long> maintenance = new TreeMap<>();
        for (Tree mark : tree.objects("maintenance")) {
            maintenance.put(mark.integer("id"), mark.number("since"));
        }
        return new BrokerMarks(
                maintenance,
                tree.ids("drained"),
                tree.has("left_maintenance") ? tree.ids("left_maintenance") : new TreeSet<>());
    }
}
