package io.regent.lab.drill.application;

import java.util.Arrays;

/** Finds the longest time between two successes in any of several lanes, such as partitions. Any thread. */
final class PauseMeter {
    private final long[] lastNanos;
    private long longestNanos;

    PauseMeter(int lanes, long nowNanos) {
        lastNanos = new long[lanes];
        Arrays.fill(lastNanos, nowNanos);
    }

    synchronized void succeeded(int lane, long nowNanos) {
        longestNanos = Math.max(longestNanos, nowNanos - lastNanos[lane]);
        lastNanos[lane] = nowNanos;
    }

    synchronized boolean allSucceededAfter(long nanos) {
        return Arrays.stream(lastNanos).allMatch(last -> last - nanos > 0);
    }

    /** The longest pause since the previous call. A pause that has not ended counts with its length so far. */
    synchronized long takeLongestNanos(long nowNanos) {
        long longest = Arrays.stream(lastNanos).map(last -> nowNanos - last).reduce(longestNanos, Math::max);
        longestNanos = 0;
        return longest;
    }
}
