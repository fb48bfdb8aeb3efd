package io.regent.common;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets one thread pause until a timeout, or until another thread signals it. A signal that comes between two pauses
 * ends the next one at once.
 */
public final class WakeUp {
    private final Semaphore signals = new Semaphore(0);

    /** Ends the current pause, or the next pause if none is in progress. Any thread. */
    public void signal() {
        signals.release();
    }

    /**
     * Pauses, unless a signal has arrived since the last pause or {@link #clear}. Only the pausing thread may call it.
     */
    public void await(long pauseMs) throws InterruptedException {
        if (signals.tryAcquire(pauseMs, TimeUnit.MILLISECONDS)) {
            clear();
        }
    }

    /** Discards the signals received so far. Only the pausing thread may call it. */
    public void clear() {
        signals.drainPermits();
    }
}
