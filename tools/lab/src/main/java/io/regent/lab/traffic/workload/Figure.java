package io.regent.lab.traffic.workload;

import io.regent.lab.report.Numbers;
import java.util.Locale;

/** What is reported of a workload. A {@code %s} in a label stands for the workload's unit. */
enum Figure {
    THROUGHPUT("perSecond", "throughput, a second"),
    CPU("cpuMicros", "brokers' processor time for a %s, µs"),
    P99("p99Micros", "p99%2$s, µs"),
    YOUNG_THROUGHPUT("youngPerSecond", "after the start: throughput"),
    YOUNG_CPU("youngCpuMicros", "after the start: processor time, µs"),
    YOUNG_P99("youngP99Micros", "after the start: p99, µs"),
    IDLE_CPU("cpuMsPerMinute", "processor time of the busiest broker, ms a minute"),
    RESIDENT("residentMb", "resident memory of the largest broker, MB"),
    LOAD_CPU("loadCpuMicros", "the load's own processor time, µs"),
    WARM_UP("warmUpSeconds", "warm-up, s"),
    COMPILERS("compilerPercent", "compilers' share of the processor time, %%"),
    STORED("storedRecords", "acknowledged records, all found on each replica");

    /** The latency of a system that did not keep up with the pace. */
    static final double NOT_SUSTAINED = Double.POSITIVE_INFINITY;

    final String key;
    private final String label;

    Figure(String key, String label) {
        this.key = key;
        this.label = label;
    }

    String label(Workload workload) {
        return String.format(
                Locale.ROOT,
                label,
                workload.kind.unit,
                workload.pace == 0 ? "" : " at " + Numbers.count(workload.pace) + " requests a second");
    }
}
