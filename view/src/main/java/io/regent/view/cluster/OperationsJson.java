package io.regent.view.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.HealingReport;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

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
            json.writeObjectFieldStart("plan");
            if (state.plan().isPresent()) {
                plan(json, state.plan().get(), state);
                lowerRates(json, state, lowerRates);
            } else {
                json.writeStringField("state", "none");
            }
            json.writeEndObject();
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

    private static void plan(JsonGenerator json, PlanHead head, OperationsState state) throws IOException {
        PlanStatus status = state.status();
        boolean waits = state.openPlan().isPresent() && !state.hasRegentController();
        json.writeStringField("state", waits ? "waiting-for-controller" : text(status.phase()));
        json.writeBooleanField("stuck", !waits && status.isStuck());
        ClusterJson.ids(json, "awaited", List.copyOf(status.awaited()));
        json.writeStringField("continues", head.continues().orElse(null));
        JsonFields.objects(json, "accepted", Optional.of(List.copyOf(head.accepted())), (into, risk) -> {
            into.writeStringField("risk", text(risk));
            into.writeStringField("consequence", risk.consequence());
        });
        json.writeStringField("id", head.id());
        json.writeStringField("origin", text(head.origin()));
        json.writeNumberField("created", head.createdMs());
        ClusterJson.ids(json, "emptied", List.copyOf(head.emptied()));
        json.writeObjectFieldStart("moves");
        json.writeNumberField("total", head.moveCount());
        json.writeNumberField("done", status.done());
        json.writeNumberField("running", status.runningCount());
        json.writeNumberField("pending", status.pending(head));
        json.writeNumberField("skipped", status.skipped());
        json.writeEndObject();
        json.writeNumberField("bytesDone", status.transfer().bytesDone());
        json.writeNumberField("bytesTotal", status.transfer().bytesTotal());
        json.writeNumberField("bytesPerSecond", status.transfer().bytesPerSecond());
        JsonFields.number(json, "limitBytesPerSecond", head.bytesPerSecond());
        JsonFields.number(
                json,
                "secondsLeft",
                waits ? OptionalLong.empty() : status.transfer().secondsLeft());
        moves(json, status);
        texts(json, "notes", status.notes());
    }

    /** The rates are some seconds older than the plan, which may have ended or got another limit since. */
    private static void lowerRates(JsonGenerator json, OperationsState state, Optional<List<ForeignRate>> known)
            throws IOException {
        long limit =
                state.openPlan().map(head -> head.bytesPerSecond().orElse(0)).orElse(0L);
        Optional<List<ForeignRate>> lower = known.map(rates ->
                rates.stream().filter(rate -> rate.bytesPerSecond() < limit).toList());
        JsonFields.objects(json, "lowerRates", lower, (into, rate) -> {
            into.writeObjectField("broker", ClusterJson.orNull(rate.brokerId()));
            into.writeNumberField("bytesPerSecond", rate.bytesPerSecond());
        });
    }

    private static void moves(JsonGenerator json, PlanStatus status) throws IOException {
        json.writeArrayFieldStart("running");
        for (PlanStatus.Running move : status.running()) {
            startPartition(json, move.partition());
            ClusterJson.ids(json, "from", move.from().stream().boxed().toList());
            ClusterJson.ids(json, "to", move.to().stream().boxed().toList());
            JsonFields.number(
                    json,
                    "source",
                    move.leader() == PartitionState.NO_LEADER ? OptionalLong.empty() : OptionalLong.of(move.leader()));
            json.writeNumberField("bytesDone", move.bytesDone());
            json.writeNumberField("bytesTotal", move.bytesTotal());
            json.writeStringField("obstacle", move.obstacle().orElse(null));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("waiting");
        for (PlanStatus.Waiting waiting : status.waiting()) {
            startPartition(json, waiting.example());
            json.writeNumberField("moves", waiting.moves());
            json.writeStringField("reason", waiting.reason());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("skipped");
        for (PlanStatus.Skipped skipped : status.firstSkipped()) {
            startPartition(json, skipped.partition());
            json.writeStringField("reason", skipped.reason());
            json.writeEndObject();
        }
        json.writeEndArray();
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
            json.writeNumberField("replicas", broker.replicas());
            json.writeBooleanField("directory", broker.isDirectory());
            json.writeStringField("state", text(broker.verdict()));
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

    private static void startPartition(JsonGenerator json, PartitionId partition) throws IOException {
        json.writeStartObject();
        json.writeStringField("topic", partition.topic());
        json.writeNumberField("partition", partition.partition());
    }

    private static void texts(JsonGenerator json, String field, List<String> texts) throws IOException {
        json.writeFieldName(field);
        json.writeArray(texts.toArray(String[]::new), 0, texts.size());
    }

    private static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
