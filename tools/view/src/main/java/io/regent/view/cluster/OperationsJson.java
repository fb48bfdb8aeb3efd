package io.regent.view.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.admin.operations.PlanSummary;
import io.regent.admin.output.JsonValues;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.HealingReport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the fields about the plan, the marks and healing. Pure functions. */
final class OperationsJson {
    private OperationsJson() {}

    /** @param known empty until ZooKeeper has been read */
    static void write(JsonGenerator json, Optional<OperationsState> known, Optional<List<ForeignRate>> lowerRates)
            throws IOException {
        if (known.isEmpty()) {
            json.writeNullField("plan");
            json.writeNullField("healing");
            texts(json, "unreadable", List.of());
            return;
        }
        OperationsState state = known.get();
        if (state.unreadable().isEmpty()) {
            json.writeFieldName("plan");
            JsonValues.write(
                    json,
                    state.plan()
                            .map(head -> new PlanSummary(head, state.status(), state.hasRegentController(), lowerRates))
                            .map(plan -> plan.document(PlanSummary.OlderNames.OF_ENDPOINT))
                            .orElse(Map.of("state", "none")));
        } else {
            json.writeNullField("plan");
        }
        if (state.healing().isPresent()) {
            healing(json, state.healing().get(), state.hasRegentController());
        } else {
            json.writeNullField("healing");
        }
        texts(json, "unreadable", state.unreadable());
    }

    /** The fields of one broker. */
    static void writeMarks(JsonGenerator json, Optional<OperationsState> known, int brokerId) throws IOException {
        Optional<BrokerMarks> marks =
                known.filter(state -> state.unreadable().isEmpty()).map(OperationsState::marks);
        if (marks.isPresent()) {
            json.writeBooleanField("maintenance", marks.get().isInMaintenance(brokerId));
            json.writeBooleanField("drained", marks.get().isDrained(brokerId));
        } else {
            json.writeNullField("maintenance");
            json.writeNullField("drained");
        }
    }

    private static void healing(JsonGenerator json, HealingReport report, boolean isCurrent) throws IOException {
        json.writeObjectFieldStart("healing");
        json.writeBooleanField("enabled", report.enabled());
        json.writeBooleanField("current", isCurrent);
        json.writeArrayFieldStart("dead");
        for (Map.Entry<Integer, HealingReport.DeadBroker> each : report.dead().entrySet()) {
            HealingReport.DeadBroker broker = each.getValue();
            json.writeStartObject();
            json.writeNumberField("id", each.getKey());
            json.writeNumberField("since", broker.sinceMs());
            json.writeNumberField("due", broker.dueMs());
            json.writeNumberField("dueMs", broker.dueMs());
            json.writeNumberField("replicas", broker.replicas());
            json.writeBooleanField("directory", broker.isDirectory());
            json.writeStringField("state", JsonValues.word(broker.verdict()));
            json.writeStringField("reason", broker.verdict().reason());
            json.writeEndObject();
        }
        json.writeEndArray();
        if (report.estimate().isPresent()) {
            HealingReport.Estimate estimate = report.estimate().get();
            json.writeObjectFieldStart("estimate");
            ClusterJson.ids(json, "brokers", List.copyOf(estimate.brokers()));
            json.writeNumberField("partitions", estimate.partitions());
            json.writeNumberField("copies", estimate.copies());
            json.writeNumberField("bytes", estimate.bytes());
            texts(json, "problems", estimate.problems());
            json.writeEndObject();
        } else {
            json.writeNullField("estimate");
        }
        json.writeEndObject();
    }

    private static void texts(JsonGenerator json, String field, List<String> texts) throws IOException {
        json.writeFieldName(field);
        json.writeArray(texts.toArray(String[]::new), 0, texts.size());
    }
}
