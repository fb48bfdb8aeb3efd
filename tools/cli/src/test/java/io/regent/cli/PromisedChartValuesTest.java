package io.regent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.testing.ProjectFiles;
import io.regent.testing.Tables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The Helm chart's schema accepts every value of a released chart. {@code dist/test-chart} checks the defaults. */
class PromisedChartValuesTest {
    @Test
    void theValuesAreThoseOfTheTable() throws IOException {
        JsonNode schema = new ObjectMapper()
                .readTree(ProjectFiles.HOME
                        .resolve("dist/helm/regent/values.schema.json")
                        .toFile());

        Tables.of(getClass(), "chart-values.txt").check(describe("Values", schema, schema));
    }

    private static List<String> describe(String path, JsonNode value, JsonNode schema) {
        if (value.has("$ref")) {
            return describe(path, schema.at(value.get("$ref").asText().substring(1)), schema);
        }
        List<String> lines = new ArrayList<>();
        JsonNode types = value.path("type");
        if (types.isTextual()) {
            lines.add(path + " " + types.asText());
        }
        types.forEach(type -> lines.add(path + " " + type.asText()));
        value.path("enum").forEach(choice -> lines.add(path + " = " + choice.asText()));
        value.path("properties")
                .properties()
                .forEach(field -> lines.addAll(describe(path + "." + field.getKey(), field.getValue(), schema)));
        for (String elements : List.of("items", "additionalProperties")) {
            if (value.has(elements)) {
                lines.addAll(describe(path + ".*", value.get(elements), schema));
            }
        }
        return lines;
    }
}
