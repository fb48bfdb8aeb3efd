package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import java.util.List;
import java.util.stream.IntStream;

/** Tables whose rows begin with their name. Pure. */
public final class HtmlTable {
    private HtmlTable() {}

    /** Rows of a name and a value. */
    public static Html pairs(List<? extends List<?>> rows) {
        return tag("table.pairs", body(List.of("", ""), rows));
    }

    /**
     * On a phone the cells of a row stand below each other, each with the heading of its column.
     *
     * @param rows the first one has the headings
     */
    public static Html columns(List<? extends List<?>> rows) {
        List<Html> headings = rows.getFirst().stream()
                .map(heading -> tag("th", heading).with("scope", "col"))
                .toList();
        return tag(
                "table.columns",
                tag("thead", tag("tr", headings)),
                body(rows.getFirst(), rows.subList(1, rows.size())));
    }

    private static Html body(List<?> headings, List<? extends List<?>> rows) {
        return tag("tbody", rows.stream().map(cells -> row(headings, cells)).toList());
    }

    private static Html row(List<?> headings, List<?> cells) {
        return tag(
                "tr",
                tag("th", cells.getFirst()).with("scope", "row"),
                IntStream.range(1, cells.size())
                        .mapToObj(column -> tag("td", cells.get(column)).with("data-column", headings.get(column)))
                        .toList());
    }
}
