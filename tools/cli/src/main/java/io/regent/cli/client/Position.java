package io.regent.cli.client;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.topics.LogRanges;
import io.regent.admin.topics.TimeBoundary;
import io.regent.admin.topics.TimeSearch;
import io.regent.common.Printable;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A place in each partition of a topic, as a user names it. Immutable. */
public sealed interface Position {
    /** For the help of an option. */
    String FORMS =
            "beginning, end, an offset, -N for N before the end, an age such as 2h, or a time such as 2026-03-01T14:30."
                    + " A time is in this machine's time zone, unless it ends with Z for UTC or with an offset such as +01:00.";

    record Offset(long offset) implements Position {
        public static final Position BEGINNING = new Offset(0);
    }

    record BeforeEnd(long distance) implements Position {
        public static final Position END = new BeforeEnd(0);
    }

    /**
     * The first record whose timestamp is not before this time, or the end if there is none.
     *
     * @param assumedZone present if the user has given a date or a time of day without a zone
     */
    record At(Instant time, Optional<ZoneId> assumedZone) implements Position {
        public At {
            // In a request, negative timestamps stand for the start and the end.
            time = Instant.ofEpochMilli(Math.max(0, time.toEpochMilli()));
        }

        At(Instant time) {
            this(time, Optional.empty());
        }
    }

    /** Where a reader stops in each of the logs. Where a log does not have an offset, it is the nearest that it has. */
    default Map<TopicPartition, Long> endIn(LogRanges logs, TimeSearch search) {
        return in(logs, time -> Maps.transformValues(search.find(logs, time), TimeBoundary::firstNewer));
    }

    /**
     * Where a reader starts in each of the logs.
     *
     * @throws CommandFailure if none of the logs has reached this position
     */
    default Map<TopicPartition, Long> startIn(LogRanges logs, TimeSearch search, Instant now) {
        requireReached(logs, now);
        return in(logs, time -> Maps.transformValues(search.find(logs, time), TimeBoundary::firstPossiblyNewer));
    }

    /**
     * The first offset that a deletion keeps in each of the logs.
     *
     * @throws CommandFailure if none of the logs has reached this position, or a record before a time may not be older
     */
    default Map<TopicPartition, Long> firstKeptIn(LogRanges logs, TimeSearch search, Instant now) {
        requireReached(logs, now);
        return in(logs, time -> search.proveOlder(logs, time));
    }

    private Map<TopicPartition, Long> in(LogRanges logs, Function<Instant, Map<TopicPartition, Long>> search) {
        Function<TopicPartition, Long> wanted = switch (this) {
            case Offset fixed -> partition -> fixed.offset();
            case BeforeEnd back -> partition -> logs.ends().get(partition) - back.distance();
            case At at -> search.apply(at.time())::get;
        };
        return Maps.toMap(logs.ends().keySet(), partition -> logs.nearest(partition, wanted.apply(partition)));
    }

    /** A mistyped offset or time zone must not stand for the end. */
    private void requireReached(LogRanges logs, Instant now) {
        requireUnambiguous(logs);
        long highest = Collections.max(logs.ends().values());
        if (this instanceof Offset fixed && fixed.offset() > highest) {
            throw new CommandFailure(text() + " is beyond the end, which is at " + highest);
        }
        if (isAfter(now)) {
            throw new CommandFailure(text() + " is in the future; check the time zone, or give 'end'");
        }
    }

    /** @throws CommandFailure if this is an offset that none of the logs has reached, and that looks like a time */
    default void requireUnambiguous(LogRanges logs) {
        if (this instanceof Offset fixed
                && fixed.offset() > Collections.max(logs.ends().values())) {
            Times.lookalike(fixed.offset()).ifPresent(time -> {
                throw new CommandFailure(
                        fixed.offset() + " may mean an offset beyond the end, or " + time + ", or 'end'");
            });
        }
    }

    default boolean isAfter(Instant now) {
        return this instanceof At at && at.time().isAfter(now);
    }

    default String text() {
        return switch (this) {
            case Offset fixed -> equals(Offset.BEGINNING) ? "the beginning" : "offset " + fixed.offset();
            case BeforeEnd back ->
                equals(BeforeEnd.END) ? "the end" : "the last " + Units.count(back.distance(), "offset");
            case At at ->
                at.time()
                        + at.assumedZone()
                                .map(zone -> " (" + LocalDateTime.ofInstant(at.time(), zone)
                                        + " in this machine's time zone, " + zone + ")")
                                .orElse("");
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
            try {
                return switch (word) {
                    case "beginning", "start", "earliest" -> Offset.BEGINNING;
                    case "end", "latest" -> BeforeEnd.END;
                    default -> Times.parse(text, clock);
                };
            } catch (DateTimeException e) {
                throw new TypeConversionException("'" + Printable.of(text)
                        + "' is not beginning, end, an offset such as 42, a distance from the end such as -10,"
                        + " a time such as 2026-03-01T14:30, or an age such as 2h");
            }
        }
    }
}
