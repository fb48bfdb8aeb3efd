package io.regent.lab.traffic;

import io.regent.lab.report.Cell;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Stream;

/** Builds the report of {@code regent compare traffic}. Pure. */
final class TrafficReport {

    private TrafficReport() {}

    /** @param rounds by system; the first system is the baseline for the ratios */
    static Report of(SequencedMap<String, List<Map<TrafficFigure, Long>>> rounds) {
        List<Row<String>> rows = Stream.of(TrafficFigure.values())
                .map(figure -> new Row<String>(figure.label(), system -> cell(rounds.get(system), figure)))
                .toList();
        String heading = Cell.spreadHeading(rounds.firstEntry().getValue().size());
        Table table = Table.of(heading, List.copyOf(rounds.keySet()), name -> name, rows);
        return Report.ofText(table.withRatios(Table.Baseline.FIRST_SYSTEM));
    }

    private static Cell cell(List<Map<TrafficFigure, Long>> rounds, TrafficFigure figure) {
        List<Long> samples = rounds.stream()
                .map(round -> round.get(figure))
                .filter(Objects::nonNull)
                .toList();
        return samples.isEmpty() ? Cell.text("not supported") : Cell.spread(samples);
    }
}
