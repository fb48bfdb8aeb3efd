package io.regent.metadata.znode;

import io.regent.metadata.Abandonment;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Replicas;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * {@code /regent/marks}: the brokers that are in maintenance, drained or abandoned. Commands write it, with a check of
 * its version.
 */
public final class BrokerMarksZnode {
    public static final String PATH = "/regent/marks";

    private static final int FORMAT_VERSION = 1;
    private static final Set<String> FIELDS =
            Set.of("version", "maintenance", "drained", "left_maintenance", "abandoned");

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
            if (!marks.abandoned().isEmpty()) {
                JsonFields.writeObjects(json, "abandoned", marks.abandoned().entrySet(), mark -> {
                    json.writeNumberField("id", mark.getKey());
                    json.writeNumberField("epoch", mark.getValue().brokerEpoch());
                    json.writeNumberField("other_terms", mark.getValue().otherTerms());
                });
            }
        };
    }

    public static BrokerMarks decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data, FORMAT_VERSION);
        SortedMap<Integer, Long> maintenance = new TreeMap<>();
        for (Tree mark : tree.objects("maintenance")) {
            maintenance.put(mark.integer("id"), mark.number("since"));
        }
        SortedMap<Integer, Abandonment> abandoned = new TreeMap<>();
        for (Tree mark : tree.has("abandoned") ? tree.objects("abandoned") : List.<Tree>of()) {
            abandoned.put(
                    mark.integer("id"),
                    new Abandonment(
                            mark.number("epoch"),
                            mark.optionalInteger("other_terms", Integer.MIN_VALUE)
                                    .orElse(0)));
        }
        return new BrokerMarks(
                maintenance,
                tree.ids("drained"),
                tree.has("left_maintenance") ? tree.ids("left_maintenance") : new TreeSet<>(),
                abandoned);
    }
}
