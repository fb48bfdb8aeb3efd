package io.regent.it.random;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Counts the errors that this JVM's producers retry, which they reveal only in their log. Any thread. */
final class ProducerRetries extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final Pattern RETRY =
            Pattern.compile("clientId=([\\w-]+).* on topic-partition (\\S+), retrying .*? Error: (\\w+)(.*)");
    private static final int SHOWN = 6;

    private record Series(int count, LocalTime first, LocalTime last, String lastDetail) {
        Series followedBy(Series next) {
            return new Series(count + next.count, first, next.last, next.lastDetail);
        }

        @Override
        public String toString() {
            return "%d times from %s to %s%s".formatted(count, first, last, lastDetail);
        }
    }

    private final Logger logger =
            (Logger) LoggerFactory.getLogger("org.apache.kafka.clients.producer.internals.Sender");
    private final Level formerLevel = logger.getLevel();
    private final SequencedMap<String, Series> newestFirst = new LinkedHashMap<>();

    ProducerRetries() {
        start();
        logger.addAppender(this);
        logger.setAdditive(false);
        logger.setLevel(Level.WARN);
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        Matcher retry = RETRY.matcher(event.getFormattedMessage());
        if (retry.find()) {
            String error = "%s got %s for %s".formatted(retry.group(1), retry.group(3), retry.group(2));
            LocalTime now = LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS);
            Series series = newestFirst.merge(error, new Series(1, now, now, retry.group(4)), Series::followedBy);
            newestFirst.putFirst(error, series);
        } else if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            logger.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).callAppenders(event);
        }
    }

    synchronized String describe() {
        return newestFirst.entrySet().stream()
                .limit(SHOWN)
                .map(error -> "\n  " + error.getKey() + " " + error.getValue())
                .collect(Collectors.joining("", "The producers' last errors:", ""));
    }

    @Override
    public void close() {
        logger.setLevel(formerLevel);
        logger.setAdditive(true);
        logger.detachAppender(this);
    }
}
