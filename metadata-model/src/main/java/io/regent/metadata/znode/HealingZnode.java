package io.regent.metadata.znode;

import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.DeadBroker;
import io.regent.metadata.HealingReport.Estimate;
import io.regent.metadata.HealingReport.Verdict;
import io.regent.metadata.Replicas;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code /regent/healing}: the dead brokers, and what healing does about them. The active controller writes it, with a
 * check of its version.
 */
public final class HealingZnode {
    public static final String PATH = "/regent/healing";
    private static final int FORMAT_VERSION = 1;

    private HealingZnode() {}

    public static byte[] encode(HealingReport report) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeBooleanField("enabled", report.enabled());
            json.writeNumberField("controller_epoch", report.controllerEpoch());
            json.writeNumberField("checked", report.checkedMs());
            JsonFields.writeObjects(json, "dead", report.dead().entrySet(), entry -> {
                DeadBroker broker = entry.getValue();
                json.writeNumberField("id", entry.getKey());
                json.writeNumberField("epoch", broker.epoch());
                json.writeNumberField("since", broker.sinceMs());
                json.writeNumberField("delay_from", broker.delayFromMs());
                json.writeNumberField("due", broker.dueMs());
                json.writeNumberField("replicas", broker.replicas());
                JsonFields.write(json, "verdict", broker.verdict());
                json.writeBooleanField("directory", broker.isDirectory());
            });
            if (report.estimate().isPresent()) {
                Estimate estimate = report.estimate().get();
                json.writeObjectFieldStart("estimate");
                JsonFields.write(json, "brokers", Replicas.of(List.copyOf(estimate.brokers())));
                json.writeNumberField("partitions", estimate.partitions());
                json.writeNumberField("copies", estimate.copies());
                json.writeNumberField("bytes", estimate.bytes());
                JsonFields.writeTexts(json, "problems", estimate.problems());
                json.writeEndObject();
            }
        });
    }

    public static HealingReport decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data, FORMAT_VERSION);
        SortedMap<Integer, DeadBroker> dead = new TreeMap<>();
        for (Tree each : tree.objects("dead")) {
            dead.put(
                    each.integer("id"),
                    new DeadBroker(
                            each.number("epoch"),
                            each.number("since"),
                            each.number("delay_from"),
                            each.number("due"),
                            each.integer("replicas"),
                            each.constant("verdict", Verdict.class),
                            each.optionalFlag("directory")));
        }
        Optional<Estimate> estimate =
                tree.has("estimate") ? Optional.of(estimate(tree.object("estimate"))) : Optional.empty();
        return new HealingReport(
                tree.flag("enabled"), tree.integer("controller_epoch"), tree.number("checked"), dead, estimate);
    }

    private static Estimate estimate(Tree tree) throws BadZnodeException {
        return new Estimate(
                tree.ids("brokers"),
                tree.integer("partitions"),
                tree.number("copies"),
                tree.number("bytes"),
                tree.texts("problems"));
    }
}
