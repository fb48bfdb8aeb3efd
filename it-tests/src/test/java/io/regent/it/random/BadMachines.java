package io.regent.it.random;

import io.regent.local.process.Signal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws the faults of machines that must cost no record: a wrong clock, a power cut, and a long absence. They strike a
 * healthy cluster, since only then is each record on every replica. They spare Kafka's broker, which loses records to
 * each of them.
 */
final class BadMachines {
    /** More than the default retention of records and of offsets. */
    private static final Duration CLOCK_ERROR = Duration.ofDays(8);

    /** Longer than a killed broker waits for other replicas, so that only the wait after a reboot keeps the records. */
    private static final int LATE_START_MS = 35_000;

    private final Setup setup;
    private final Dice dice;
    private final Dice blackoutDice;

    BadMachines(Setup setup) {
        this.setup = setup;
        this.dice = new Dice(setup.seed(), "machines");
        this.blackoutDice = new Dice(setup.seed(), "blackouts");
    }

    /** A round with all three faults, with which even the shortest run begins. */
    List<Step> all() {
        return round(List.of(CLOCK_ERROR.negated(), CLOCK_ERROR), true, true);
    }

    /** A round with some of the faults, and often with none. */
    List<Step> some() {
        return dice.chance(25)
                ? round(dice.some(List.of(CLOCK_ERROR.negated(), CLOCK_ERROR), 30), dice.chance(70), dice.chance(30))
                : List.of();
    }

    /** Sometimes a round in which all machines lose power, and the only intact one may return last and late. */
    List<Step> someBlackout() {
        return !setup.withKafka() && blackoutDice.chance(20) ? blackout() : List.of();
    }

    private List<Step> blackout() {
        int intact = blackoutDice.pick(Setup.BROKERS);
        Dice damage = new Dice(blackoutDice.between(0, Integer.MAX_VALUE - 1), "damage");
        List<Step> steps = new ArrayList<>();
        steps.add(election(blackoutDice.pick(Setup.BROKERS)));
        steps.add(new Step(
                "Cut the power of all brokers, and damage all but broker " + intact,
                0,
                run -> run.cutAllPower(intact, damage)));
        for (int broker : blackoutDice.shuffled(Setup.BROKERS)) {
            if (broker == intact && blackoutDice.chance(50)) {
                steps.add(new Step("Let broker " + broker + " be late", LATE_START_MS, _ -> {}));
            }
            steps.add(
                    new Step("Start broker " + broker, 0, run -> run.processes().start(broker)));
        }
        steps.add(new Step("Wait for full ISRs", 0, run -> {
            run.requireHealthy();
            run.traffic().setInBlackout(false);
        }));
        return steps;
    }

    private List<Step> round(List<Duration> clockErrors, boolean losesPower, boolean staysAway) {
        int victim = dice.pick(setup.regents());
        Dice damage = new Dice(dice.between(0, Integer.MAX_VALUE - 1), "damage");
        List<Step> steps = new ArrayList<>();
        steps.add(election(dice.chance(50) ? victim : dice.pick(Setup.BROKERS)));
        if (staysAway) {
            steps.add(new Step(
                    "Write keys, and open a transaction", 0, run -> run.keys().beforeAbsence()));
        }
        steps.add(
                losesPower
                        ? new Step("Cut the power of broker " + victim, 0, run -> run.cutPower(victim, damage))
                        : new Step(
                                "Shut down broker " + victim,
                                0,
                                run -> run.processes().stop(victim, Signal.TERM)));
        if (staysAway) {
            steps.add(new Step(
                    "Delete the keys, abort, and let the cleaners work",
                    0,
                    run -> run.keys().duringAbsence()));
        }
        // The clock comes last, because a segment that begins with a future timestamp rolls only by its size.
        clockErrors.stream().limit(1).forEach(error -> steps.add(clock(victim, error, 0)));
        steps.add(new Step("Start broker " + victim, 0, run -> run.processes().start(victim)));
        steps.add(election(victim));
        clockErrors.forEach(error -> steps.add(clock(victim, error, Setup.RETENTION_CHECK_MS + 500)));
        steps.add(clock(victim, Duration.ZERO, 0));
        return steps;
    }

    private static Step election(int leader) {
        return new Step("Let broker " + leader + " lead all its partitions", 0, run -> {
            run.requireHealthy();
            run.makeLeader(leader);
        });
    }

    private static Step clock(int broker, Duration error, int pauseMs) {
        return new Step(
                "Let the clock of broker %d be wrong by %d days".formatted(broker, error.toDays()),
                pauseMs,
                run -> run.cluster().setClockError(broker, error));
    }
}
