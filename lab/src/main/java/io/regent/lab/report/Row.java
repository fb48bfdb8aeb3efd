package io.regent.lab.report;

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
}
