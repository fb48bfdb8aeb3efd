package io.regent.lab.report;

import java.math.BigDecimal;
import java.util.Locale;

/** Numbers as reports write them. Pure. */
public final class Numbers {
    private Numbers() {}

    public static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** @param noun one whose plural ends with an s, in the singular */
    public static String count(long number, String noun) {
        return count(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** A time in a table: to the millisecond. */
    public static String ms(long ms) {
        return count(ms) + " ms";
    }

    /** A time in a sentence or on an axis: 219 ms, 15.1 s. */
    public static String duration(long ms) {
        return ms < 1_000
                ? ms(ms)
                : BigDecimal.valueOf(Math.round(ms / 100.0), 1)
                                .stripTrailingZeros()
                                .toPlainString() + " s";
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, "%.2f%%", 100 * share);
    }
}
