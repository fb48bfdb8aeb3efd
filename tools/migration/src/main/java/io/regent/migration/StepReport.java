package io.regent.migration;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.regent.admin.check.CheckReport;
import io.regent.admin.output.Output;
import io.regent.admin.output.TextTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects what one step has found, and prints it. One thread. */
public final class StepReport {
    private final SetMultimap<Problem, String> problems = TreeMultimap.create();
    private final Set<Change> changes = new LinkedHashSet<>();
    private Map<String, Long> counts = Map.of();

    /** What becomes of a configuration key. */
    enum Kind {
        DROPPED,
        RENAMED,
        SET,
        DEFAULT
    }

    private record Change(String key, Kind kind, String note) {}

    /** @param subject what has the problem; never a secret */
    public void add(Problem problem, Object subject) {
        problems.put(problem, subject.toString());
    }

    void change(String key, Kind kind, String note) {
        changes.add(new Change(key, kind, note));
    }

    public void count(Snapshot snapshot) {
        counts = snapshot.counts();
    }

    public boolean has(Problem problem) {
        return problems.containsKey(problem);
    }

    public boolean hasErrors() {
        return problems.keySet().stream().anyMatch(Problem::isError);
    }

    /** All subjects by the code of their problem. A finding names only the first few. */
    public Map<String, Collection<String>> subjects() {
        Map<String, Collection<String>> subjects = new LinkedHashMap<>();
        problems.asMap().forEach((problem, all) -> subjects.put(problem.code(), all));
        return subjects;
    }

    /** Prints why a step that writes has not run, and returns the exit code. */
    public int refuse(Output output) {
        changes.clear();
        return print(output, "Nothing was changed.");
    }

    /** Returns the exit code. */
    public int print(Output output, String summary) {
        CheckReport findings = new CheckReport(problems.keySet().stream()
                .map(problem -> problem.about(problems.get(problem)))
                .toList());
        List<Change> sorted = changes.stream()
                .sorted(Comparator.comparing(Change::kind).thenComparing(Change::key))
                .toList();
        List<String> lines = new ArrayList<>(table(sorted));
        if (!counts.isEmpty()) {
            lines.add("Metadata: " + Joiner.on(", ").withKeyValueSeparator(' ').join(counts) + ".");
            lines.add("");
        }
        lines.addAll(findings.lines(summary));
        Map<String, Object> document = new LinkedHashMap<>(findings.document());
        document.put("summary", summary);
        document.put("subjects", subjects());
        document.put("counts", counts);
        document.put(
                "changes",
                sorted.stream()
                        .map(each -> ImmutableMap.of("key", each.key(), "change", each.kind(), "note", each.note()))
                        .toList());
        output.result(lines, document);
        return Output.exitCode(!hasErrors());
    }

    private static List<String> table(List<Change> changes) {
        TextTable table = new TextTable("CHANGE", "KEY", "NOTE");
        changes.forEach(each -> table.row(each.kind().name().toLowerCase(Locale.ROOT), each.key(), each.note()));
        return changes.isEmpty()
                ? List.of()
                : Stream.concat(table.lines().stream(), Stream.of("")).toList();
    }
}
