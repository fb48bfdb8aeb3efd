package io.regent.lab.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Figures of one or several systems. The first cell of each row is its label. A table without rows is not shown.
 *
 * @param headings the column headings; empty for a table of one system
 */
public record Table(List<String> headings, List<List<Cell>> rows) implements Block {

    /** Which median is the divisor of a ratio. */
    public enum Baseline {
        FIRST_SYSTEM,
        OTHER_SYSTEM
    }

    /** Builds a table of labels and values for one system. */
    public static <S> Table of(S system, List<Row<S>> rows) {
        return new Table(List.of(), cells(List.of(system), rows));
    }

    /** Builds a table with a column for each system. */
    public static <S> Table of(String heading, List<S> systems, Function<S, String> name, List<Row<S>> rows) {
        return new Table(
                Stream.concat(Stream.of(heading), systems.stream().map(name)).toList(), cells(systems, rows));
    }

    private static <S> List<List<Cell>> cells(List<S> systems, List<Row<S>> rows) {
        return rows.stream()
                .filter(row -> systems.stream().anyMatch(row.applies()))
                .map(row -> Stream.concat(
                                Stream.of(Cell.text(row.label())),
                                systems.stream().map(row.cell()))
                        .toList())
                .toList();
    }

    /** Adds a column after each system but the first, with the ratio between its median and the first system's. */
    public Table withRatios(Baseline baseline) {
        Table table = this;
        for (int column = headings.size() - 1; column > 1; column--) {
            int divisor = baseline == Baseline.FIRST_SYSTEM ? 1 : column;
            int dividend = baseline == Baseline.FIRST_SYSTEM ? column : 1;
            table = table.withColumn(
                    column + 1,
                    "Ratio",
                    rows.stream()
                            .map(row -> ratio(row.get(dividend), row.get(divisor)))
                            .toList());
        }
        return table;
    }

    private static Cell ratio(Cell dividend, Cell divisor) {
        double ratio = dividend.median().orElse(Double.NaN) / divisor.median().orElse(Double.NaN);
        return Cell.text(Double.isFinite(ratio) ? String.format(Locale.ROOT, ratio < 10 ? "%.2f" : "%.1f", ratio) : "");
    }

    /** @param cells one for each row */
    public Table withColumn(int index, String heading, List<Cell> cells) {
        return new Table(
                inserted(headings, index, heading),
                IntStream.range(0, rows.size())
                        .mapToObj(row -> inserted(rows.get(row), index, cells.get(row)))
                        .toList());
    }

    private static <T> List<T> inserted(List<T> list, int index, T element) {
        List<T> copy = new ArrayList<>(list);
        copy.add(index, element);
        return List.copyOf(copy);
    }
}
