package io.regent.cli.client;

import io.regent.cli.common.UnitOptions;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a point in time as people type it. Stateless. */
final class Times {
    private static final Pattern COMPACT_DATE = Pattern.compile("(20\\d\\d)(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])");

    private Times() {}

    /**
     * @param clock its zone applies to a time without one
     * @throws TypeConversionException if the text can be read in two ways, or is a malformed age
     * @throws DateTimeException if the text is no time at all
     */
    static Position.At parse(String text, Clock clock) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (word.equals("now")) {
            return new Position.At(clock.instant());
        }
        if (word.matches("@(\\d{10}|\\d{13})")) {
            return new Position.At(sinceEpoch(word.substring(1)));
        }
        if (word.matches("@\\d+")) {
            throw UnitOptions.invalid(text, "may mean seconds or milliseconds since 1970; write 10 or 13 digits");
        }
        if (word.matches("\\d\\d?/\\d\\d?/\\d+.*")) {
            throw UnitOptions.invalid(text, "may begin with the day or with the month; write a date as 2026-03-01");
        }
        if (word.matches("\\d{4}-\\d+-\\d+")) {
            return new Position.At(
                    LocalDate.parse(word).atStartOfDay(clock.getZone()).toInstant(), Optional.of(clock.getZone()));
        }
        if (word.matches("\\d{4}-.*")) {
            String iso = iso(word.replaceFirst("^([\\d-]+) ", "$1t"));
            return iso.matches(".*t.*[z+-].*")
                    ? new Position.At(OffsetDateTime.parse(iso).toInstant())
                    : inZone(LocalDateTime.parse(iso), clock.getZone(), text);
        }
        if (word.matches("\\d\\d?:.*")) {
            return today(iso(word.replaceFirst("^\\d:", "0$0")), clock, text);
        }
        if (word.matches("(@?-)? *(pt?)?\\d.*[a-z]")) {
            return new Position.At(
                    clock.instant().minus(UnitOptions.parseDuration(text.strip().replaceAll("(?i)^@?-| ago$", ""))));
        }
        throw new DateTimeException(text);
    }

    /**
     * The time that a bare number may stand for, and how to write it. Timestamps count from 2004 to 2065, which leaves
     * out the powers of ten and the rows of nines that scripts give for "no limit".
     */
    static Optional<String> lookalike(long number) {
        String digits = Long.toString(number);
        if (digits.matches("(1[1-9]|2\\d)(\\d{8}|\\d{11})") && number != Integer.MAX_VALUE) {
            return Optional.of("the time " + sinceEpoch(digits) + "; write @" + digits + " for that time");
        }
        Matcher date = COMPACT_DATE.matcher(digits);
        return date.matches()
                ? Optional.of(date.replaceFirst("a date; write $1-$2-$3 for that date"))
                : Optional.empty();
    }

    /** Ten digits are seconds, and thirteen are milliseconds. */
    private static Instant sinceEpoch(String digits) {
        long number = Long.parseLong(digits);
        return digits.length() == 10 ? Instant.ofEpochSecond(number) : Instant.ofEpochMilli(number);
    }

    /** Logs have a comma before the milliseconds, and date(1) omits the zone's colon. */
    private static String iso(String word) {
        return word.replace(" ", "")
                .replace(',', '.')
                .replace("utc", "z")
                .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
    }

    private static Position.At today(String iso, Clock clock, String text) {
        if (iso.matches(".*[z+-].*")) {
            OffsetTime time = OffsetTime.parse(iso);
            return new Position.At(time.atDate(LocalDate.ofInstant(clock.instant(), time.getOffset()))
                    .toInstant());
        }
        return inZone(LocalTime.parse(iso).atDate(LocalDate.now(clock)), clock.getZone(), text);
    }

    private static Position.At inZone(LocalDateTime time, ZoneId zone, String text) {
        var change = zone.getRules().getTransition(time);
        if (change != null) {
            throw UnitOptions.invalid(
                    text,
                    "may mean " + time.atOffset(change.getOffsetBefore()) + " or "
                            + time.atOffset(change.getOffsetAfter()) + ", since the clocks of " + zone
                            + " change then; write one of these");
        }
        return new Position.At(time.atZone(zone).toInstant(), Optional.of(zone));
    }
}
