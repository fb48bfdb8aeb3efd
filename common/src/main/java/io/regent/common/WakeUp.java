package io.regent.common;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets one thread pause until a timeout, or until another thread signals it. A signal that comes between two pauses
 * ends the next one at once.
 */
public final class WakeUp {
    private final Semaphore signals = new Semaphore(0);

    /** Any thread: ends the current pause or the next one. */
    public void signal() {
        signals.release();
    }

    /** The pausing thread: pauses, unless a signal has come since the last pause or {@link #clear}. */
    public void await(long pauseMs) throws InterruptedException {
        if (signals.tryAcquire(pauseMs, TimeUnit.MILLISECONDS)) {
            clear();
        }
    }

    /** The pausing thread: drops the signals so far. */
    public void clear() {
        signals.drainPermits();
    }
}
