package io.regent.controller.port;

import java.util.concurrent.TimeUnit;

/** The loop's clock and timers, behind an interface so that a simulation can control time. */
public interface Timers {

    /** Monotonic time in milliseconds, from an arbitrary origin. */
    long nowMs();

    /** The same in nanoseconds, where the clock is that precise. */
    default long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs());
    }

    /** Runs the task once after the delay, on any thread. */
    void after(long delayMs, Runnable task);
}
