package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import java.util.List;

/** A few figures as bars on one linear scale that starts at zero. Pure. */
public final class BarChart {
    private BarChart() {}

    /** @param text the formatted value */
    public record Bar(String name, long value, String text) {}

    /** @param scale the longest of these bars fills the width; charts that share them are comparable */
    public static Html of(String title, Colour colour, List<Bar> bars, List<Bar> scale) {
        long fullValue = scale.stream().mapToLong(Bar::value).reduce(1, Math::max);
        return tag(
                "div.card.bars",
                tag("h3", title),
                bars.stream().map(bar -> row(bar, colour, fullValue)).toList());
    }

    private static Html row(Bar row, Colour colour, long fullValue) {
        Html bar =
                tag("i." + colour.cssClass).with("style", "width:" + Numbers.percent((double) row.value() / fullValue));
        return tag("div", tag("span", row.name()), tag("b", row.text()), bar);
    }
}
