package io.regent.lab.traffic.workload;

import com.google.common.collect.Comparators;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.paired.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures {@link Workload#OPENMESSAGING} on clusters that have just started. Paces count records. One thread.
 *
 * <p>When the clients get cores of their own, ZooKeeper keeps all cores, because it is idle.
 */
final class MessagingTrial implements AutoCloseable {
    static final int LOW_PACE = 300;
    static final int YOUNG_PACE = 2_000;

    private static final int PACE = Workload.OPENMESSAGING.pace;

    /** The producer's batches need some hundred milliseconds to reach the size that a rate gives them. */
    private static final Duration SLICE = Duration.ofSeconds(1);

    /** The young brokers are measured for a third of their warm-up, but no longer than this. */
    private static final Duration MAX_YOUTH = Duration.ofMinutes(1);

    private static final int YOUNG_PART = 3;

    /**
     * Full speed and the low pace each get a fifth of the warm-up. The rest is at {@link #PACE}, because small batches
     * make the most requests, and so get code compiled soonest.
     */
    private static final int SHORT_PART = 5;

    /** The floor has little to compile. */
    private static final Duration FLOOR_WARM_UP = Duration.ofSeconds(3);

    /** A rate is sustained if 99 % of the records are consumed within this time after they were due. */
    private static final Duration MAX_P99 = Duration.ofMillis(500);

    private final SequencedMap<Contestant, MessagingLoad> loads = new LinkedHashMap<>();
    private final List<Contestant> contestants = new ArrayList<>();

    /** The highest rate that each system has sustained so far. */
    private final Map<Contestant, Integer> sustained = new HashMap<>();

    private final Map<Contestant, Double> unpacedRates = new HashMap<>();

    /** Connects clients to a cluster. The parameters are those of a {@link Contestant}. */
    void add(String system, OwnCluster cluster, Consumer<RuntimeException> failures) {
        MessagingLoad load = MessagingLoad.open(cluster, Workload.OPENMESSAGING.writes);
        contestants.add(new Contestant(system, new Servers(cluster.brokerPids()), () -> load, failures));
        loads.put(contestants.getLast(), load);
    }

    List<Contestant> contestants() {
        return List.copyOf(contestants);
    }

    private Contest brokers() {
        return new Contest(List.copyOf(loads.keySet()));
    }

    /**
     * Measures the young clusters, fills their topics, and continues until the compilers are done, or about until the
     * limit. The topics are filled whatever the limit is.
     *
     * @param limit for each system
     */
    void warmUp(Duration limit) {
        long startNanos = System.nanoTime();
        Duration youth = Comparators.min(limit.dividedBy(YOUNG_PART), MAX_YOUTH);
        if (youth.isPositive()) {
            measure(
                    brokers(),
                    youth,
                    YOUNG_PACE,
                    (each, young) -> each.note(Figure.YOUNG_P99, young.latencyMicros(99)));
        }
        loads.forEach((contestant, load) -> contestant.attempt(load::fill));
        Duration left = limit.multipliedBy(loads.size()).minusNanos(System.nanoTime() - startNanos);
        brokers().warmUp(left, youth, (contestant, time) -> {
            Duration part = time.dividedBy(SHORT_PART);
            return contestant
                    .run(part, Driver.UNPACED)
                    .plus(contestant.run(time.minus(part.multipliedBy(2)), PACE))
                    .plus(contestant.run(part, LOW_PACE));
        });
    }

    /**
     * Measures each system for this time at each rate, and checks what is stored. Only now do the clients get cores of
     * their own, so that the servers' compilers could use all of them in the warm-up.
     *
     * @param floor takes part at the highest rate
     */
    void measure(Duration time, Optional<Floor> floor, Consumer<RuntimeException> floorFailures) {
        Optional<CoreSplit> split = CoreSplit.apply(Stream.concat(
                        contestants.stream().map(Contestant::servers),
                        floor.stream().map(Floor::servers))
                .flatMap(servers -> servers.pids().stream())
                .toList());
        try {
            measurePaced(time);
            floor.ifPresent(started -> addFloor(started, floorFailures));
            measureUnpaced(time, split.map(CoreSplit::clientCores).orElse(0));
            searchSustainedRates(time);
        } finally {
            split.ifPresent(CoreSplit::close);
        }
        contestants.forEach(Contestant::check);
    }

    private void measurePaced(Duration time) {
        loads.keySet().forEach(MessagingTrial::settle);
        measure(brokers(), time, LOW_PACE, (contestant, low) -> {
            contestant.note(Figure.LOW_PACE_P50, low.latencyMicros(50));
            contestant.note(Figure.LOW_PACE_P99, low.latencyMicros(99));
        });
        measure(brokers(), time, PACE, (contestant, paced) -> {
            contestant.note(Figure.PACED_CPU, paced.readAtPace(Sample::cpuMicros));
            contestant.note(Figure.P50, paced.latencyMicros(50));
            contestant.note(Figure.P99, paced.latencyMicros(99));
            contestant.note(Figure.PACED_PAUSES, paced.sum().pausedPercent());
            paced.sum().usage().busyPercent().ifPresent(percent -> contestant.note(Figure.PACED_BUSY, percent));
            contestant.note(Figure.SUSTAINED, Score.NOT_SUSTAINED);
            var _ = noteIfSustained(contestant, paced);
        });
    }

    /** The floor gets batches of the size that the first system's producer sends at the highest rate. */
    private void addFloor(Floor floor, Consumer<RuntimeException> failures) {
        var first = loads.firstEntry();
        first.getValue().batchSizes().reset();
        if (first.getKey().run(SLICE, Driver.UNPACED).tally().units() > 0) {
            Writes writes = Writes.messages(
                    Math.toIntExact(Math.round(first.getValue().batchSizes().averageRecords())));
            Contestant added =
                    new Contestant(WorkloadReport.FLOOR, floor.servers(), () -> floor.open(writes), failures);
            contestants.add(added);
            added.note(Figure.BATCH_RECORDS, writes.records());
            new Contest(List.of(added))
                    .warmUp(FLOOR_WARM_UP, Duration.ZERO, (each, time) -> each.run(time, Driver.UNPACED));
        }
    }

    private void measureUnpaced(Duration time, int clientCores) {
        Map<Contestant, Long> deletedBefore = new HashMap<>();
        Map<Contestant, Double> waitedNanos = new HashMap<>();
        loads.forEach((contestant, load) -> contestant.attempt(() -> {
            load.batchSizes().reset();
            deletedBefore.put(contestant, load.deletedRecords());
            waitedNanos.put(contestant, load.bufferWaitNanos());
        }));
        measure(new Contest(contestants), time, Driver.UNPACED, (contestant, series) -> {
            contestant.noteCosts(series);
            if (contestant.isFloor()) {
                return;
            }
            MessagingLoad load = loads.get(contestant);
            Sample full = series.sum();
            unpacedRates.put(contestant, full.perSecond());
            contestant.note(
                    Figure.BUFFER_WAIT,
                    100
                            * (load.bufferWaitNanos() - waitedNanos.get(contestant))
                            / full.tally().nanos());
            contestant.note(
                    Figure.DELETED,
                    100.0
                            * (load.deletedRecords() - deletedBefore.get(contestant))
                            / full.tally().units());
            contestant.note(Figure.LOAD_CPU, full.ownMicros());
            contestant.note(Figure.PAUSES, full.pausedPercent());
            contestant.note(Figure.BATCH_RECORDS, load.batchSizes().averageRecords());
            full.usage().busyPercent().ifPresent(percent -> contestant.note(Figure.BUSY, percent));
            contestant.note(Figure.LOAD_CORES, clientCores);
            if (clientCores > 0) {
                contestant.note(Figure.LOAD_BUSY, full.ownPercentOf(clientCores));
            }
        });
    }

    /**
     * Takes one step of each system's search after the other, in an order that reverses. A trial is not cut into
     * slices, because a backlog needs seconds to grow. A search begins above the fixed pace if that has passed, because
     * a p99 need not rise steadily with the rate.
     */
    private void searchSustainedRates(Duration time) {
        Map<Contestant, RateSearch> searches = new HashMap<>();
        unpacedRates.forEach((contestant, unpacedRate) ->
                searches.put(contestant, RateSearch.between(sustained.getOrDefault(contestant, 0), unpacedRate)));
        List<Contestant> order = new ArrayList<>(loads.keySet());
        while (true) {
            order.removeIf(each -> each.hasFailed() || searches.get(each).next().isEmpty());
            if (order.isEmpty()) {
                return;
            }
            for (Contestant contestant : order) {
                int rate = searches.get(contestant).next().getAsInt();
                System.gc();
                settle(contestant);
                Series trial =
                        new Contest(List.of(contestant)).measure(1, time, rate).get(contestant);
                searches.put(contestant, searches.get(contestant).after(rate, noteIfSustained(contestant, trial)));
            }
            order = new ArrayList<>(order.reversed());
        }
    }

    /** Lets the flushes end that a high rate has left behind, so that they do not count as the latency of the next. */
    private static void settle(Contestant contestant) {
        var _ = contestant.run(SLICE, LOW_PACE);
    }

    private boolean noteIfSustained(Contestant contestant, Series series) {
        boolean hasPassed = series.latencyMicros(99).whole() < TimeUnit.MICROSECONDS.convert(MAX_P99);
        if (hasPassed) {
            sustained.put(contestant, series.pace());
            contestant.note(Figure.SUSTAINED, series.pace());
            contestant.note(Figure.SUSTAINED_CPU, series.sum().cpuMicros());
        }
        return hasPassed;
    }

    private static void measure(Contest contest, Duration time, int pace, BiConsumer<Contestant, Series> notes) {
        // The garbage of earlier runs must not cause a full collection in this one.
        System.gc();
        contest.measure(time, SLICE, pace, notes);
    }

    @Override
    public void close() {
        contestants.forEach(Contestant::close);
    }
}
