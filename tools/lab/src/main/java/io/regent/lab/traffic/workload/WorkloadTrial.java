package io.regent.lab.traffic.workload;

import io.regent.lab.paired.Rounds;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Measures one workload on all systems: young, then warm. One thread. */
final class WorkloadTrial {
    /** The first load of new brokers has figures of its own for this time. */
    private static final Duration YOUTH = Duration.ofSeconds(15);

    /** Full speed and the pace take turns, so that both see the same age of a broker. */
    private static final Duration YOUNG_FULL_SLICE = Duration.ofMillis(1_500);

    private static final Duration YOUNG_PACED_SLICE = Duration.ofMillis(500);

    /** A quarter of the warm-up is paced. */
    private static final int PACED_PART = 4;

    private final Workload workload;
    private final Contest contest;

    /** Whether full speed and the pace are two measurements. Other workloads have only one of the two. */
    private final boolean hasBothPaces;

    WorkloadTrial(Workload workload, Contest contest) {
        this.workload = workload;
        this.contest = contest;
        this.hasBothPaces = workload.kind != Workload.Kind.TAIL && !workload.kind.isTool();
    }

    /**
     * Runs the load until the compilers are done, or about until the limit, and returns how long that took.
     *
     * @param limit for all systems together
     * @param young whether the servers have just started
     */
    Duration warmUp(Duration limit, boolean young) {
        long startNanos = System.nanoTime();
        int systems = contest.ofBrokers().contestants().size();
        Duration youth = young && systems > 0 && limit.compareTo(YOUTH.multipliedBy(systems)) >= 0
                ? measureYouth(startNanos + systems * YOUTH.toNanos())
                : Duration.ZERO;
        contest.warmUp(limit.minusNanos(System.nanoTime() - startNanos), youth, (contestant, time) -> {
            if (!hasBothPaces) {
                return contestant.run(time, workload.pace);
            }
            Duration paced = time.dividedBy(PACED_PART);
            return contestant.run(paced, workload.pace).plus(contestant.run(time.minus(paced), Driver.UNPACED));
        });
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Measures the young brokers until about this time, and returns for how long each system had the load. */
    private Duration measureYouth(long endNanos) {
        Contest brokers = contest.ofBrokers();
        Map<Contestant, Series> full = new HashMap<>();
        Map<Contestant, Series> paced = hasBothPaces ? new HashMap<>() : full;
        Duration loaded = Duration.ZERO;
        do {
            brokers.measure(2, YOUNG_FULL_SLICE, hasBothPaces ? Driver.UNPACED : workload.pace)
                    .forEach((contestant, series) -> full.merge(contestant, series, Series::plus));
            loaded = loaded.plus(YOUNG_FULL_SLICE.multipliedBy(2));
            if (hasBothPaces) {
                brokers.measure(2, YOUNG_PACED_SLICE, workload.pace)
                        .forEach((contestant, series) -> paced.merge(contestant, series, Series::plus));
                loaded = loaded.plus(YOUNG_PACED_SLICE.multipliedBy(2));
            }
        } while (System.nanoTime() - endNanos < 0);
        full.forEach((contestant, series) -> {
            contestant.note(Figure.YOUNG_THROUGHPUT, series.read(Sample::perSecond));
            contestant.note(Figure.YOUNG_CPU, series.read(Sample::totalCpuMicros));
            noteLatency(contestant, Figure.YOUNG_P99, paced.get(contestant), 99);
        });
        return loaded;
    }

    /** Measures each system for this time at full speed and again at the pace, and checks what is stored. */
    void measure(Duration time) {
        if (hasBothPaces) {
            // The pace goes first, because full speed leaves the kernel much to write.
            contest.measure(time, Rounds.SLICE, workload.pace, this::noteLatencies);
            contest.measure(time, Rounds.SLICE, Driver.UNPACED, this::noteCosts);
        } else {
            // Each slice of a tool starts a JVM, which needs seconds to reach its speed.
            Duration slice = workload.kind.isTool() ? time : Rounds.SLICE;
            contest.measure(time.multipliedBy(2), slice, workload.pace, (contestant, series) -> {
                noteCosts(contestant, series);
                noteLatencies(contestant, series);
            });
        }
        contest.contestants().forEach(Contestant::check);
    }

    private void noteCosts(Contestant contestant, Series series) {
        contestant.noteCosts(series);
        if (!workload.kind.isTool()) {
            contestant.note(Figure.LOAD_CPU, series.sum().ownMicros());
        }
    }

    private void noteLatencies(Contestant contestant, Series series) {
        noteLatency(contestant, Figure.P50, series, 50);
        noteLatency(contestant, Figure.P99, series, 99);
    }

    /** Kafka's producer tool reports only its p99, and the consumer tool no latency at all. */
    private void noteLatency(Contestant contestant, Figure figure, Series series, int percentile) {
        if (!workload.kind.isTool() || (workload.kind == Workload.Kind.PRODUCER_TOOL && percentile == 99)) {
            contestant.note(figure, series.latencyMicros(percentile));
        }
    }
}
