package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import java.util.List;

/** A few figures beside each other, as bars from zero on one linear scale. Pure. */
public final class BarChart {
    private BarChart() {}

    /** @param text the value for people */
    public record Row(String name, long value, String text) {}

    /** @param fullValue the value of a bar that fills the width; charts that share it can be compared */
    public static Html of(String title, Colour colour, long fullValue, List<Row> rows) {
        return tag(
                "div.card.bars",
                tag("h3", title),
                rows.stream().map(row -> row(row, colour, fullValue)).toList());
    }

    private static Html row(Row row, Colour colour, long fullValue) {
        Html bar = tag("i." + colour.cssClass)
                .with("style", "width:" + Numbers.percent((double) row.value() / Math.max(1, fullValue)));
        return tag("div", tag("span", row.name()), tag("b", row.text()), bar);
    }
}
