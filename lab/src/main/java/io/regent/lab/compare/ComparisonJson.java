package io.regent.lab.compare;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.cli.node.ActiveController;
import io.regent.lab.drill.DrillJson;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.JsonText;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Writes a comparison as JSON. Programs read the fields: their names stay. What was not measured is left out. */
final class ComparisonJson {
    private ComparisonJson() {}

    static JsonText of(Comparison comparison, Invocation invocation) {
        return json -> {
            json.writeStartObject();
            json.writeStringField("command", invocation.command());
            json.writeStringField("started", invocation.started().toString());
            json.writeStringField("machine", invocation.machine());
            json.writeStringField("version", invocation.version());
            json.writeNumberField("rounds", comparison.rounds());
            json.writeBooleanField("passed", comparison.passed());
            json.writeArrayFieldStart("systems");
            for (SystemResult system : comparison.systems()) {
                system(json, system);
            }
            json.writeEndArray();
            json.writeEndObject();
        };
    }

    private static void system(JsonGenerator json, SystemResult system) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", system.name());
        ifPresent(json, "failure", system.failure());
        ifPresent(json, "startMs", system.footprint().map(SystemResult.Footprint::startMs));
        ifPresent(json, "brokersResidentMb", system.footprint().map(SystemResult.Footprint::brokersMb));
        ifPresent(json, "zooKeeperResidentMb", system.footprint().map(SystemResult.Footprint::zooKeeperMb));
        election(json, system.election());
        json.writeObjectFieldStart("drills");
        for (Scenario scenario : new TreeSet<>(system.scenarios())) {
            json.writeObjectFieldStart(scenario.toString());
            ifPresent(json, "waitedMs", system.waited(scenario).map(BarChart.Row::value));
            ifPresent(json, "electedMs", system.electedMs(scenario));
            json.writeEndObject();
        }
        json.writeEndObject();
        json.writeArrayFieldStart("metadata");
        for (StoredMetadata stored : system.metadata()) {
            metadata(json, stored);
        }
        json.writeEndArray();
        if (system.drill().isPresent()) {
            json.writeFieldName("drill");
            DrillJson.of(system.drill().get()).writeTo(json);
        }
        json.writeEndObject();
    }

    private static void election(JsonGenerator json, Election election) throws IOException {
        json.writeObjectFieldStart("election");
        json.writeStringField("kind", election.name().toLowerCase(Locale.ROOT));
        json.writeStringField("chosen", election.chosen);
        json.writeStringField("replaced", election.replaced);
        json.writeStringField("tradeOff", election.tradeOff);
        json.writeEndObject();
    }

    private static void metadata(JsonGenerator json, StoredMetadata stored) throws IOException {
        json.writeStartObject();
        json.writeStringField("store", stored.store());
        json.writeNumberField("controller", stored.controller().brokerId());
        ifPresent(
                json,
                "epoch",
                Optional.of(stored.controller().epoch()).filter(epoch -> epoch != ActiveController.UNKNOWN_EPOCH));
        json.writeArrayFieldStart("voters");
        for (Map.Entry<Integer, Long> voter : stored.voters().entrySet()) {
            json.writeStartObject();
            json.writeNumberField("id", voter.getKey());
            json.writeNumberField("logEndOffset", voter.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("leaderEpochs");
        for (int epoch : stored.leaderEpochs()) {
            json.writeNumber(epoch);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void ifPresent(JsonGenerator json, String field, Optional<?> numberOrText) throws IOException {
        if (numberOrText.isPresent()) {
            json.writeObjectField(field, numberOrText.get());
        }
    }
}
