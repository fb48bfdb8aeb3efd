package io.regent.broker.quota;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * A clock that starts at the time of day and ignores later changes of it. Rates are measured with it: if the time of day were set
 * back, their windows would not end, and clients within their quotas would be throttled. Thread-safe.
 */
public final class SteadyTime implements Time {
    private final Time source;
    private final long startMs;
    private final long startNs;

    public SteadyTime(Time source) {
        this.source = source;
        this.startMs = source.milliseconds();
        this.startNs = source.nanoseconds();
    }

    @Override
    public long milliseconds() {
        return startMs + TimeUnit.NANOSECONDS.toMillis(source.nanoseconds() - startNs);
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
        source.waitObject(object, condition, source.milliseconds() + (deadlineMs - milliseconds()));
    }
}
