package io.regent.lab.drill.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * What should happen after a fault.
 *
 * @param controller what happens to the active controller
 * @param otherLeaders whether other brokers take over the victim's partitions
 * @param longestWaitMs how long a partition may wait for a write, or {@link #NO_LIMIT}
 * @param rule the reason for this expectation
 */
public record Expectation(Controller controller, boolean otherLeaders, long longestWaitMs, String rule) {
    /**
     * No limit on the wait, for clusters whose settings are unknown and for faults whose recovery time has no bound.
     */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    /** What should happen to the active controller. */
    public enum Controller {
        /** Another term begins, on the same node or a different node. */
        ELECTED,
        STAYS,
        /** Both outcomes are acceptable. */
        EITHER;

        static Controller electedIf(boolean victimIsController) {
            return victimIsController ? ELECTED : EITHER;
        }
    }

    /** Returns this expectation with a different limit on the wait. */
    public Expectation within(long waitMs) {
        return new Expectation(controller, otherLeaders, waitMs, rule);
    }

    /** The expectation as a sentence. */
    public String text() {
        String term = switch (controller) {
            case ELECTED -> "a controller is elected, and ";
            case STAYS -> "the controller does not change, and ";
            case EITHER -> "";
        };
        return term
                + (longestWaitMs == NO_LIMIT
                        ? "all partitions accept writes again"
                        : "no partition waits longer than " + longestWaitMs + " ms for a write");
    }

    /**
     * Lists how the outcome differed from this expectation.
     *
     * @param waitedMs the longest time that a partition waited for a write
     * @param elected whether a controller was elected
     */
    public List<String> differences(long waitedMs, boolean elected) {
        List<String> differences = new ArrayList<>();
        if (waitedMs > longestWaitMs) {
            differences.add("a partition waited " + waitedMs + " ms for a write (limit: " + longestWaitMs + " ms)");
        }
        if (controller == Controller.ELECTED && !elected) {
            differences.add("no controller was elected");
        }
        if (controller == Controller.STAYS && elected) {
            differences.add("the controller changed");
        }
        return differences;
    }
}
