package io.regent.metadata.znode;

import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** {@code /regent/incidents}: the last incidents. Each write checks its version. No decision depends on it. */
public final class IncidentsZnode {
    public static final String PATH = "/regent/incidents";

    private static final int FORMAT_VERSION = 1;

    private IncidentsZnode() {}

    public static byte[] encode(IncidentLog log) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.writeObjects(json, "incidents", log.incidents(), incident -> {
                json.writeNumberField("number", incident.number());
                json.writeNumberField("omitted", incident.omitted());
                JsonFields.writeObjects(
                        json, "totals", new TreeSet<>(incident.partitions().keySet()), stage -> {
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
            });
        });
    }

    public static IncidentLog decode(byte[] data) throws BadZnodeException {
        List<Incident> incidents = new ArrayList<>();
        for (Tree each : Tree.read(PATH, data, FORMAT_VERSION).objects("incidents")) {
            incidents.add(incident(each));
        }
        return new IncidentLog(incidents);
    }

    private static Incident incident(Tree tree) throws BadZnodeException {
        Map<Stage, Integer> totals = new HashMap<>();
        for (Tree each : tree.objects("totals")) {
            totals.put(each.constant("stage", Stage.class), each.integer("partitions"));
        }
        List<Step> steps = new ArrayList<>();
        for (Tree each : tree.objects("steps")) {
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
        return new Incident(tree.integer("number"), steps, totals, tree.integer("omitted"));
    }
}
