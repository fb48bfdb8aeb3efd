package io.regent.broker.log;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;

/** A clock that a test moves. Sleeping moves it, too. */
public class FakeTime implements Time {
    private final AtomicLong nowMs;
    private final AtomicLong wallClockShiftMs = new AtomicLong();

    public FakeTime(long startMs) {
        this.nowMs = new AtomicLong(startMs);
    }

    @Override
    public long milliseconds() {
        return nowMs.get() + wallClockShiftMs.get();
    }

    /** Sets the wall clock forward or back, while no time passes. */
    public void setWallClockBy(long ms) {
        wallClockShiftMs.addAndGet(ms);
    }

    @Override
    public long nanoseconds() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs.get());
    }

    @Override
    public void sleep(long ms) {
        nowMs.addAndGet(ms);
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
        if (!condition.get()) {
            throw new TimeoutException("Nothing happens in a test's time");
        }
    }
}
