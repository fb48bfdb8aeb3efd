package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * A timeline with a lane for each broker or partition. Positions are percentages and each text has a cell of its own,
 * so that nothing overlaps at any width, however close two events are.
 *
 * <p>One thread. Times are in milliseconds; the fault is at 0.
 */
public final class LaneChart {
    /** The time shown before 0, as a share of the time after it. */
    private static final double LEAD_IN = 0.1;

    /** As a share of the width: one pixel on a phone. */
    private static final double SHORTEST_BAR = 0.005;

    /** A phone shows every second tick. */
    private static final int MAX_TICKS = 6;

    private static final int MIDDLE_PX = 10;

    /** Either end may be infinite. */
    public record Bar(double fromMs, double toMs, Colour colour) {}

    private final double fromMs;
    private final double toMs;
    private final List<Html> rows = new ArrayList<>();
    private final List<Html> marks = new ArrayList<>();
    private final Set<Colour> used = EnumSet.noneOf(Colour.class);

    /** @param toMs the end of the axis, above 0 */
    public LaneChart(double toMs) {
        this.fromMs = -LEAD_IN * toMs;
        this.toMs = toMs;
    }

    /** Starts a group of lanes, with a heading for the figures at their ends. */
    public void group(String name, String figures) {
        rows.add(row("div.lane.group", name, marks, figures));
    }

    /** Adds an event, with a line through all lanes below it. */
    public void mark(String name, double atMs) {
        String x = Numbers.percent(share(atMs));
        Html line = tag("line.mark").with("x1", x).with("x2", x).with("y2", "100%");
        Html dot = tag("circle").with("cx", x).with("cy", MIDDLE_PX).with("r", 4);
        rows.add(row(
                "div.lane",
                name,
                List.of(rect("line", 0, 1, 1), marks, line.with("y1", MIDDLE_PX), dot),
                Numbers.ms((long) atMs)));
        marks.add(line);
    }

    /** @param bars later ones are drawn over earlier ones */
    public void lane(String name, List<Bar> bars, String figure) {
        List<Bar> visible = bars.stream()
                .filter(bar -> share(bar.fromMs()) < share(bar.toMs()))
                .toList();
        visible.forEach(bar -> used.add(bar.colour()));
        rows.add(row("div.lane", name, List.of(visible.stream().map(this::bar).toList(), marks), figure));
    }

    private Html bar(Bar bar) {
        // The thickness repeats the colour's meaning for colour-blind readers.
        int heightPx = switch (bar.colour()) {
            case SERVES, RETURNS -> 4;
            case FAILED -> 8;
            case CONTROLLER, WAITS -> 12;
        };
        return rect(bar.colour().cssClass, share(bar.fromMs()), share(bar.toMs()), heightPx);
    }

    private static Html rect(String cssClass, double from, double to, int heightPx) {
        return tag("rect." + cssClass)
                .with("x", Numbers.percent(from))
                .with("width", Numbers.percent(Math.max(SHORTEST_BAR, to - from)))
                .with("y", MIDDLE_PX - heightPx / 2)
                .with("height", heightPx)
                .with("rx", heightPx / 3);
    }

    private static Html row(String selector, String name, List<?> drawing, String figure) {
        return tag(selector, tag("span", name), tag("svg", drawing).with("aria-hidden", true), tag("span", figure));
    }

    private double share(double ms) {
        return Math.clamp((ms - fromMs) / (toMs - fromMs), 0, 1);
    }

    /** The lanes with their axis and the meaning of their colours. */
    public Html html() {
        List<Html> key = used.stream()
                .map(colour -> tag("span", tag("i." + colour.cssClass), colour.meaning))
                .toList();
        return tag(
                "div.card",
                rows,
                row("div.lane", "", ticks(), ""),
                tag("p.key", key).with("aria-hidden", true));
    }

    private List<Html> ticks() {
        long stepMs = roundedUp(toMs / MAX_TICKS);
        return LongStream.rangeClosed(0, (long) toMs / stepMs)
                .mapToObj(tick -> tag(tick % 2 == 0 ? "text.soft" : "text.soft.wide", Numbers.duration(tick * stepMs))
                        .with("x", Numbers.percent(share((double) tick * stepMs)))
                        .with("y", "90%"))
                .toList();
    }

    /** The next of 1, 2, 5, 10, 20, 50, ... */
    private static long roundedUp(double least) {
        long power = (long) Math.pow(10, Math.floor(Math.log10(Math.max(1, least))));
        return LongStream.of(power, 2 * power, 5 * power)
                .filter(step -> step >= least)
                .findFirst()
                .orElse(10 * power);
    }
}
