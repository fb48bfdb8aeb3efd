package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.report.Numbers;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Measures one workload on one system: young, then warm. One thread. */
final class WorkloadTrial implements AutoCloseable {
    /** The time after a broker's start that has figures of its own. */
    static final Duration YOUTH = Duration.ofSeconds(15);

    /** Full speed and the pace take turns, so that both see the same age of a broker, and the compilers see both. */
    private static final Duration FULL_TURN = Duration.ofMillis(1_500);

    private static final Duration PACED_TURN = Duration.ofMillis(500);

    private final Workload workload;
    private final Sampler sampler;
    private final Map<Figure, Double> figures = new EnumMap<>(Figure.class);

    /** The samples at full speed and at the pace. They are the same where a workload has only one of the two. */
    private record Phase(Sample full, Sample paced) {
        Phase plus(Phase other) {
            return new Phase(full.plus(other.full), paced.plus(other.paced));
        }
    }

    WorkloadTrial(Workload workload, Servers servers, Supplier<Load> loads) {
        this.workload = workload;
        this.sampler = new Sampler(servers, loads);
    }

    /**
     * Runs the load until the compilers are done, or about until the limit, and returns how long that took.
     *
     * @param young whether the servers have just started
     */
    Duration warmUp(Duration limit, boolean young) {
        long startNanos = System.nanoTime();
        Supplier<Duration> age = () -> Duration.ofNanos(System.nanoTime() - startNanos);
        if (young && limit.compareTo(YOUTH) >= 0) {
            Phase youth = phase(FULL_TURN, PACED_TURN);
            while (age.get().plus(PACED_TURN).compareTo(YOUTH) < 0) {
                youth = youth.plus(phase(FULL_TURN, PACED_TURN));
            }
            note(youth, Figure.YOUNG_THROUGHPUT, Figure.YOUNG_CPU, Figure.YOUNG_P99);
        }
        sampler.repeatUntilCompiled(limit.minus(age.get()).minus(FULL_TURN), () -> phase(FULL_TURN, PACED_TURN).full);
        figures.put(Figure.WARM_UP, age.get().toMillis() / 1e3);
        return age.get();
    }

    /** Measures for this time at full speed and again at the pace, and checks what is stored. */
    Map<Figure, Double> measure(Duration time) {
        Phase warm = phase(time, time);
        note(warm, Figure.THROUGHPUT, Figure.CPU, Figure.P99);
        if (workload.writes.acksOne()) {
            figures.put(Figure.P50, warm.paced.latencyMicros(50, workload.pace));
        }
        if (!workload.kind.isTool()) {
            figures.put(Figure.LOAD_CPU, warm.full.ownMicros());
        }
        if (sampler.seesCompilers()) {
            figures.put(Figure.COMPILERS, warm.full.compilerPercent());
        }
        figures.put(Figure.STORED, (double) sampler.check());
        return figures;
    }

    private Phase phase(Duration fullTime, Duration pacedTime) {
        if (workload.kind == Workload.Kind.TAIL || workload.kind.isTool()) {
            Sample only = sampler.sample(workload.kind.isTool() ? fullTime : fullTime.plus(pacedTime), workload.pace);
            return new Phase(only, only);
        }
        return new Phase(sampler.sample(fullTime, Driver.UNPACED), sampler.sample(pacedTime, workload.pace));
    }

    private void note(Phase phase, Figure throughput, Figure cpu, Figure p99) {
        Tally full = phase.full.tally();
        if (full.units() == 0) {
            throw new CommandFailure(
                    "nothing was completed in " + Numbers.duration(TimeUnit.NANOSECONDS.toMillis(full.nanos())));
        }
        figures.put(throughput, phase.full.perSecond());
        figures.put(cpu, phase.full.cpuMicros());
        if (phase.paced.tally().micros().getTotalCount() > 0) {
            figures.put(p99, phase.paced.latencyMicros(99, workload.pace));
        }
    }

    /** Makes room for the next workload. */
    void delete() {
        sampler.delete();
    }

    @Override
    public void close() {
        sampler.close();
    }
}
