package io.regent.controller.loop.status;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.event.Event;

/** Receives the progress of a term, for the timeline and the metrics. Called by the loop. */
public interface TermObserver {

    /** The core is about to decide on an event that waited this long. */
    void deciding(Event event, long waitedMs);

    /** The core's decision on the event of the last {@link #deciding}. */
    void decided(Decision decision);

    /**
     * The loop worked on that event for this time.
     *
     * @param more whether more of the decision is to be written in later steps
     */
    void worked(long nanos, boolean more);

    /** Announcements are being passed to the brokers. */
    void announcing();

    /** The decision and all earlier ones are durable, and their announcements are on their way to the brokers. */
    void durable(Decision decision, int commits);
}
