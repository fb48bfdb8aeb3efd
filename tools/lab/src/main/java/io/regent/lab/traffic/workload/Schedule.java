package io.regent.lab.traffic.workload;

/**
 * When the requests of one connection are due. A request that waits for the response before it counts from its due
 * time, so that a stall shows in all requests that it delays. One thread.
 */
final class Schedule {
    private final long intervalNanos;
    private long dueNanos;
    private long freeNanos;

    Schedule(long firstNanos, long intervalNanos) {
        this.intervalNanos = intervalNanos;
        this.dueNanos = firstNanos;
        this.freeNanos = firstNanos;
    }

    long dueNanos() {
        return dueNanos;
    }

    /**
     * Takes the due request, and returns the time from which its latency counts. A late timer is not the server's
     * fault.
     */
    long start(long nowNanos) {
        long startNanos = freeNanos - dueNanos > 0 ? dueNanos : nowNanos;
        dueNanos += intervalNanos;
        return startNanos;
    }

    void answered(long nowNanos) {
        freeNanos = nowNanos;
    }
}
