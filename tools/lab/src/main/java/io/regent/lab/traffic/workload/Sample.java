package io.regent.lab.traffic.workload;

import io.regent.lab.paired.CpuTime;
import java.util.concurrent.TimeUnit;

/**
 * What a load has done on one system in a slice, or in several together.
 *
 * @param cpu what the servers were charged for it
 */
record Sample(Tally tally, Usage usage, CpuTime cpu) {
    /** A system sustains a pace if it completes this share of it. */
    private static final double SUSTAINED_SHARE = 0.9;

    static Sample none() {
        return new Sample(Tally.none(), Usage.NONE, CpuTime.NONE);
    }

    Sample plus(Sample other) {
        return new Sample(tally.plus(other.tally), usage.plus(other.usage), cpu.plus(other.cpu));
    }

    Sample charged(CpuTime time) {
        return new Sample(tally, usage, time);
    }

    double perSecond() {
        return 1e9 * tally.units() / tally.nanos();
    }

    /** The servers' CPU time for a unit of work, without that of their compilers. */
    double cpuMicros() {
        return cpu.workNanos() / 1e3 / tally.units();
    }

    /** The same with the compilers' time. */
    double totalCpuMicros() {
        return cpu.totalNanos() / 1e3 / tally.units();
    }

    /** The load's CPU time for a unit of work. */
    double ownMicros() {
        return 1e3 * usage.ownMs() / tally.units();
    }

    double pausedPercent() {
        return 100.0 * TimeUnit.MILLISECONDS.toNanos(usage.pausedMs()) / tally.nanos();
    }

    double latencyMicros(int percentile) {
        return tally.micros().getValueAtPercentile(percentile);
    }

    /** The share of this many cores that the load has used. */
    double ownPercentOf(int cores) {
        return 100.0 * TimeUnit.MILLISECONDS.toNanos(usage.ownMs()) / tally.nanos() / cores;
    }

    boolean sustains(int pace) {
        return 1e9 * tally.requests() / tally.nanos() >= SUSTAINED_SHARE * pace;
    }
}
