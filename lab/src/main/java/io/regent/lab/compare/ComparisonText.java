package io.regent.lab.compare;

import io.regent.cli.common.TextTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** A comparison for the terminal. The tables come last, where the eye is when the command ends. Pure. */
final class ComparisonText {
    /** As wide as the table of three systems. */
    private static final Pattern LINE = Pattern.compile("\\S.{0,95}(?= |$)");

    private ComparisonText() {}

    static List<String> lines(Comparison comparison) {
        List<String> lines = new ArrayList<>();
        comparison
                .namesByElection()
                .forEach((election, names) -> lines.addAll(paragraphs(
                        "How the controller is chosen and replaced: " + names,
                        List.of(election.chosen, election.replaced, election.tradeOff))));
        lines.addAll(paragraphs("How to read the figures (" + comparison.roundsText() + ")", Comparison.CAVEATS));
        lines.addAll(tables(List.of(
                comparison.metadata(),
                comparison.footprint(),
                comparison.records(),
                comparison.elections(),
                comparison.waits())));
        comparison.systems().forEach(system -> lines.add(system.conclusion()));
        return lines;
    }

    private static List<String> paragraphs(String heading, List<String> paragraphs) {
        List<String> lines = new ArrayList<>(List.of("", heading));
        paragraphs.stream()
                .flatMap(text -> LINE.matcher(text).results())
                .forEach(line -> lines.add((line.start() == 0 ? "- " : "  ") + line.group()));
        return lines;
    }

    /** With the same columns, and empty lines around each. */
    private static List<String> tables(List<List<List<String>>> tables) {
        String[] empty =
                Collections.nCopies(tables.getFirst().getFirst().size(), "").toArray(String[]::new);
        TextTable all = new TextTable(empty);
        for (List<List<String>> table : tables) {
            for (int row = 0; row < table.size(); row++) {
                String[] cells = table.get(row).toArray(String[]::new);
                cells[0] = (row == 0 ? "" : "  ") + cells[0];
                all.row(cells);
            }
            all.row(empty);
        }
        return all.lines();
    }
}
