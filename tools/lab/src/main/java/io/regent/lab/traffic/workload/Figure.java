package io.regent.lab.traffic.workload;

import io.regent.admin.common.Units;
import java.util.Locale;

/**
 * What is reported of a workload. A {@code %s} in a label stands for the workload's unit.
 *
 * <p>The figures whose key begins with {@code young} cover a new cluster's first 15 s of load, and their CPU time
 * includes that of the compilers. In the workload {@code openmessaging}, {@code youngP99Micros} covers up to a minute
 * instead, at 2,000 records a second. {@code loadCores} is 0 if the clients share all cores with the brokers. A
 * {@code loadPausePercent} near 1 % raises the p99. {@code deletedPercent} is near 100 if the topic kept its size, and
 * {@code storedRecords} includes the records that retention has deleted.
 */
enum Figure {
    SUSTAINED("sustainedPerSecond", "highest rate with a p99 below 500 ms, a second"),
    SUSTAINED_CPU("sustainedCpuMicros", "brokers' CPU time for a %s at that rate, µs"),
    THROUGHPUT("perSecond", "throughput, a second"),
    CPU("cpuMicros", "brokers' CPU time for a %s, µs"),
    PACED_CPU("pacedCpuMicros", "brokers' CPU time for a %s%2$s, µs"),
    LOW_PACE_P50("lowPaceP50Micros", "p50%2$s, µs"),
    LOW_PACE_P99("lowPaceP99Micros", "p99%2$s, µs"),
    P50("p50Micros", "p50%2$s, µs"),
    P99("p99Micros", "p99%2$s, µs"),
    YOUNG_THROUGHPUT("youngPerSecond", "after the start: throughput"),
    YOUNG_CPU("youngCpuMicros", "after the start: CPU time, µs"),
    YOUNG_P99("youngP99Micros", "after the start: p99%2$s, µs"),
    IDLE_CPU("cpuMsPerMinute", "CPU time of the busiest broker, ms a minute"),
    RESIDENT("residentMb", "resident memory of the largest broker, MB"),
    LOAD_CPU("loadCpuMicros", "the load's own CPU time, µs"),
    LOAD_CORES("loadCores", "cores that only the clients use"),
    LOAD_BUSY("loadBusyPercent", "those cores busy at the highest rate, %%"),
    BUFFER_WAIT("bufferWaitPercent", "producer waiting for its buffer at the highest rate, %%"),
    BATCH_RECORDS("batchRecords", "records in a batch at the highest rate"),
    DELETED("deletedPercent", "deleted by retention at the highest rate, %% of the writes"),
    BUSY("busyPercent", "machine busy at the highest rate, %%"),
    PACED_BUSY("pacedBusyPercent", "machine busy%2$s, %%"),
    PAUSES("loadPausePercent", "clients' GC pauses at the highest rate, %%"),
    PACED_PAUSES("pacedLoadPausePercent", "clients' GC pauses%2$s, %%"),
    WARM_UP("warmUpSeconds", "warm-up, s"),
    COMPILERS("compilerPercent", "compilers' share of the CPU time, %%"),
    STORED("storedRecords", "acknowledged records, all found on each replica");

    final String key;
    private final String label;

    Figure(String key, String label) {
        this.key = key;
        this.label = label;
    }

    String label(Workload workload) {
        boolean isMessaging = workload.kind == Workload.Kind.MESSAGING;
        int pace = switch (this) {
            case LOW_PACE_P50, LOW_PACE_P99 -> MessagingTrial.LOW_PACE;
            case YOUNG_P99 -> isMessaging ? MessagingTrial.YOUNG_PACE : 0;
            default -> workload.pace;
        };
        if (isMessaging && this == STORED) {
            return "acknowledged records, all consumed";
        }
        return String.format(
                Locale.ROOT,
                label,
                workload.kind.unit,
                pace == 0 ? "" : " at " + Units.count(pace, isMessaging ? "record" : "request") + " a second");
    }
}
