package io.regent.lab.traffic.workload;

import java.time.Duration;
import java.util.function.Supplier;

/** Takes samples of a load, which it checks and replaces whenever it is full. One thread. */
final class Sampler implements AutoCloseable {
    /**
     * The compilers are done when they use less than this share of the servers' processor time in a turn, twice in a
     * row.
     */
    private static final double QUIET_PERCENT = 2;

    private static final int QUIET_TURNS = 2;

    private final Servers servers;
    private final Supplier<Load> loads;
    private Load load;
    private long checked;

    Sampler(Servers servers, Supplier<Load> loads) {
        this.servers = servers;
        this.loads = loads;
        this.load = loads.get();
    }

    Sample sample(Duration time, int pace) {
        Sample sample = Sample.none();
        do {
            if (load.isFull()) {
                replaceLoad();
            }
            Usage start = Usage.untilNow(servers);
            Tally tally = load.run(time.minusNanos(sample.tally().nanos()), pace);
            sample = sample.plus(new Sample(tally, Usage.untilNow(servers).since(start)));
        } while (load.isFull() && sample.tally().nanos() < time.toNanos());
        return sample;
    }

    /** Repeats a turn until the servers' compilers are done. No turn starts after the limit. */
    void repeatUntilCompiled(Duration limit, Supplier<Sample> turn) {
        long startNanos = System.nanoTime();
        for (int quiet = 0; quiet < QUIET_TURNS && System.nanoTime() - startNanos < limit.toNanos(); ) {
            quiet = turn.get().compilerPercent() <= QUIET_PERCENT && seesCompilers() ? quiet + 1 : 0;
        }
    }

    boolean seesCompilers() {
        return servers.compilerMs().isPresent();
    }

    private void replaceLoad() {
        checked += load.check();
        load.delete();
        load = loads.get();
    }

    /** As {@link Load#check}, but the number includes the records of the loads that were replaced. */
    long check() {
        return checked + load.check();
    }

    void delete() {
        load.delete();
    }

    @Override
    public void close() {
        load.close();
    }
}
