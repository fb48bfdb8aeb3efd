package io.regent.cli.common;

import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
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
    private static final Pattern BARE_NUMBER = Pattern.compile("\\+?(\\d+(?:\\.\\d+)?)");
    private static final String PREFIXES = "kmgtp";

    /** Matches a rate without blanks that may mean bits, such as 100Mb. */
    private static final Pattern BITS = Pattern.compile(".*[KMGT]i?b(/[sS])?");

    private UnitOptions() {}

    /** For an option such as 50MB or 1.5GiB/s, in bytes per second. */
    public static final class RateConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parseRate(text);
        }
    }

    /** As {@link RateConverter}, but empty for "none". */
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
        if (BITS.matcher(text.replaceAll("[\\h\\s]", "")).matches()) {
            throw invalid(text, "may mean bits or bytes; give bytes, with a capital B");
        }
        return bytesOf(
                normalized(text).replaceFirst(" */ *s$", ""),
                text,
                "a rate in bytes per second, such as 50MB, 1.5GiB/s, 500k or 1000000",
                "one byte per second");
    }

    private static long bytesOf(String typed, String text, String expected, String least) {
        Matcher size = SIZE.matcher(typed);
        if (typed.matches("\\d{1,3}(,\\d{3} *[a-z]*|\\.\\d{3})")) {
            throw invalid(text, "may have a decimal mark or a separator of thousands; write " + expected);
        }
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

    /** @throws TypeConversionException unless this is 0, numbers with an unambiguous unit each, or ISO 8601's form */
    public static Duration parseDuration(String text) {
        return Durations.parse(text);
    }

    private static Duration parseDuration(String text, String defaultUnit) {
        Matcher bare = BARE_NUMBER.matcher(normalized(text));
        return parseDuration(bare.matches() ? bare.group(1) + defaultUnit : text);
    }

    static String normalized(String text) {
        return text.replaceAll("\\h", " ").strip().toLowerCase(Locale.ROOT);
    }

    static long whole(BigDecimal number, String text) {
        if (number.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw invalid(text, "is too large");
        }
        return number.longValue();
    }

    public static TypeConversionException invalid(String text, String reason) {
        return new TypeConversionException("'" + Printable.of(text) + "' " + reason);
    }

    /** The value of a setting as brokers take it: times and sizes as plain numbers, and lists without brackets. */
    public static String withoutUnit(String key, String value) {
        boolean hasUnit = normalized(value).matches("(pt?)?\\d.*\\p{Alpha}");
        try {
            if (hasUnit && key.endsWith(".ms")) {
                return Long.toString(parseDuration(value).toMillis());
            }
            if (hasUnit && (key.endsWith(".throttled.rate") || key.endsWith(".bytes.per.second"))) {
                return Long.toString(parseRate(value));
            }
            if (hasUnit && (key.endsWith(".bytes") || key.endsWith(".buffer.size"))) {
                return Long.toString(parseSize(value));
            }
            return CommaList.isBracketed(value) ? String.join(",", CommaList.parse(value)) : value;
        } catch (TypeConversionException e) {
            throw new CommandFailure(key + ": " + e.getMessage(), e);
        }
    }
}
