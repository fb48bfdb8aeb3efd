package io.regent.broker.txn;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** Time for intervals: its milliseconds count from an arbitrary start, and do not jump with the wall clock. */
final class MonotonicTime implements Time {
    static final Time INSTANCE = new MonotonicTime();

    /** In the past, since Kafka's network client takes a time of 0 for "never". */
    private final long startNs = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

    private MonotonicTime() {}

    @Override
    public long milliseconds() {
        return TimeUnit.NANOSECONDS.toMillis(nanoseconds() - startNs);
    }

    @Override
    public long nanoseconds() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long ms) {
        Time.SYSTEM.sleep(ms);
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
        Time.SYSTEM.waitObject(monitor, condition, Time.SYSTEM.milliseconds() + deadlineMs - milliseconds());
    }
}
