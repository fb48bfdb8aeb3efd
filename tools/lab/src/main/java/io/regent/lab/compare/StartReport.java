package io.regent.lab.compare;

import io.regent.admin.common.Units;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the report of {@code regent compare start}. Pure. */
final class StartReport {

    private static final double KB_PER_MB = 1024;

    private StartReport() {}

    /**
     * @param starts by system; a ratio is the first system's median divided by the other's
     * @param partitions of the topic that exists at the second start of each round
     * @param idle how long a broker idled before its memory was read
     */
    static Report of(SequencedMap<String, List<Measurement>> starts, int partitions, Duration idle) {
        int rounds = (int) starts.firstEntry().getValue().stream()
                .filter(start -> start.kind() == Measurement.Kind.EMPTY)
                .count();
        return Report.ofText(
                new Block.Lines(List.of(Cell.spreadHeading(rounds))),
                table("Empty log directory", Measurement.Kind.EMPTY, starts, idle),
                table("Restart with " + partitions + " partitions", Measurement.Kind.WITH_TOPIC, starts, idle));
    }

    private static Table table(
            String heading, Measurement.Kind kind, Map<String, List<Measurement>> starts, Duration idle) {
        Function<String, Stream<Measurement>> ofKind =
                system -> starts.get(system).stream().filter(start -> start.kind() == kind);
        List<Row<String>> rows = List.of(
                row("Time until it serves, ms", ofKind, Measurement::servesMs),
                row("CPU time until then, ms", ofKind, Measurement::cpuMs),
                row(
                        "Resident after " + Units.duration(idle) + " idle, MB",
                        ofKind,
                        start -> start.residentKb() / KB_PER_MB));
        return Table.of(heading, List.copyOf(starts.keySet()), name -> name, rows)
                .withRatios(Table.Baseline.OTHER_SYSTEM);
    }

    private static Row<String> row(
            String label, Function<String, Stream<Measurement>> starts, Function<Measurement, Number> figure) {
        return new Row<>(
                label, system -> Cell.spread(starts.apply(system).map(figure).toList()));
    }
}
