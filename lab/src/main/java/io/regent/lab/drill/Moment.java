package io.regent.lab.drill;

import io.regent.lab.drill.fault.Stage;
import java.util.OptionalInt;

/**
 * An event on the timeline of a failover.
 *
 * @param stage the kind of event
 * @param afterNanos time since the kill
 * @param text details for display
 * @param broker the broker that fails, returns or is elected by it
 */
record Moment(Stage stage, long afterNanos, String text, OptionalInt broker) {
    Moment(Stage stage, long afterNanos, String text) {
        this(stage, afterNanos, text, OptionalInt.empty());
    }

    long afterMs() {
        return afterNanos / 1_000_000;
    }
}
