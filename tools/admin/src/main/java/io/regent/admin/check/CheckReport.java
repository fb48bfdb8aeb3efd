package io.regent.admin.check;

import io.regent.admin.output.Document;
import io.regent.admin.output.JsonText;
import io.regent.admin.output.JsonValues;
import io.regent.common.Printable;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The findings of a check, the most serious first, for people and for scripts. Immutable. */
public record CheckReport(List<Finding> findings) {
    private static final String INDENT = " ".repeat(9);

    public CheckReport {
        findings = findings.stream()
                .distinct()
                .sorted(Comparator.comparing(Finding::level))
                .toList();
    }

    public long count(Level level) {
        return findings.stream().filter(finding -> finding.level() == level).count();
    }

    public String text() {
        return lines(verdict()).stream().map(Printable::of).collect(Collectors.joining(System.lineSeparator()));
    }

    /** @param verdict the end of the last line */
    public List<String> lines(String verdict) {
        List<String> lines = new ArrayList<>();
        for (Finding finding : UnknownKeys.grouped(findings)) {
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
                .formatted(count(Level.ERROR), count(Level.UNKNOWN), count(Level.WARNING), verdict));
        return lines;
    }

    private String verdict() {
        if (count(Level.ERROR) > 0) {
            return "Do not start this node yet.";
        }
        return count(Level.UNKNOWN) > 0 ? "The check is incomplete." : "This node can join.";
    }

    public String json() {
        return JsonText.of(document());
    }

    /** The fields of the JSON. */
    public Map<String, Object> document() {
        return Document.of("errors", count(Level.ERROR))
                .with("unknown", count(Level.UNKNOWN))
                .with("warnings", count(Level.WARNING))
                .with("findings", findings.stream().map(CheckReport::fields).toList());
    }

    private static Map<String, Object> fields(Finding finding) {
        Map<String, Object> fields = JsonValues.fields(finding);
        fields.put("level", finding.level().name());
        return fields;
    }
}
