package io.regent.common;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * The time of day for everything that expires, in milliseconds since 1970. A node compares its clock with those of
 * other machines, and cannot tell which is right if they disagree. So each use takes the reading that keeps more. While
 * the clocks agree, both readings are the node's own time.
 *
 * <p>Any thread may call it, and no call waits for ZooKeeper.
 */
public interface ExpiryClock {
    /** Returns the time by which to decide whether something has expired, or 0 until the clocks have been compared. */
    long earlierMs();

    default boolean isCompared() {
        return earlierMs() > 0;
    }

    /** Returns the time to store with something that this or another node will let expire. */
    long laterMs();

    /**
     * Whether no other broker has responded to a request for its time. Until then, {@link #laterMs} may come from one
     * machine alone.
     */
    default boolean awaitsPeer() {
        return false;
    }

    /** Returns a clock that trusts a single source. */
    static ExpiryClock of(LongSupplier nowMs) {
        return of(nowMs, nowMs);
    }

    static ExpiryClock of(LongSupplier earlierMs, LongSupplier laterMs) {
        return of(earlierMs, laterMs, () -> false);
    }

    static ExpiryClock of(LongSupplier earlierMs, LongSupplier laterMs, BooleanSupplier awaitsPeer) {
        return new ExpiryClock() {
            @Override
            public boolean awaitsPeer() {
                return awaitsPeer.getAsBoolean();
            }

            @Override
            public long earlierMs() {
                return earlierMs.getAsLong();
            }

            @Override
            public long laterMs() {
                return laterMs.getAsLong();
            }
        };
    }

    /** Returns {@link #laterMs} in the form that Kafka's classes take. */
    default Time later() {
        return new Time() {
            @Override
            public long milliseconds() {
                return laterMs();
            }

            @Override
            public long nanoseconds() {
                return SYSTEM.nanoseconds();
            }

            @Override
            public void sleep(long ms) {
                SYSTEM.sleep(ms);
            }

            @Override
            public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs)
                    throws InterruptedException {
                SYSTEM.waitObject(object, condition, deadlineMs - laterMs() + SYSTEM.milliseconds());
            }
        };
    }
}
