package io.regent.lab.traffic;

import io.regent.lab.paired.Ratio;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Collects the figures of Kafka's Java clients, and compares the first system with the others. One thread. */
final class TrafficReport {
    private final SequencedMap<String, Map<TrafficFigure, List<Double>>> systems = new LinkedHashMap<>();

    /** Adds a figure of each of some slices. All systems that have this figure must get as many. */
    void add(String system, TrafficFigure figure, List<Double> slices) {
        systems.computeIfAbsent(system, _ -> new EnumMap<>(TrafficFigure.class))
                .computeIfAbsent(figure, _ -> new ArrayList<>())
                .addAll(slices);
    }

    Report whole() {
        List<String> names = List.copyOf(systems.keySet());
        return Report.ofText(
                table("Median (min to max)", names, this::cell),
                table(Ratio.heading(names.getFirst()), names.subList(1, names.size()), this::ratioCell));
    }

    private static Table table(String heading, List<String> names, BiFunction<String, TrafficFigure, Cell> cell) {
        List<Row<String>> rows = Stream.of(TrafficFigure.values())
                .map(figure -> new Row<String>(figure.label, system -> cell.apply(system, figure)))
                .toList();
        return Table.of(heading, names, name -> name, rows);
    }

    private List<Double> slices(String system, TrafficFigure figure) {
        return systems.get(system).getOrDefault(figure, List.of());
    }

    private Cell cell(String system, TrafficFigure figure) {
        List<Double> slices = slices(system, figure);
        return slices.isEmpty()
                ? Cell.text("not supported")
                : Cell.spread(slices.stream().filter(Double::isFinite).toList());
    }

    private Cell ratioCell(String peer, TrafficFigure figure) {
        List<Double> own = slices(systems.firstEntry().getKey(), figure);
        List<Double> other = slices(peer, figure);
        return (figure.isRate ? Ratio.of(own, other, Double.NaN) : Ratio.of(other, own, Double.NaN))
                .map(ratio -> Cell.text(ratio.text()))
                .orElse(Cell.NONE);
    }
}
