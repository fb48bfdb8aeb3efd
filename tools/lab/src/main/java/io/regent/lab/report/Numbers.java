package io.regent.lab.report;

import io.regent.admin.common.Units;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** The arithmetic and the number formats of reports. Pure. */
public final class Numbers {
    private Numbers() {}

    /** The middle sample, or the mean of the middle two; empty if there are none. */
    public static OptionalDouble median(List<? extends Number> samples) {
        double[] sorted =
                samples.stream().mapToDouble(Number::doubleValue).sorted().toArray();
        return sorted.length == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of((sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2);
    }

    public static double toMs(long nanos) {
        return nanos / 1e6;
    }

    public static String rounded(double number) {
        return Units.number(Math.round(number));
    }

    /** A time in a table: to the millisecond. */
    public static String ms(long ms) {
        return Units.number(ms) + " ms";
    }

    /** A time in a sentence or on an axis: 219 ms, 15.1 s. */
    public static String duration(long ms) {
        return ms < 1_000
                ? ms(ms)
                : BigDecimal.valueOf(Math.round(ms / 100.0), 1)
                                .stripTrailingZeros()
                                .toPlainString() + " s";
    }

    /** A time with three significant digits, which is the most that a benchmark on a shared machine can reproduce. */
    public static String precise(double ms) {
        return ms >= 1_000
                ? String.format(Locale.ROOT, ms >= 10_000 ? "%.1f s" : "%.2f s", ms / 1_000)
                : String.format(Locale.ROOT, ms >= 100 ? "%.0f ms" : "%.1f ms", ms);
    }

    public static String mb(long megabytes) {
        return Units.number(megabytes) + " MB";
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, "%.2f%%", 100 * share);
    }
}
