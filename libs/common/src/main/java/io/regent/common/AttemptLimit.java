package io.regent.common;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits how often something may be done within a time window, such as a retry or a repeated log line. Callers pass the
 * readings of one monotonic clock. Thread-safe.
 */
public final class AttemptLimit {

    private final int max;
    private final long windowMs;
    /** When the latest attempts were made, oldest first. */
    private final Deque<Long> attemptsMs = new ArrayDeque<>();

    /** Allows at most {@code max} attempts within any {@code windowMs}. */
    public AttemptLimit(int max, long windowMs) {
        this.max = max;
        this.windowMs = windowMs;
    }

    public static AttemptLimit oncePer(Duration window) {
        return new AttemptLimit(1, window.toMillis());
    }

    /** Returns how long the next attempt has to wait, or 0 if an attempt is allowed now. */
    public synchronized long waitMs(long nowMs) {
        while (!attemptsMs.isEmpty() && nowMs - attemptsMs.peekFirst() >= windowMs) {
            attemptsMs.removeFirst();
        }
        return attemptsMs.size() < max ? 0 : windowMs - (nowMs - attemptsMs.peekFirst());
    }

    /** Counts an attempt and returns true if the limit allows one now. */
    public synchronized boolean tryAcquire(long nowMs) {
        boolean allowed = waitMs(nowMs) == 0;
        if (allowed) {
            attemptsMs.addLast(nowMs);
        }
        return allowed;
    }
}
