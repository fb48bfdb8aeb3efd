package io.regent.common;

import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * The time of day for everything that expires, in milliseconds since 1970. If the clocks of a cluster disagree and
 * nothing tells which is right, each use takes the reading that keeps more. Any thread may call it, and no call waits.
 */
public interface ExpiryClock {
    /** Returns the time by which to decide whether something has expired, or 0 until the clocks have been compared. */
    long earlierMs();

    default boolean isCompared() {
        return earlierMs() > 0;
    }

    /** Returns the time to store with something that this or another node will let expire. */
    long laterMs();

    /** Returns how much time has certainly elapsed since an arbitrary origin, whatever the time of day is. */
    default long elapsedMs() {
        return 0;
    }

    /** Whether the clock has leapt ahead since the last sample, or a peer is needed and none has responded yet. */
    default boolean awaitsSample(boolean needsPeer) {
        return false;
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
