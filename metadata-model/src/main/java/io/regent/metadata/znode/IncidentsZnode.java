package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentEntry.LostContact;
import io.regent.metadata.IncidentEntry.Outage;
import io.regent.metadata.IncidentLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code /regent/incidents}: the last incidents. Each write checks its version. No decision depends on it.
 *
 * <p>Regent 1.3.0 and older split each array in two, and also read plain arrays. This version reads both forms.
 */
public final class IncidentsZnode {
    public static final String PATH = "/regent/incidents";

    private static final int FORMAT_VERSION = 1;

    /** The suffix of the second part of a split array. Each of its elements has its index in the whole list. */
    private static final String NEWER = "_2";

    private IncidentsZnode() {}

    public static byte[] encode(IncidentLog log) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.writeObjects(json, "incidents", log.incidents(), each -> write(json, each));
            JsonFields.writeObjects(json, "unconfirmed", log.unconfirmed(), report -> {
                json.writeNumberField("node", report.node());
                json.writeNumberField("from", report.fromMs());
                json.writeNumberField("to", report.toMs());
                json.writeNumberField("quorum", report.quorum());
            });
        });
    }

    private static void write(JsonGenerator json, Incident incident) throws IOException {
        json.writeNumberField("number", incident.number());
        json.writeNumberField("omitted", incident.omitted());
        JsonFields.writeObjects(
                json, "totals", incident.partitions().keySet().stream().sorted().toList(), stage -> {
                    JsonFields.write(json, "stage", stage);
                    json.writeNumberField("partitions", incident.partitions(stage));
                });
        JsonFields.writeObjects(json, "steps", incident.steps(), step -> {
            json.writeNumberField("at", step.atMs());
            JsonFields.write(json, "stage", step.stage());
            json.writeNumberField("node", step.node());
            json.writeNumberField("epoch", step.epoch());
            json.writeNumberField("partitions", step.partitions());
            JsonFields.write(json, "detail", Optional.of(step.detail()).filter(text -> !text.isEmpty()));
        });
        JsonFields.writeObjects(json, "outages", incident.measured(), outage -> {
            json.writeNumberField("node", outage.node());
            json.writeNumberField("from", outage.fromMs());
            JsonFields.write(json, "to", outage.toMs());
            json.writeNumberField("partitions", outage.partitions());
            json.writeNumberField("epoch", outage.epoch());
            if (outage.isFoundAtStart()) {
                json.writeBooleanField("found_at_start", true);
            }
        });
    }

    private static List<Tree> readSplit(Tree tree, String name) throws BadZnodeException {
        List<Tree> all = new ArrayList<>(tree.objects(name));
        for (Tree each : tree.optionalObjects(name + NEWER)) {
            all.add((int) each.number("index", 0, all.size()), each);
        }
        return all;
    }

    public static IncidentLog decode(byte[] data) throws BadZnodeException {
        Tree tree = Tree.read(PATH, data, FORMAT_VERSION);
        List<Incident> incidents = new ArrayList<>();
        for (Tree each : readSplit(tree, "incidents")) {
            incidents.add(incident(each));
        }
        List<LostContact> reports = new ArrayList<>();
        for (Tree each : tree.optionalObjects("unconfirmed")) {
            reports.add(new LostContact(
                    each.integer("node"), each.number("from"), each.number("to"), each.integer("quorum")));
        }
        return new IncidentLog(incidents, reports);
    }

    private static Incident incident(Tree tree) throws BadZnodeException {
        Map<Stage, Integer> totals = new HashMap<>();
        for (Tree each : readSplit(tree, "totals")) {
            totals.put(each.constant("stage", Stage.class), each.integer("partitions"));
        }
        List<Step> steps = new ArrayList<>();
        for (Tree each : readSplit(tree, "steps")) {
            steps.add(new Step(
                    each.number("at"),
                    each.constant("stage", Stage.class),
                    each.integer("node"),
                    each.number("epoch"),
                    each.integer("partitions"),
                    each.optionalText("detail").orElse("")));
        }
        if (steps.isEmpty()) {
            throw new BadZnodeException(PATH, "an incident has no steps");
        }
        List<Outage> outages = new ArrayList<>();
        for (Tree each : tree.optionalObjects("outages")) {
            outages.add(new Outage(
                    each.integer("node"),
                    each.number("from"),
                    each.optionalNumber("to"),
                    each.integer("partitions"),
                    each.integer("epoch"),
                    each.optionalFlag("found_at_start")));
        }
        return new Incident(tree.integer("number"), steps, totals, tree.integer("omitted"), outages);
    }
}
