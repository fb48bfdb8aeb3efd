package io.regent.lab.traffic.workload;

import java.time.Duration;

/** A workload that is ready to run on one system. One thread. Failures are thrown as {@link CommandFailure}. */
interface Load extends AutoCloseable {
    /** What a load may write to each replica before it is replaced by a new one. This bounds the use of the disk. */
    long MAX_BYTES = 1_000_000_000;

    /** A load with less room than this is full, because its next slice might be too short to measure. */
    long MIN_FREE_BYTES = MAX_BYTES / 5;

    /** Runs for this time, or until it has written {@link #MAX_BYTES}. The pace is that of {@link Driver#run}. */
    Tally run(Duration time, int pace);

    boolean isFull();

    /** Fails unless each replica holds what was acknowledged, and returns the number of those records. */
    long check();

    /** Removes what it has written, and waits until the servers have done so. */
    void delete();

    @Override
    void close();
}
