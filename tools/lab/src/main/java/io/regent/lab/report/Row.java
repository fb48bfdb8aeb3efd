package io.regent.lab.report;

import io.regent.admin.output.Document;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Defines a figure once, for tables and for JSON.
 *
 * @param <S> the result of one system
 * @param key in JSON; empty if the figure is only shown
 */
public record Row<S>(String key, String label, Function<S, Cell> cell) {

    public Row(String label, Function<S, Cell> cell) {
        this("", label, cell);
    }

    /** The same rows for a larger result. Their cells are empty where it lacks the part that they describe. */
    public static <S, P> List<Row<S>> ofPart(Function<S, Optional<P>> part, List<Row<P>> rows) {
        return rows.stream()
                .map(row -> new Row<>(row.key, row.label, part.andThen(row::cellOf)))
                .toList();
    }

    /** Returns a JSON object with a field for each row that has a key and a value. */
    public static <S> Document fields(S system, List<Row<S>> rows) {
        Document fields = new Document();
        for (Row<S> row : rows) {
            if (!row.key.isEmpty()) {
                fields.withPresent(row.key, row.cell.apply(system).value());
            }
        }
        return fields;
    }

    private Cell cellOf(Optional<S> result) {
        return result.map(cell).orElse(Cell.NONE);
    }
}
