package io.regent.broker.lifecycle;

import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * The system's clock, which can be stopped: every thread that reads it then blocks until it runs again, so that a whole
 * broker hangs.
 *
 * <p>Thread-safe. A thread that is interrupted waits no longer.
 */
public final class StoppableClock implements Time {
    private volatile CountDownLatch running = new CountDownLatch(0);

    public synchronized void stop() {
        if (running.getCount() == 0) {
            running = new CountDownLatch(1);
        }
    }

    public void run() {
        running.countDown();
    }

    /** Returns at once while the clock runs, else when it runs again. */
    public void awaitRunning() {
        try {
            running.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public long milliseconds() {
        awaitRunning();
        return SYSTEM.milliseconds();
    }

    @Override
    public long nanoseconds() {
        awaitRunning();
        return SYSTEM.nanoseconds();
    }

    @Override
    public void sleep(long ms) {
        SYSTEM.sleep(ms);
        awaitRunning();
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        SYSTEM.waitObject(object, condition, deadlineMs);
        awaitRunning();
    }
}
