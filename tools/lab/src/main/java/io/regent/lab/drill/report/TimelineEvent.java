package io.regent.lab.drill.report;

import io.regent.admin.output.Document;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.report.Numbers;
import java.util.OptionalInt;

/**
 * An event on the timeline of a failover.
 *
 * @param stage the kind of event
 * @param afterNanos time since the kill
 * @param text details for display
 * @param broker the broker that fails, returns or is elected in this event
 */
public record TimelineEvent(Stage stage, long afterNanos, String text, OptionalInt broker) {
    public TimelineEvent(Stage stage, long afterNanos, String text) {
        this(stage, afterNanos, text, OptionalInt.empty());
    }

    public long afterMs() {
        return afterNanos / 1_000_000;
    }

    Document fields() {
        return Document.of("ms", Numbers.toMs(afterNanos))
                .with("stage", stage.name())
                .with("text", text)
                .withPresent("broker", broker.stream().boxed().findFirst());
    }
}
