package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Waits for conditions with a timeout, and updates the view meanwhile.
 *
 * <p>One thread.
 */
final class ConditionWaiter {
    /** Fine enough for a timeline in milliseconds, coarse enough not to disturb what is measured. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final long timeoutMs;
    private final Runnable tick;

    ConditionWaiter(long timeoutMs, Runnable tick) {
        this.timeoutMs = timeoutMs;
        this.tick = tick;
    }

    long timeoutMs() {
        return timeoutMs;
    }

    /** Waits until the condition holds; false after the timeout. */
    boolean await(BooleanSupplier condition) {
        return await(condition, timeoutMs);
    }

    boolean await(BooleanSupplier condition, long timeoutMs) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new CommandFailure("interrupted");
            }
            tick.run();
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /** Waits for this time without a condition. */
    void sleep(long ms) {
        await(() -> false, ms);
    }
}
