package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.paired.CpuTime;
import io.regent.lab.paired.Party;
import io.regent.lab.paired.Servers;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.KafkaException;

/**
 * One system in one workload: its load, which is checked and replaced whenever it is full, and its figures. After a
 * failure it does nothing more, so that the other systems continue. One thread.
 */
final class Contestant implements AutoCloseable {
    private final String name;
    private final Servers servers;
    private final Supplier<Load> loads;
    private final Consumer<RuntimeException> failures;
    private final Map<Figure, Score> figures = new EnumMap<>(Figure.class);
    private Load load;
    private long checked;
    private boolean failed;

    /** Opens the first load. Its failure is thrown, and any later one goes to {@code failures}. */
    Contestant(String name, Servers servers, Supplier<Load> loads, Consumer<RuntimeException> failures) {
        this.name = name;
        this.servers = servers;
        this.loads = loads;
        this.failures = failures;
        this.load = loads.get();
    }

    String name() {
        return name;
    }

    Servers servers() {
        return servers;
    }

    boolean isFloor() {
        return name.equals(WorkloadReport.FLOOR);
    }

    boolean hasFailed() {
        return failed;
    }

    /** Does something with the system, unless it has failed before. */
    void attempt(Runnable action) {
        try {
            if (!failed) {
                action.run();
            }
        } catch (CommandFailure | KafkaException e) {
            failed = true;
            failures.accept(e);
        }
    }

    /** Runs the load. The sample has no CPU time of the servers yet, and is empty after a failure. */
    Sample run(Duration time, int pace) {
        Sample[] sample = {Sample.none()};
        attempt(() -> {
            Usage start = Usage.untilNow();
            sample[0] = new Sample(load.run(time, pace), Usage.untilNow().since(start), CpuTime.NONE);
        });
        return sample[0];
    }

    /** Returns a party that runs this slice, and is not charged for replacing its load. */
    Party party(ToLongFunction<Duration> slice) {
        return new Party(name, servers::cpuTime, new Party.Work() {
            @Override
            public long run(Duration time) {
                return slice.applyAsLong(time);
            }

            @Override
            public boolean prepare() {
                boolean isFull = !failed && load.isFull();
                if (isFull) {
                    attempt(Contestant.this::replaceLoad);
                }
                return isFull;
            }
        });
    }

    private void replaceLoad() {
        checked += load.check();
        load.delete();
        load = loads.get();
    }

    void note(Figure figure, Score score) {
        figures.put(figure, score);
    }

    void note(Figure figure, double value) {
        note(figure, Score.of(value));
    }

    /** Notes the throughput and what it costs. */
    void noteCosts(Series series) {
        Sample sum = series.sum();
        if (sum.tally().units() == 0) {
            throw new CommandFailure("nothing was completed");
        }
        note(Figure.THROUGHPUT, series.read(Sample::perSecond));
        note(Figure.CPU, series.read(Sample::cpuMicros));
        if (servers.seesCompilers()) {
            note(Figure.COMPILERS, sum.cpu().compilerPercent());
        }
    }

    /** Checks what is stored, and notes the number of records, with those of the loads that were replaced. */
    void check() {
        attempt(() -> note(Figure.STORED, (double) (checked + load.check())));
    }

    Map<Figure, Score> figures() {
        return Map.copyOf(figures);
    }

    /** Makes room for the next workload. */
    void delete() {
        attempt(load::delete);
    }

    @Override
    public void close() {
        load.close();
    }
}
