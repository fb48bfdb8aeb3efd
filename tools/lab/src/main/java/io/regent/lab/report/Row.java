package io.regent.lab.report;

import io.regent.admin.output.Document;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Defines a figure once, for tables and for JSON.
 *
 * @param <S> the result of one system
 * @param key in JSON; empty if the figure is only shown
 * @param applies whether the figure says something about a system; a table omits a row that applies to none of its
 *     systems, but JSON keeps it
 */
public record Row<S>(String key, String label, Function<S, Cell> cell, Predicate<S> applies) {

    public Row(String key, String label, Function<S, Cell> cell) {
        this(key, label, cell, system -> true);
    }

    public Row(String label, Function<S, Cell> cell) {
        this("", label, cell);
    }

    public Row<S> onlyIf(Predicate<S> condition) {
        return new Row<>(key, label, cell, applies.and(condition));
    }

    /** For a {@link Cell#count} of something that usually does not happen. */
    public Row<S> unlessZero() {
        return onlyIf(system -> !cell.apply(system).equals(Cell.count(0)));
    }

    public Row<S> ifMeasured() {
        return onlyIf(system -> !cell.apply(system).text().equals(Cell.NONE.text()));
    }

    /** The same rows for a larger result. Their cells are empty where it lacks the part that they describe. */
    public static <S, P> List<Row<S>> ofPart(Function<S, Optional<P>> part, List<Row<P>> rows) {
        return rows.stream()
                .map(row -> new Row<S>(
                        row.key,
                        row.label,
                        part.andThen(row::cellOf),
                        system -> part.apply(system).filter(row.applies).isPresent()))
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
