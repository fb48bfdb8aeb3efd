package io.regent.cli.common;

import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads sizes, rates and durations as people type them. MB is 10^6 bytes, MiB 2^20. Stateless. */
public final class UnitOptions {
    /** For the help of an option with a {@link SecondsConverter}. */
    public static final String SECONDS_HELP = " Takes a unit, as in 500ms or 2m; a bare number is seconds.";

    /** For the help of an option with a {@link MillisecondsConverter}. */
    public static final String MILLISECONDS_HELP = " Takes a unit, as in 500ms or 2s; a bare number is milliseconds.";

    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?) *(?:([kmgtp])(i?))?b?");
    private static final Pattern DURATION_PART = Pattern.compile(" *(\\d+(?:\\.\\d+)?) *(ms|s|min|m|h|d)");
    private static final Pattern BARE_NUMBER = Pattern.compile("\\+?(\\d+(?:\\.\\d+)?)");
    private static final String PREFIXES = "kmgtp";
    private static final Map<String, Long> MILLISECONDS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    private UnitOptions() {}

    /** For an option in bytes per second, such as 50MB or 50MB/s. */
    public static final class RateConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parseRate(text);
        }
    }

    /** For an option in bytes per second, which is empty for "none". */
    public static final class LimitConverter implements ITypeConverter<OptionalLong> {
        @Override
        public OptionalLong convert(String text) {
            return normalized(text).equals("none") ? OptionalLong.empty() : OptionalLong.of(parseRate(text));
        }
    }

    /** For an option such as 30s, 5m or 1h30m. */
    public static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parseDuration(text);
        }
    }

    /** For a duration whose number is seconds if it has no unit. */
    public static final class SecondsConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parseDuration(text, "s");
        }
    }

    /** For a duration whose number is milliseconds if it has no unit. */
    public static final class MillisecondsConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parseDuration(text, "ms");
        }
    }

    /** @throws TypeConversionException unless this is a size of at least one byte */
    public static long parseSize(String text) {
        return bytesOf(normalized(text), text, "a size, such as 512MB, 1.5GiB or 1000000", "one byte");
    }

    /** @throws TypeConversionException unless this is a size of at least one byte, with or without "/s" */
    public static long parseRate(String text) {
        return bytesOf(
                normalized(text).replaceFirst(" */ *s$", ""),
                text,
                "a rate in bytes per second, such as 50MB, 1.5GiB/s, 500k or 1000000",
                "one byte per second");
    }

    private static long bytesOf(String typed, String text, String expected, String least) {
        Matcher size = SIZE.matcher(typed);
        // Without a unit, 1.000 may mean a thousand.
        if (!size.matches() || (size.group(2) == null && size.group(1).contains("."))) {
            throw invalid(text, "is not " + expected);
        }
        BigDecimal unit = size.group(2) == null
                ? BigDecimal.ONE
                : BigDecimal.valueOf(size.group(3).isEmpty() ? 1000 : 1024).pow(PREFIXES.indexOf(size.group(2)) + 1);
        long bytes = whole(new BigDecimal(size.group(1)).multiply(unit), text);
        if (bytes == 0) {
            throw invalid(text, "is less than " + least);
        }
        return bytes;
    }

    /** @throws TypeConversionException unless this is 0, or one or more numbers with a unit each */
    public static Duration parseDuration(String text) {
        String typed = normalized(text);
        if (typed.equals("0")) {
            return Duration.ZERO;
        }
        Matcher part = DURATION_PART.matcher(typed);
        BigDecimal ms = BigDecimal.ZERO;
        do {
            if (!part.lookingAt()) {
                throw invalid(text, "is not a duration with a unit, such as 500ms, 30s, 5m or 1h30m");
            }
            ms = ms.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(MILLISECONDS.get(part.group(2)))));
        } while (part.region(part.end(), typed.length()).regionStart() < typed.length());
        // Callers count deadlines in nanoseconds.
        return Duration.ofNanos(whole(ms.movePointRight(6), text));
    }

    private static Duration parseDuration(String text, String defaultUnit) {
        Matcher bare = BARE_NUMBER.matcher(normalized(text));
        return parseDuration(bare.matches() ? bare.group(1) + defaultUnit : text);
    }

    private static String normalized(String text) {
        return text.replaceAll("\\h", " ").strip().toLowerCase(Locale.ROOT);
    }

    private static long whole(BigDecimal number, String text) {
        if (number.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw invalid(text, "is too large");
        }
        return number.longValue();
    }

    private static TypeConversionException invalid(String text, String reason) {
        return new TypeConversionException("'" + Printable.of(text) + "' " + reason);
    }

    /** Brokers take the times and sizes in settings only as plain numbers. */
    public static String withoutUnit(String key, String value) {
        try {
            if (value.matches("\\d.*\\p{Alpha}") && key.endsWith(".ms")) {
                return Long.toString(parseDuration(value).toMillis());
            }
            if (value.matches("\\d.*\\p{Alpha}") && key.endsWith(".bytes")) {
                return Long.toString(parseSize(value));
            }
            return value;
        } catch (TypeConversionException e) {
            throw new CommandFailure("--config " + key + ": " + e.getMessage(), e);
        }
    }
}
