package io.regent.lab.drill;

import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.report.TimelineEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The events of one failover, with their times since the kill.
 *
 * <p>Any thread. Callers provide the time of each event.
 */
final class FailoverTimeline {
    private final long killedNanos;
    private final List<TimelineEvent> moments = new ArrayList<>();

    /** @param killedNanos the time of the kill on {@link System#nanoTime()} */
    FailoverTimeline(long killedNanos) {
        this.killedNanos = killedNanos;
    }

    long killedNanos() {
        return killedNanos;
    }

    synchronized void mark(Stage stage, long atNanos, String text) {
        moments.add(new TimelineEvent(stage, atNanos - killedNanos, text));
    }

    /** Adds an event by which a broker fails, returns or is elected. */
    synchronized void mark(Stage stage, long atNanos, int broker, String text) {
        moments.add(new TimelineEvent(stage, atNanos - killedNanos, text, OptionalInt.of(broker)));
    }

    /** Adds an event, unless this stage was reached before. Returns whether it was added. */
    synchronized boolean markOnce(Stage stage, long atNanos, String text) {
        if (first(stage).isPresent()) {
            return false;
        }
        mark(stage, atNanos, text);
        return true;
    }

    synchronized Optional<TimelineEvent> first(Stage stage) {
        return moments.stream()
                .filter(moment -> moment.stage() == stage)
                .min(Comparator.comparingLong(TimelineEvent::afterNanos));
    }

    boolean reached(Stage stage) {
        return first(stage).isPresent();
    }

    /** The events added after the first {@code alreadySeen} ones, in the order of time. */
    synchronized List<TimelineEvent> since(int alreadySeen) {
        return moments.subList(alreadySeen, moments.size()).stream()
                .sorted(Comparator.comparingLong(TimelineEvent::afterNanos))
                .toList();
    }

    /** All events, in the order of time. */
    List<TimelineEvent> all() {
        return since(0);
    }
}
