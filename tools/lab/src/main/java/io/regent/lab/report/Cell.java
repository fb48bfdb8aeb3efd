package io.regent.lab.report;

import io.regent.admin.common.Units;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.DoubleFunction;

/**
 * One figure of one system.
 *
 * @param text for tables
 * @param value for JSON; empty omits the field
 * @param median of the samples, for ratios
 * @param style the CSS class that highlights it on the page, or empty
 */
public record Cell(String text, Optional<?> value, OptionalDouble median, String style) {

    /** A figure that was not measured. */
    public static final Cell NONE = text("-");

    public static Cell text(String text) {
        return new Cell(text, Optional.empty(), OptionalDouble.empty(), "");
    }

    /** The outcome of a check. */
    public static Cell checked(boolean passed, String text) {
        return new Cell(text, Optional.empty(), OptionalDouble.empty(), passed ? "passed" : "troubled");
    }

    public static Cell of(Object value, String text) {
        return new Cell(text, Optional.of(value), OptionalDouble.empty(), "");
    }

    public static Cell count(long count) {
        return count(count, false);
    }

    public static Cell count(long count, boolean mustBeZero) {
        return new Cell(
                Units.number(count),
                Optional.of(count),
                OptionalDouble.empty(),
                mustBeZero && count != 0 ? "troubled" : "");
    }

    /** Tables show the median; JSON gets all samples. */
    public static Cell median(List<? extends Number> samples, DoubleFunction<String> unit) {
        OptionalDouble median = Numbers.median(samples);
        return new Cell(
                median.isEmpty() ? NONE.text : unit.apply(median.getAsDouble()), Optional.of(samples), median, "");
    }

    /** The heading for cells of {@link #spread} that have a sample from each of so many rounds. */
    public static String spreadHeading(int rounds) {
        return rounds == 1 ? "One round" : "Median (min to max)";
    }

    /** The median, followed by the minimum and the maximum if there are several samples: "900 (800 to 1,000)". */
    public static Cell spread(List<? extends Number> samples) {
        var all = samples.stream().mapToDouble(Number::doubleValue).summaryStatistics();
        String range = samples.size() < 2
                ? ""
                : " (" + Numbers.rounded(all.getMin()) + " to " + Numbers.rounded(all.getMax()) + ")";
        return median(samples, median -> Numbers.rounded(median) + range);
    }
}
