package io.regent.cli.common;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** The grammar of durations, behind {@link UnitOptions#parseDuration}. Stateless. */
final class Durations {
    private static final Pattern PART = Pattern.compile(" *(\\d+(?:\\.\\d+)?) *([a-z]+)");
    private static final Pattern ISO = Pattern.compile("p((?:[\\d.]+[ymwd])*)(?:t((?:[\\d.]+[hms])+))?");

    /** A capital M is months in many tools. Only hours before it or seconds after it rule that out. */
    private static final Pattern MONTHS_OR_MINUTES =
            Pattern.compile("[^hH]*\\d\\h*M(?!\\p{Alpha})(?!\\h*[\\d.]+\\h*[sS]).*");

    private Durations() {}

    static Duration parse(String text) {
        String typed = UnitOptions.normalized(text);
        if (typed.equals("0")) {
            return Duration.ZERO;
        }
        Matcher iso = ISO.matcher(typed);
        if (iso.matches()) {
            return sum(iso.group(1).replace("m", "mo") + Objects.requireNonNullElse(iso.group(2), ""), text);
        }
        if (MONTHS_OR_MINUTES.matcher(text.strip()).matches()) {
            throw UnitOptions.invalid(text, "may mean months or minutes; write days as 180d, and minutes as 6min");
        }
        return sum(typed, text);
    }

    private static Duration sum(String parts, String text) {
        Matcher part = PART.matcher(parts);
        BigDecimal nanos = BigDecimal.ZERO;
        do {
            if (!part.lookingAt()) {
                throw malformed(text);
            }
            BigDecimal unit = BigDecimal.valueOf(unit(part.group(2), text).toNanos());
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit));
        } while (part.region(part.end(), parts.length()).regionStart() < parts.length());
        // Callers count deadlines in nanoseconds.
        return Duration.ofNanos(UnitOptions.whole(nanos, text));
    }

    private static Duration unit(String name, String text) {
        return switch (name) {
            case "ms" -> Duration.ofMillis(1);
            case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
            case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
            case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
            case "d", "day", "days" -> Duration.ofDays(1);
            case "w", "week", "weeks" -> Duration.ofDays(7);
            case "mo", "month", "months" ->
                throw UnitOptions.invalid(text, "may mean 28 to 31 days for a month; write days, as in 30d");
            case "y", "year", "years" ->
                throw UnitOptions.invalid(text, "may mean 365 or 366 days for a year; write days, as in 365d");
            default -> throw malformed(text);
        };
    }

    private static TypeConversionException malformed(String text) {
        return UnitOptions.invalid(text, "is not a duration with a unit, such as 500ms, 30s, 5m or 1h30m");
    }
}
