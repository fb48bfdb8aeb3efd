package io.regent.it.storage.mishap;

import static java.util.stream.Collectors.joining;

import io.regent.it.storage.mishap.Outcome.Reading;
import java.util.List;
import java.util.stream.Stream;

/** Prints the outcomes of all products as one table. Pure. */
final class Report {
    private static final String LEGEND = """
            A cell has the readings of Java's consumer and of librdkafka, and then the records that any replica keeps.
            400+20/3 means 400 records and 20 wrong or aborted ones within 3 s. ~ never reached the end; ! saw errors.
            N no writes; E a broker ended; R reported by health; G given up; W whole on each running replica.
            U unblocked by the commands that health prints.
            """;

    private Report() {}

    static String of(List<Comparison> comparisons) {
        StringBuilder table = new StringBuilder(LEGEND);
        Scene scene = null;
        for (Comparison comparison : comparisons) {
            Row row = comparison.row();
            if (row.scene() != scene) {
                scene = row.scene();
                table.append('\n')
                        .append(line("of", Stream.of(Product.values()).map(Product::label), Row.words(scene)));
            }
            table.append(line(
                    Integer.toString(row.content().requiredRecords()),
                    Stream.of(Product.values())
                            .map(comparison.outcomes()::get)
                            .map(outcome -> outcome == null ? "" : cell(outcome)),
                    row.title()
                            + row.exemption()
                                    .map(reason -> " [" + Row.words(reason) + "]")
                                    .orElse("")));
        }
        return table.toString();
    }

    private static String line(String required, Stream<String> cells, String title) {
        return "%3s | %s | %s%n"
                .formatted(required, cells.map("%-26s"::formatted).collect(joining(" | ")), title);
    }

    private static String cell(Outcome outcome) {
        return "%-8s %-8s %3d %s"
                .formatted(
                        text(outcome.java()),
                        text(outcome.librdkafka()),
                        outcome.kept().cardinality(),
                        outcome.facts().stream()
                                .sorted()
                                .map(fact -> fact.name().substring(0, 1))
                                .collect(joining()));
    }

    private static String text(Reading reading) {
        return reading.records().cardinality()
                + (reading.wrong() > 0 ? "+" + reading.wrong() : "")
                + "/"
                + reading.seconds()
                + (reading.reachedEnd() ? "" : "~")
                + (reading.errors() > 0 ? "!" : "");
    }
}
