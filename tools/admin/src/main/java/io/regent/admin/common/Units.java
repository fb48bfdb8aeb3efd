package io.regent.admin.common;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Sizes, rates and durations as people read them. MB is 10^6 bytes. Stateless. */
public final class Units {
    private static final List<String> SYMBOLS = List.of("kB", "MB", "GB", "TB", "PB", "EB");

    private Units() {}

    /** Such as "512 B", "1.5 GB" or "50 MB". */
    public static String bytes(long bytes) {
        if (bytes < 1000) {
            return bytes + " B";
        }
        BigDecimal rounded = BigDecimal.valueOf(bytes).round(new MathContext(3));
        int power = (rounded.precision() - rounded.scale() - 1) / 3;
        return rounded.movePointLeft(3 * power).stripTrailingZeros().toPlainString() + " " + SYMBOLS.get(power - 1);
    }

    /** Such as "50 MB/s". */
    public static String rate(long bytesPerSecond) {
        return bytes(bytesPerSecond) + "/s";
    }

    /** In its two largest units, such as "45 s", "3 min 20 s" or "2 d 4 h". */
    public static String duration(Duration time) {
        if (time.toDays() > 0) {
            return pair(time.toDays() + " d", time.toHoursPart(), "h");
        }
        if (time.toHours() > 0) {
            return pair(time.toHours() + " h", time.toMinutesPart(), "min");
        }
        if (time.toMinutes() > 0) {
            return pair(time.toMinutes() + " min", time.toSecondsPart(), "s");
        }
        return time.toSeconds() == 0 && time.toMillis() > 0 ? time.toMillis() + " ms" : time.toSeconds() + " s";
    }

    /** Such as "1 move" or "12,000 moves". */
    public static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** With commas between thousands. */
    public static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String pair(String larger, int smaller, String unit) {
        return smaller == 0 ? larger : larger + " " + smaller + " " + unit;
    }
}
