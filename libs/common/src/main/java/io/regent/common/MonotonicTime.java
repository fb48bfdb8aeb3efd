package io.regent.common;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * A clock for intervals: {@link #milliseconds} starts at the wall-clock time, but ignores later changes of the wall
 * clock. Its readings must not be stored, sent, or compared with those of another clock. Any thread may call it.
 */
public final class MonotonicTime implements Time {
    /**
     * The lowest first reading. It keeps time 0 further in the past than any timeout, even on a machine whose clock
     * starts in 1970.
     */
    private static final long MIN_START_MS = 1L << 40;

    private final Time source;
    private final long startMs;
    private final long startNanos;

    public MonotonicTime(Time source) {
        this.source = source;
        this.startMs = Math.max(MIN_START_MS, source.milliseconds());
        this.startNanos = source.nanoseconds();
    }

    @Override
    public long milliseconds() {
        return startMs + TimeUnit.NANOSECONDS.toMillis(source.nanoseconds() - startNanos);
    }

    @Override
    public long nanoseconds() {
        return source.nanoseconds();
    }

    @Override
    public void sleep(long ms) {
        source.sleep(ms);
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        source.waitObject(object, condition, deadlineMs - milliseconds() + source.milliseconds());
    }
}
