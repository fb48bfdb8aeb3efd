package io.regent.lab.drill;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.drill.load.Verdict;
import io.regent.lab.drill.load.Workload;
import io.regent.lab.drill.transfer.TransferFigure;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.report.JsonText;
import java.io.IOException;
import java.util.List;

/**
 * Writes a drill's figures as JSON, with times in milliseconds. Programs read the fields: their names stay.
 *
 * <p>Stateless; any thread.
 */
public final class DrillJson {
    private static final double NANOS_PER_MS = 1e6;

    private DrillJson() {}

    public static JsonText of(DrillResult result) {
        return json -> drill(json, result);
    }

    /** Several drills, as an array of names and figures. */
    static JsonText of(List<FailoverResult> results) {
        return json -> {
            json.writeStartArray();
            for (FailoverResult result : results) {
                json.writeStartObject();
                json.writeStringField("name", result.name());
                json.writeFieldName("drill");
                drill(json, result.drill());
                json.writeEndObject();
            }
            json.writeEndArray();
        };
    }

    private static void drill(JsonGenerator json, DrillResult result) throws IOException {
        json.writeStartObject();
        json.writeStringField("cluster", result.cluster());
        workload(json, result.workload());
        json.writeNumberField("longestGapMs", result.longestGapNanos() / NANOS_PER_MS);
        json.writeNumberField("medianGapMs", result.medianGapNanos() / NANOS_PER_MS);
        gaps(json, result.longestGapsNanos());
        figures(json, result);
        json.writeArrayFieldStart("rounds");
        for (RoundResult round : result.rounds()) {
            round(json, round);
        }
        json.writeEndArray();
        judgements(json, result.judgements());
        if (result.transfers().isPresent()) {
            transfers(json, result.transfers().get());
        }
        json.writeEndObject();
    }

    private static void judgements(JsonGenerator json, List<Judgement> judgements) throws IOException {
        json.writeArrayFieldStart("faults");
        for (Judgement judgement : judgements) {
            json.writeStartObject();
            json.writeStringField("fault", judgement.fault());
            json.writeStringField("expected", judgement.expected().text());
            json.writeStringField("rule", judgement.expected().rule());
            json.writeNumberField("waitedMs", judgement.waitedMs());
            json.writeArrayFieldStart("differences");
            for (String difference : judgement.differences()) {
                json.writeString(difference);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void workload(JsonGenerator json, Workload workload) throws IOException {
        json.writeObjectFieldStart("workload");
        json.writeStringField("topic", workload.topic());
        json.writeNumberField("partitions", workload.partitions());
        json.writeNumberField("replicationFactor", workload.replicationFactor());
        json.writeNumberField("minInsyncReplicas", workload.minInsyncReplicas());
        json.writeNumberField("recordsPerSecond", workload.recordsPerSecond());
        json.writeEndObject();
    }

    private static void figures(JsonGenerator json, DrillResult result) throws IOException {
        Verdict verdict = result.verdict();
        json.writeNumberField("acknowledged", verdict.acknowledged());
        json.writeNumberField("consumed", result.consumed());
        json.writeNumberField("unknown", verdict.unknown().total());
        json.writeNumberField("unknownPresent", verdict.unknown().present());
        json.writeNumberField("lost", verdict.lost());
        json.writeNumberField("lostByAllReplicas", verdict.lostByAllReplicas());
        json.writeNumberField("duplicated", verdict.duplicated());
        json.writeNumberField("reordered", verdict.reordered());
        json.writeNumberField("foreign", verdict.foreign());
        json.writeBooleanField("passed", result.passed());
    }

    private static void round(JsonGenerator json, RoundResult round) throws IOException {
        json.writeStartObject();
        json.writeStringField("fault", round.fault());
        json.writeStringField("title", round.title());
        json.writeArrayFieldStart("brokers");
        for (int broker : round.brokers()) {
            json.writeNumber(broker);
        }
        json.writeEndArray();
        json.writeNumberField("controllerBefore", round.controllerBefore().brokerId());
        json.writeNumberField("victim", round.victim().id());
        json.writeBooleanField(
                "victimRuled",
                round.controllerBefore().brokerId() == round.victim().id());
        json.writeNumberField("controllerEpochBefore", round.controllerBefore().epoch());
        json.writeArrayFieldStart("interruptedPartitions");
        for (int partition : round.interrupted()) {
            json.writeNumber(partition);
        }
        json.writeEndArray();
        gaps(json, round.longestGapsNanos());
        gapTimes(json, round.gaps());
        json.writeBooleanField("recovered", round.recovered());
        json.writeArrayFieldStart("timeline");
        for (Moment moment : round.moments()) {
            json.writeStartObject();
            json.writeNumberField("ms", moment.afterNanos() / NANOS_PER_MS);
            json.writeStringField("stage", moment.stage().name());
            json.writeStringField("text", moment.text());
            if (moment.broker().isPresent()) {
                json.writeNumberField("broker", moment.broker().getAsInt());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void gaps(JsonGenerator json, List<Long> gapsNanos) throws IOException {
        json.writeArrayFieldStart("longestGapMsByPartition");
        for (long gap : gapsNanos) {
            json.writeNumber(gap / NANOS_PER_MS);
        }
        json.writeEndArray();
    }

    private static void gapTimes(JsonGenerator json, List<List<Gap>> gaps) throws IOException {
        json.writeArrayFieldStart("gaps");
        for (int partition = 0; partition < gaps.size(); partition++) {
            for (Gap gap : gaps.get(partition)) {
                json.writeStartObject();
                json.writeNumberField("partition", partition);
                json.writeNumberField("fromMs", gap.fromNanos() / NANOS_PER_MS);
                json.writeNumberField("toMs", gap.toNanos() / NANOS_PER_MS);
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    private static void transfers(JsonGenerator json, TransferVerdict verdict) throws IOException {
        json.writeObjectFieldStart("transactions");
        for (TransferFigure figure : TransferFigure.values()) {
            json.writeNumberField(figure.field(), verdict.get(figure));
        }
        json.writeBooleanField("passed", verdict.passed());
        json.writeEndObject();
    }
}
