package io.regent.lab.drill.fault;

import io.regent.admin.common.Units;
import io.regent.lab.report.Numbers;
import java.util.ArrayList;
import java.util.List;

/**
 * What the drill itself has observed of a drain. Immutable; pure.
 *
 * @param broker the drained one
 * @param kills how often the controller was killed before the plan ended
 * @param finished whether the plan ended by itself
 * @param replicasLeft the partitions that are assigned to the broker afterwards, or of which it has a log
 * @param throttlesLeft each as "broker 1: KEY" or "topic NAME: KEY"
 * @param busiest the broker that has received, or sent, most for the plan
 * @param ms from the start of the plan to its end
 */
public record DrainOutcome(
        int broker,
        int kills,
        boolean finished,
        int replicasLeft,
        List<String> throttlesLeft,
        long givenBytesPerSecond,
        Traffic busiest,
        long ms) {

    static final int KILLS = 2;

    /** What one broker has copied in one direction. */
    public record Traffic(int broker, boolean received, long bytes) {}

    public long measuredBytesPerSecond() {
        return busiest.bytes * 1_000 / Math.max(1, ms);
    }

    /** Whether the measured rate is the given one within a fifth. */
    public boolean keptRate() {
        return 5 * Math.abs(measuredBytesPerSecond() - givenBytesPerSecond) <= givenBytesPerSecond;
    }

    /** How the drain differed from what should happen; empty when it did not. */
    public List<String> differences() {
        List<String> differences = new ArrayList<>();
        if (!finished) {
            differences.add("the plan did not finish");
        }
        if (kills < KILLS) {
            differences.add(
                    "the controller was killed " + Units.count(kills, "time") + " during the plan instead of " + KILLS);
        }
        if (replicasLeft > 0) {
            differences.add("broker " + broker + " still has " + Units.count(replicasLeft, "replica"));
        }
        if (!throttlesLeft.isEmpty()) {
            differences.add("throttles are left (" + String.join(", ", throttlesLeft) + ")");
        }
        if (!keptRate()) {
            differences.add("the rate was " + Units.rate(measuredBytesPerSecond()) + ", not within a fifth of "
                    + Units.rate(givenBytesPerSecond));
        }
        return differences;
    }

    /** The measured rate with the figures behind it. */
    public String rateText() {
        return "broker " + busiest.broker + (busiest.received ? " received " : " sent ")
                + Units.bytes(busiest.bytes) + " in " + Numbers.duration(ms) + ": "
                + Units.rate(measuredBytesPerSecond());
    }
}
