package io.regent.broker.cluster.clock;

/**
 * A sample of another clock, which the elapsed time carries forward. It is an interval, because that clock was read
 * between a request and its response.
 *
 * @param machine is equal for clocks that are known to share a machine
 */
record RemoteTime(String owner, String machine, long lowerOffsetMs, long upperOffsetMs) {
    /** Clocks agree if they differ by no more than this. Synchronized clocks differ by milliseconds. */
    static final long TOLERANCE_MS = 5_000;

    static final String OWN_MACHINE = "";

    /** The node's own clocks at one moment, and the bounds of the time that has elapsed since its start. */
    record Now(long ownMs, long monotonicMs, long minElapsedMs, long maxElapsedMs) {
        /** A longer step of the monotonic clock may be a jump of all the machine's clocks, rather than a pause. */
        static final long MAX_STEP_MS = 2_000;

        Now next(long timeMs, long nextMonotonicMs) {
            long stepMs = Math.max(0, nextMonotonicMs - monotonicMs);
            return new Now(
                    timeMs, nextMonotonicMs, minElapsedMs + Math.min(stepMs, MAX_STEP_MS), maxElapsedMs + stepMs);
        }
    }

    static RemoteTime sampled(String owner, String machine, long timeMs, Now sent, Now received) {
        return new RemoteTime(owner, machine, timeMs - received.minElapsedMs, timeMs - sent.maxElapsedMs);
    }

    long earlierMs(Now now) {
        return confirms(now) ? now.ownMs : Math.min(now.ownMs, lowerOffsetMs + now.minElapsedMs);
    }

    /** Returns this clock's time, or the node's own if the two may agree. */
    long timeMs(Now now) {
        return skewMs(now) == 0 ? now.ownMs : upperOffsetMs + now.maxElapsedMs;
    }

    boolean confirms(Now now) {
        return Math.abs(now.ownMs - now.minElapsedMs - lowerOffsetMs) <= TOLERANCE_MS;
    }

    boolean agreesWith(RemoteTime other) {
        return Math.abs(lowerOffsetMs - other.lowerOffsetMs) <= TOLERANCE_MS;
    }

    boolean isSecondedBy(RemoteTime other) {
        return agreesWith(other) && !machine.equals(other.machine);
    }

    /** Returns how far the node's clock certainly is ahead, or behind if negative; 0 if the clocks may agree. */
    long skewMs(Now now) {
        long aheadMs = now.ownMs - now.maxElapsedMs - upperOffsetMs;
        long skewMs = aheadMs > 0 ? aheadMs : Math.min(0, now.ownMs - now.minElapsedMs - lowerOffsetMs);
        return Math.abs(skewMs) > TOLERANCE_MS ? skewMs : 0;
    }
}
