package io.regent.cli.client;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.topics.LogRanges;
import io.regent.cli.common.UnitOptions;
import io.regent.common.Printable;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A place in each partition of a topic, as a user names it. Immutable. */
public sealed interface Position {
    /** For the help of an option. */
    String FORMS =
            "beginning, end, an offset, -N for N before the end, a time such as 2026-03-01T14:30, or an age such as 2h.";

    record Offset(long offset) implements Position {
        public static final Position BEGINNING = new Offset(0);
    }

    record BeforeEnd(long distance) implements Position {
        public static final Position END = new BeforeEnd(0);
    }

    /** The first record whose timestamp is not before this time, or the end if there is none. */
    record At(Instant time) implements Position {}

    /** The offset in each of the logs. Where a log does not have it, the result is the nearest offset that it has. */
    default Map<TopicPartition, Long> in(LogRanges logs) {
        Function<TopicPartition, Long> wanted = switch (this) {
            case Offset fixed -> partition -> fixed.offset();
            case BeforeEnd back -> partition -> logs.ends().get(partition) - back.distance();
            case At at -> {
                Map<TopicPartition, Long> found = logs.search().apply(at.time());
                yield partition -> found.getOrDefault(partition, logs.ends().get(partition));
            }
        };
        return Maps.toMap(logs.ends().keySet(), partition -> logs.nearest(partition, wanted.apply(partition)));
    }

    /**
     * As {@link #in}, for uses in which a mistyped offset or time zone must not stand for the end.
     *
     * @throws CommandFailure if none of the logs has reached this position
     */
    default Map<TopicPartition, Long> reachedIn(LogRanges logs, Instant now) {
        long highest = Collections.max(logs.ends().values());
        if (this instanceof Offset fixed && fixed.offset() > highest) {
            throw new CommandFailure(text() + " is beyond the end, which is at " + highest);
        }
        if (isAfter(now)) {
            throw new CommandFailure(text() + " is in the future; check the time zone, or give 'end'");
        }
        return in(logs);
    }

    default boolean isAfter(Instant now) {
        return this instanceof At at && at.time().isAfter(now);
    }

    default String text() {
        return switch (this) {
            case Offset fixed -> equals(Offset.BEGINNING) ? "the beginning" : "offset " + fixed.offset();
            case BeforeEnd back ->
                equals(BeforeEnd.END) ? "the end" : "the last " + Units.count(back.distance(), "offset");
            case At at -> at.time().toString();
        };
    }

    /** For an option. A time without a zone is in the zone of the clock. */
    final class Converter implements ITypeConverter<Position> {
        private final Clock clock;

        Converter() {
            this(Clock.system(ZoneId.systemDefault()));
        }

        Converter(Clock clock) {
            this.clock = clock;
        }

        @Override
        public Position convert(String text) {
            String word = text.strip().toLowerCase(Locale.ROOT);
            if (word.matches("-?\\d{1,18}")) {
                long number = Math.abs(Long.parseLong(word));
                return word.startsWith("-") ? new BeforeEnd(number) : new Offset(number);
            }
            if (text.matches(".*\\d *M(?!\\p{Alpha}).*")) {
                throw new TypeConversionException("'" + Printable.of(text)
                        + "' may mean months or minutes; write days as 180d, and minutes as 6min");
            }
            try {
                return switch (word) {
                    case "beginning", "start", "earliest" -> Offset.BEGINNING;
                    case "end", "latest" -> BeforeEnd.END;
                    // In a request, negative timestamps stand for the start and the end.
                    default ->
                        new At(Instant.ofEpochMilli(Math.max(0, time(word).toEpochMilli())));
                };
            } catch (DateTimeException | TypeConversionException e) {
                throw new TypeConversionException("'" + Printable.of(text)
                        + "' is not beginning, end, an offset such as 42, a distance from the end such as -10,"
                        + " a time such as 2026-03-01T14:30, or an age such as 2h");
            }
        }

        private Instant time(String word) {
            if (word.matches("@\\d{10}")) {
                return Instant.ofEpochSecond(Long.parseLong(word.substring(1)));
            }
            if (word.matches("@\\d{13}")) {
                return Instant.ofEpochMilli(Long.parseLong(word.substring(1)));
            }
            if (word.matches("\\d{4}-\\d+-\\d+")) {
                return LocalDate.parse(word).atStartOfDay(clock.getZone()).toInstant();
            }
            if (word.matches("\\d{4}-.*")) {
                // Logs have a blank before the time and a comma before the milliseconds, and date(1) omits the zone's
                // colon.
                String iso = word.replaceFirst(" ", "t")
                        .replace(" ", "")
                        .replace(',', '.')
                        .replace("utc", "z")
                        .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
                return iso.matches(".*t.*[z+-].*")
                        ? OffsetDateTime.parse(iso).toInstant()
                        : LocalDateTime.parse(iso).atZone(clock.getZone()).toInstant();
            }
            return word.equals("now")
                    ? clock.instant()
                    : clock.instant().minus(UnitOptions.parseDuration(word.replaceFirst("^-| ago$", "")));
        }
    }
}
