package io.regent.it.random;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.regent.it.random.Placement.Disk;
import io.regent.it.random.Situation.Program;
import io.regent.it.random.Situation.WrongClock;
import io.regent.local.cluster.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Draws the rounds of {@link AvailabilityIT}. A trouble lasts until an event ends it, so troubles overlap. */
final class BadLuck {
    /** This is more than the retention of the topics that keep their records. */
    private static final Duration CLOCK_ERROR = Duration.ofDays(8);

    enum Kind {
        FILL_DISK,
        ENLARGE_DISK,
        SET_CLOCK,
        CORRECT_CLOCK,
        KILL_BROKER,
        START_BROKER,
        REPLACE_BROKER,
        /** All brokers get SIGTERM together, and some or all start again. */
        STOP_ALL,
        REPAIR_ALL
    }

    record Event(Kind kind, Situation before, Situation after) {
        List<Integer> stopped() {
            return before.running().stream()
                    .filter(broker -> !keepsRunning(broker))
                    .toList();
        }

        List<Integer> started() {
            return after.running().stream()
                    .filter(broker -> !keepsRunning(broker))
                    .toList();
        }

        private boolean keepsRunning(int broker) {
            return kind != Kind.STOP_ALL
                    && before.running().contains(broker)
                    && after.running(before.programOf(broker)).contains(broker);
        }

        @Override
        public String toString() {
            return kind + ": " + after;
        }
    }

    private static final List<Kind> ROUND = List.of(
            Kind.FILL_DISK,
            Kind.FILL_DISK,
            Kind.ENLARGE_DISK,
            Kind.SET_CLOCK,
            Kind.CORRECT_CLOCK,
            Kind.KILL_BROKER,
            Kind.START_BROKER,
            Kind.START_BROKER,
            Kind.REPLACE_BROKER,
            Kind.STOP_ALL);

    private final Dice dice;
    private final List<Program> replacements;

    BadLuck(long seed, List<Program> replacements) {
        this.dice = new Dice(seed, "bad luck");
        this.replacements = replacements;
    }

    /** Draws the events of {@link #ROUND} in any possible order until none is possible, and then repairs everything. */
    List<Event> nextRound() {
        List<Event> events = new ArrayList<>();
        List<Kind> left = new ArrayList<>(ROUND);
        Situation now = Situation.REPAIRED;
        while (true) {
            Kind kind = drawKind(left, now);
            Situation next = dice.pick(outcomes(kind, now));
            events.add(new Event(kind, now, next));
            if (kind == Kind.REPAIR_ALL) {
                return events;
            }
            left.remove(kind);
            now = next;
        }
    }

    private Kind drawKind(List<Kind> left, Situation now) {
        List<Kind> possible =
                left.stream().filter(kind -> !outcomes(kind, now).isEmpty()).toList();
        return possible.isEmpty() ? Kind.REPAIR_ALL : dice.pick(possible);
    }

    private List<Situation> outcomes(Kind kind, Situation now) {
        Stream<Situation> all = switch (kind) {
            case FILL_DISK ->
                Disk.ALL.stream()
                        .filter(disk -> !now.full().contains(disk))
                        .map(disk -> now.withFull(Sets.union(now.full(), Set.of(disk))));
            case ENLARGE_DISK ->
                now.full().stream().map(disk -> now.withFull(Sets.difference(now.full(), Set.of(disk))));
            case SET_CLOCK ->
                Stream.concat(
                                Stream.of(NodeName.ZOOKEEPER),
                                Setup.BROKERS.stream().map(NodeName::broker))
                        .flatMap(machine -> Stream.of(
                                new WrongClock(machine, CLOCK_ERROR), new WrongClock(machine, CLOCK_ERROR.negated())))
                        .map(wrong -> now.withClock(Optional.of(wrong)));
            case CORRECT_CLOCK -> now.clock().stream().map(wrong -> now.withClock(Optional.empty()));
            case KILL_BROKER ->
                now.running().stream().map(broker -> now.withAway(Sets.union(now.away(), Set.of(broker))));
            case START_BROKER -> now.away().stream().map(now::withStarted);
            case REPLACE_BROKER ->
                Setup.BROKERS.stream()
                        .flatMap(broker -> replacements.stream().map(program -> now.withReplaced(broker, program)));
            case STOP_ALL ->
                Sets.powerSet(ImmutableSet.copyOf(Setup.BROKERS)).stream().map(now::withAway);
            case REPAIR_ALL -> Stream.of(Situation.REPAIRED);
        };
        return all.filter(Situation::isSurvivable).toList();
    }
}
