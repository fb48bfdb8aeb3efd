package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.report.Numbers;
import io.regent.local.process.ProcessTable;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Measures one workload on one system: young, then warm. One thread. */
final class Trial implements AutoCloseable {
    /** The time after a broker's start that has figures of its own. */
    static final Duration YOUTH = Duration.ofSeconds(15);

    /** Full speed and the pace take turns, so that both see the same age of a broker, and the compilers see both. */
    private static final Duration FULL_TURN = Duration.ofMillis(1_500);

    private static final Duration PACED_TURN = Duration.ofMillis(500);

    /**
     * The compilers are done when they use less than this share of the servers' processor time in a turn, twice in a
     * row.
     */
    private static final double QUIET_SHARE = 0.02;

    private static final int QUIET_TURNS = 2;

    /** A system sustains a pace if it completes this share of it. */
    private static final double SUSTAINED_SHARE = 0.9;

    private final Workload workload;
    private final Servers servers;
    private final Supplier<Load> loads;
    private final Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    private Load load;
    private long checked;

    /** A tally, with the processor time that it took. */
    private record Sample(Tally tally, long cpuMs, long compilerMs, long ownMs) {
        static Sample none() {
            return new Sample(Tally.none(), 0, 0, 0);
        }

        Sample plus(Sample other) {
            return new Sample(
                    tally.plus(other.tally), cpuMs + other.cpuMs, compilerMs + other.compilerMs, ownMs + other.ownMs);
        }
    }

    /** The samples at full speed and at the pace. They are the same where a workload has only one of the two. */
    private record Phase(Sample full, Sample paced) {
        Phase plus(Phase other) {
            return new Phase(full.plus(other.full), paced.plus(other.paced));
        }
    }

    Trial(Workload workload, Servers servers, Supplier<Load> loads) {
        this.workload = workload;
        this.servers = servers;
        this.loads = loads;
        this.load = loads.get();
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
        boolean compilersVisible = servers.compilerMs().isPresent();
        for (int quiet = 0; quiet < QUIET_TURNS && age.get().plus(FULL_TURN).compareTo(limit) < 0; ) {
            Sample turn = phase(FULL_TURN, PACED_TURN).full;
            quiet = compilersVisible && turn.compilerMs <= QUIET_SHARE * turn.cpuMs ? quiet + 1 : 0;
        }
        figures.put(Figure.WARM_UP, age.get().toMillis() / 1e3);
        return age.get();
    }

    /** Measures for this time at full speed and again at the pace, and checks what is stored. */
    Map<Figure, Double> measure(Duration time) {
        Phase warm = phase(time, time);
        note(warm, Figure.THROUGHPUT, Figure.CPU, Figure.P99);
        if (!workload.kind.isTool()) {
            figures.put(Figure.LOAD_CPU, 1e3 * warm.full.ownMs / warm.full.tally.units());
        }
        if (servers.compilerMs().isPresent()) {
            figures.put(Figure.COMPILERS, 100.0 * warm.full.compilerMs / Math.max(1, warm.full.cpuMs));
        }
        figures.put(Figure.STORED, (double) (checked + load.check()));
        return figures;
    }

    private Phase phase(Duration fullTime, Duration pacedTime) {
        if (workload.kind == Workload.Kind.TAIL || workload.kind.isTool()) {
            Sample only = sample(workload.kind.isTool() ? fullTime : fullTime.plus(pacedTime), workload.pace);
            return new Phase(only, only);
        }
        return new Phase(sample(fullTime, Driver.UNPACED), sample(pacedTime, workload.pace));
    }

    private Sample sample(Duration time, int pace) {
        Sample sample = Sample.none();
        do {
            if (load.isFull()) {
                checked += load.check();
                load.delete();
                load = loads.get();
            }
            sample = sample.plus(run(time.minusNanos(sample.tally.nanos()), pace));
        } while (load.isFull() && sample.tally.nanos() < time.toNanos());
        return sample;
    }

    private Sample run(Duration time, int pace) {
        long own = ProcessHandle.current().pid();
        long compilerMs = servers.compilerMs().orElse(0);
        long cpuMs = servers.cpuMs();
        long ownMs = ProcessTable.cpuMs(own);
        Tally tally = load.run(time, pace);
        ownMs = ProcessTable.cpuMs(own) - ownMs;
        cpuMs = servers.cpuMs() - cpuMs;
        // A compiler's thread that ends takes its time with it.
        return new Sample(tally, cpuMs, Math.max(0, servers.compilerMs().orElse(0) - compilerMs), ownMs);
    }

    private void note(Phase phase, Figure throughput, Figure cpu, Figure p99) {
        Tally full = phase.full.tally;
        if (full.units() == 0) {
            throw new CommandFailure(
                    "nothing was completed in " + Numbers.duration(TimeUnit.NANOSECONDS.toMillis(full.nanos())));
        }
        figures.put(throughput, 1e9 * full.units() / full.nanos());
        figures.put(cpu, 1e3 * phase.full.cpuMs / full.units());
        Tally paced = phase.paced.tally;
        if (paced.micros().getTotalCount() > 0) {
            boolean sustained = 1e9 * paced.requests() / paced.nanos() >= SUSTAINED_SHARE * workload.pace;
            figures.put(p99, sustained ? paced.micros().getValueAtPercentile(99) : Figure.NOT_SUSTAINED);
        }
    }

    /** Makes room for the next workload. */
    void delete() {
        load.delete();
    }

    @Override
    public void close() {
        load.close();
    }
}
