package io.regent.lab.drill;

import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Situation;
import io.regent.lab.drill.fault.Victim;
import java.util.OptionalLong;

/**
 * One kind of fault, once or several times.
 *
 * @param fault what happens
 * @param victim which broker it hits
 * @param rounds how often
 * @param pauseMs wait before each round, after the cluster is healthy: the JIT still compiles the code of a broker that
 *     has just started
 * @param expectedMs how long a partition may wait for a write, if the user knows better than the rules
 * @param failingDisks whether a log directory of the victim fails before some of the rounds
 */
public record DrillStep(
        Fault fault, Victim victim, int rounds, long pauseMs, OptionalLong expectedMs, boolean failingDisks) {
    /** Not a multiple of the three kinds of victims, so that each kind loses a log directory at some time. */
    private static final int ROUNDS_PER_DISK_FAILURE = 4;

    /** A fault that prepares this step's own. The user's time limit does not apply to it. */
    DrillStep preparation(Fault other) {
        return new DrillStep(other, victim, rounds, pauseMs, OptionalLong.empty(), failingDisks);
    }

    DrillStep withFailingDisks() {
        return new DrillStep(fault, victim, rounds, pauseMs, expectedMs, true);
    }

    /** @param round from 1 on */
    boolean diskFailsIn(int round) {
        return failingDisks && round % ROUNDS_PER_DISK_FAILURE == 1;
    }

    Expectation expected(Situation before) {
        Expectation byRule = fault.expected(before);
        return expectedMs.isPresent() ? byRule.within(expectedMs.getAsLong()) : byRule;
    }

    /** The heading of a round. */
    String title(int round, String victimsRoles) {
        String name = fault.name();
        return Character.toUpperCase(name.charAt(0)) + name.substring(1) + " " + round + " of " + rounds + ": "
                + fault.title(victimsRoles);
    }
}
