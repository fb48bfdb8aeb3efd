package io.regent.cli.check;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.cli.common.Terminal;
import io.regent.controller.fitness.Finding;
import io.regent.controller.fitness.Finding.Level;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** The findings of a check, the most serious first, for people and for scripts. Immutable. */
record Report(List<Finding> findings) {
    private static final String INDENT = " ".repeat(9);

    Report {
        findings = findings.stream()
                .distinct()
                .sorted(Comparator.comparing(Finding::level))
                .toList();
    }

    long count(Level level) {
        return findings.stream().filter(finding -> finding.level() == level).count();
    }

    String text() {
        List<String> lines = new ArrayList<>();
        for (Finding finding : findings) {
            lines.add("%-8s %s".formatted(finding.level(), finding.code())
                    + finding.key().map(key -> ", key " + key).orElse("")
                    + (finding.nodes().isEmpty() ? "" : ", nodes " + finding.nodes()));
            lines.add(INDENT + finding.message());
            if (!finding.remedy().isEmpty()) {
                lines.add(INDENT + "Remedy: " + finding.remedy());
            }
            lines.add("");
        }
        lines.add("Errors: %s, not checked: %s, warnings: %s. %s"
                .formatted(count(Level.ERROR), count(Level.UNKNOWN), count(Level.WARNING), verdict()));
        return lines.stream().map(Terminal::printable).collect(Collectors.joining(System.lineSeparator()));
    }

    private String verdict() {
        if (count(Level.ERROR) > 0) {
            return "Do not start this node yet.";
        }
        return count(Level.UNKNOWN) > 0 ? "The check is incomplete." : "This node can join.";
    }

    String json() {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text).useDefaultPrettyPrinter()) {
            json.writeStartObject();
            json.writeNumberField("errors", count(Level.ERROR));
            json.writeNumberField("unknown", count(Level.UNKNOWN));
            json.writeNumberField("warnings", count(Level.WARNING));
            json.writeArrayFieldStart("findings");
            for (Finding finding : findings) {
                write(json, finding);
            }
            json.writeEndArray();
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, Finding finding) throws IOException {
        json.writeStartObject();
        json.writeStringField("code", finding.code());
        json.writeStringField("level", finding.level().name());
        json.writeStringField("message", finding.message());
        json.writeStringField("key", finding.key().orElse(null));
        json.writeArrayFieldStart("nodes");
        for (int node : finding.nodes()) {
            json.writeNumber(node);
        }
        json.writeEndArray();
        json.writeStringField("remedy", finding.remedy());
        json.writeEndObject();
    }
}
