package io.regent.lab.bench;

import io.regent.cli.common.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Formats the figures of all systems as tables, side by side with those of ZooKeeper alone.
 *
 * <p>Pure.
 */
final class Report {
    private static final double MS_PER_S = 1_000;
    private static final double NANOS_PER_MS = 1e6;
    private static final double TENS = 10;
    private static final double HUNDREDS = 100;

    private final List<Trial.Result> results;

    /** @param results one or more; the ratio is between the first two */
    Report(List<Trial.Result> results) {
        this.results = List.copyOf(results);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>(table().lines());
        lines.add("");
        lines.addAll(baseline().lines());
        lines.add("");
        lines.addAll(processorTimes().lines());
        lines.add("");
        for (Trial.Result result : results) {
            Verification.Result verified = result.verification();
            lines.add(result.name() + ": "
                    + (verified.passed()
                            ? "all " + verified.checked() + " states that brokers received are those in ZooKeeper"
                            : "WRONG: " + verified.wrong() + " of " + verified.checked()
                                    + " states that brokers received, such as: " + verified.firstWrong()));
        }
        return lines;
    }

    private TextTable table() {
        List<String> headings = new ArrayList<>(List.of("Medians"));
        results.forEach(result -> headings.add(result.name()));
        if (results.size() > 1) {
            headings.add("Ratio");
        }
        headings.add("ZooKeeper alone");
        TextTable table = new TextTable(headings.toArray(String[]::new));
        for (Figure figure : Figure.values()) {
            if (figure.isOptional()
                    && results.stream()
                            .allMatch(result -> result.samples().of(figure).isEmpty())) {
                continue;
            }
            List<String> row = new ArrayList<>(List.of(figure.label()));
            results.forEach(result -> row.add(text(figure, result.samples().median(figure))));
            if (results.size() > 1) {
                row.add(ratio(
                        results.get(0).samples().median(figure),
                        results.get(1).samples().median(figure)));
            }
            row.add(baselineOf(figure).map(Report::duration).orElse(""));
            table.row(row.toArray(String[]::new));
        }
        return table;
    }

    /**
     * What ZooKeeper alone takes for the reads of a takeover or the writes of an election, measured in the run of the first
     * system.
     */
    private Optional<Double> baselineOf(Figure figure) {
        ZooKeeperBaseline.Times baseline = results.get(0).baseline();
        return switch (figure) {
            case COLD_ALL_SENT, STANDBY_ALL_SENT -> Optional.of(baseline.multiReads() / NANOS_PER_MS);
            case DEATH_LEADERS -> Optional.of(baseline.multiWrites() / NANOS_PER_MS);
            default -> Optional.empty();
        };
    }

    private TextTable baseline() {
        List<String> headings = new ArrayList<>(List.of("ZooKeeper alone, beside"));
        results.forEach(result -> headings.add(result.name()));
        TextTable table = new TextTable(headings.toArray(String[]::new));
        row(
                table,
                "all states read by multis of 500",
                result -> result.baseline().multiReads());
        row(
                table,
                "all states read by one getData each",
                result -> result.baseline().singleReads());
        row(
                table,
                "a third of them written by checked multis of 500",
                result -> result.baseline().multiWrites());
        return table;
    }

    /** On a busy machine processor time is a better measure than elapsed time. */
    private TextTable processorTimes() {
        List<String> headings =
                new ArrayList<>(List.of("Processor time until quiet: controller / ZooKeeper / harness"));
        results.forEach(result -> headings.add(result.name()));
        TextTable table = new TextTable(headings.toArray(String[]::new));
        for (String phase : results.get(0).processorTimes().keySet()) {
            List<String> row = new ArrayList<>(List.of(phase));
            results.forEach(result -> row.add(text(result.processorTimes().get(phase))));
            table.row(row.toArray(String[]::new));
        }
        return table;
    }

    private static String text(CpuMeter.Used used) {
        return duration((double) used.controllerMs()) + " / " + duration((double) used.zooKeeperMs()) + " / "
                + duration((double) used.harnessMs());
    }

    private interface Nanos {
        long of(Trial.Result result);
    }

    private void row(TextTable table, String label, Nanos nanos) {
        List<String> row = new ArrayList<>(List.of(label));
        results.forEach(result -> row.add(duration(nanos.of(result) / NANOS_PER_MS)));
        table.row(row.toArray(String[]::new));
    }

    private static String text(Figure figure, OptionalDouble value) {
        if (value.isEmpty()) {
            return "-";
        }
        return switch (figure.unit()) {
            case MS -> duration(value.getAsDouble());
            case MB -> String.format(Locale.ROOT, "%.0f MB", value.getAsDouble());
            case COUNT -> String.format(Locale.ROOT, "%.0f", value.getAsDouble());
        };
    }

    /** Three significant digits: on a machine with other work no measurement is more precise. */
    static String duration(double ms) {
        if (ms >= TENS * MS_PER_S) {
            return String.format(Locale.ROOT, "%.1f s", ms / MS_PER_S);
        }
        if (ms >= MS_PER_S) {
            return String.format(Locale.ROOT, "%.2f s", ms / MS_PER_S);
        }
        return String.format(Locale.ROOT, ms >= HUNDREDS ? "%.0f ms" : "%.1f ms", ms);
    }

    /** The second value divided by the first. */
    private static String ratio(OptionalDouble first, OptionalDouble second) {
        return first.isEmpty() || second.isEmpty() || first.getAsDouble() == 0
                ? "-"
                : String.format(Locale.ROOT, "%.1f", second.getAsDouble() / first.getAsDouble());
    }
}
