package io.regent.common;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Adds up how long some threads have been busy. Work in progress counts too, so a stall shows while it lasts. Any
 * thread.
 */
public final class BusyTime {
    @GuardedBy("this")
    private int busyThreads;
    /** The sum of all end times minus the sum of all start times. */
    @GuardedBy("this")
    private long balanceNs;

    public synchronized void begin(long nowNs) {
        busyThreads++;
        balanceNs -= nowNs;
    }

    public synchronized void end(long nowNs) {
        busyThreads--;
        balanceNs += nowNs;
    }

    public synchronized long totalNs(long nowNs) {
        return balanceNs + busyThreads * nowNs;
    }
}
