package io.regent.zk.client;

import java.util.concurrent.Executor;

/**
 * The one thread that runs all of a node's code that uses ZooKeeper, so that none of that code needs a lock. It also
 * provides that code's clock, which a simulation replaces. Thread-safe.
 */
public interface SessionThread extends Executor {

    /** Runs the task once, after this delay. */
    void schedule(long delayMs, Runnable task);

    /** Monotonic time in milliseconds, from an arbitrary origin. */
    long nowMs();

    /** Wall-clock time in milliseconds since 1970. For timestamps only. */
    long timeOfDayMs();
}
