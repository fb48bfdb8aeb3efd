package io.regent.controller.loop;

import io.regent.controller.core.event.Event;
import java.util.function.Consumer;

/**
 * Ends the waits of log comparisons after {@code regent.leader.recovery.timeout.ms}, but not while brokers are still
 * reporting log ends in bulk. After a power cut of a large cluster, asking for all logs can take longer than the
 * timeout, and a broker that has not been asked yet must not count as one that does not respond. The delay ends because
 * each question gets one response. Used by the loop only.
 */
final class ComparisonTimer {
    /** A response with this many logs is probably a part of a larger query. */
    static final int BULK_LOGS = 1_000;

    /**
     * How long the next part may take: several round trips to a broker that has just started, and a garbage collection.
     */
    static final long NEXT_PART_MS = 5_000;

    private final long timeoutMs;
    private final Delays delays;
    private final Consumer<Event> listener;

    /** How many bulk responses have arrived within the last {@link #NEXT_PART_MS}. */
    private int recentParts;

    ComparisonTimer(long timeoutMs, Delays delays, Consumer<Event> listener) {
        this.timeoutMs = timeoutMs;
        this.delays = delays;
        this.listener = listener;
    }

    /** Starts the timeout of the waits that began at this tick. */
    void start(long tick) {
        delays.after(timeoutMs, () -> expire(tick));
    }

    /** Called with each event when it is queued. */
    void observe(Event event) {
        if (event instanceof Event.LogEndsReceived received && received.ends().size() >= BULK_LOGS) {
            recentParts++;
            delays.after(NEXT_PART_MS, () -> recentParts--);
        }
    }

    private void expire(long tick) {
        if (recentParts > 0) {
            delays.after(NEXT_PART_MS, () -> expire(tick));
        } else {
            listener.accept(new Event.ComparisonsTimedOut(tick));
        }
    }
}
