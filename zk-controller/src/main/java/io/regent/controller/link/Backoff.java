package io.regent.controller.link;

/** The delays between attempts to reach a broker, which double up to a limit. Used by one thread. */
final class Backoff {

    private static final long FIRST_MS = 50;
    private static final long MAX_MS = 1_000;

    private long delayMs = FIRST_MS;

    /** Whether nothing has failed since the last {@link #reset}. */
    boolean isFirst() {
        return delayMs == FIRST_MS;
    }

    long nextMs() {
        long next = delayMs;
        delayMs = Math.min(MAX_MS, 2 * delayMs);
        return next;
    }

    void reset() {
        delayMs = FIRST_MS;
    }
}
