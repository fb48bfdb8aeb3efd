package io.regent.lab.drill;

import io.regent.cli.common.TextTable;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Verdict;
import io.regent.lab.drill.transfer.TransferFigure;
import io.regent.lab.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Formats the drills of several systems as one table, with the ratio of each figure to that of the first system.
 *
 * <p>Immutable; never prints.
 *
 * @param results the others are compared with the first one
 */
record FailoverReport(List<FailoverResult> results) {
    private static final String NOTHING = "-";

    List<String> lines() {
        List<String> lines = new ArrayList<>(table().lines());
        lines.add("");
        results.forEach(result -> lines.add(result.name() + ": " + DrillText.conclusion(result.drill())));
        return lines;
    }

    TextTable table() {
        List<RoundResult> rounds = results.get(0).drill().rounds();
        String fault = rounds.get(0).fault();
        TextTable table = new TextTable(row(
                rounds.size() == 1
                        ? "One " + fault
                        : "Medians of " + rounds.size() + " " + (fault.equals("kill") ? "kills" : "times " + fault)
                                + " (least to greatest)",
                FailoverResult::name,
                other -> "Times"));
        times(table, "Longest time without a write, any partition, ms", FailoverResult::longestGapsMs);
        times(table, "Another controller after, ms", result -> result.afterKillMs(Stage.ELECTED));
        times(table, "All leaders elsewhere after, ms", result -> result.afterKillMs(Stage.LEADERS_MOVED));
        times(table, "All partitions take writes after, ms", result -> result.afterKillMs(Stage.RECOVERED));
        times(table, "Restarted, in every ISR after, ms", FailoverResult::rejoinedMs);
        count(table, "Records acknowledged", Verdict::acknowledged);
        count(table, "Records lost", Verdict::lost);
        if (results.stream().anyMatch(result -> result.drill().verdict().lostByAllReplicas() > 0)) {
            count(table, "Of those, lost by all replicas", Verdict::lostByAllReplicas);
        }
        count(table, "Records duplicated", Verdict::duplicated);
        if (results.getFirst().drill().transfers().isPresent()) {
            for (TransferFigure figure : TransferFigure.values()) {
                table.row(row(
                        figure.label(),
                        result -> Long.toString(
                                result.drill().transfers().orElseThrow().get(figure)),
                        other -> ""));
            }
        }
        return table;
    }

    private void times(TextTable table, String title, Function<FailoverResult, long[]> figures) {
        long[] first = figures.apply(results.get(0));
        table.row(row(title, result -> text(figures.apply(result)), other -> ratio(figures.apply(other), first)));
    }

    private void count(TextTable table, String title, ToLongFunction<Verdict> figure) {
        table.row(row(
                title, result -> Long.toString(figure.applyAsLong(result.drill().verdict())), other -> ""));
    }

    /** A cell for the first system; for each other one a cell and its comparison. */
    private String[] row(
            String title, Function<FailoverResult, String> cell, Function<FailoverResult, String> comparison) {
        List<String> cells = new ArrayList<>(List.of(title, cell.apply(results.get(0))));
        for (FailoverResult other : results.subList(1, results.size())) {
            cells.add(cell.apply(other));
            cells.add(comparison.apply(other));
        }
        return cells.toArray(String[]::new);
    }

    private static String text(long[] values) {
        if (values.length == 0) {
            return NOTHING;
        }
        Spread spread = Spread.of(values);
        return values.length == 1
                ? Long.toString(values[0])
                : String.format(Locale.ROOT, "%.0f (%d to %d)", spread.median(), spread.least(), spread.greatest());
    }

    private static String ratio(long[] other, long[] first) {
        if (other.length == 0 || first.length == 0 || Spread.of(first).median() == 0) {
            return NOTHING;
        }
        return String.format(
                Locale.ROOT,
                "%.1f",
                Spread.of(other).median() / Spread.of(first).median());
    }
}
