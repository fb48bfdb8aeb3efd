package io.regent.lab.traffic.workload;

import org.HdrHistogram.Histogram;

/**
 * What a load has done in some time.
 *
 * @param units of work, such as requests
 * @param requests that were sent
 * @param micros the latency of each unit
 */
record Tally(long units, long requests, long nanos, Histogram micros) {
    static Histogram newHistogram() {
        return new Histogram(3);
    }

    static Tally none() {
        return new Tally(0, 0, 0, newHistogram());
    }

    Tally plus(Tally other) {
        Histogram both = micros.copy();
        both.setAutoResize(true);
        both.add(other.micros);
        return new Tally(units + other.units, requests + other.requests, nanos + other.nanos, both);
    }
}
