package io.regent.lab.traffic;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.paired.Party;
import io.regent.lab.paired.Rounds;
import io.regent.lab.paired.Slice;
import io.regent.lab.paired.Slices;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongBiFunction;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.KafkaException;

/** Measures each {@link TrafficFigure} of all systems in paired slices, each system on a new topic. One thread. */
final class TrafficRound {
    private final Map<String, OwnCluster> clusters;
    private final Duration time;
    private final TrafficReport report;
    private final Map<String, ClientLoad> loads = new LinkedHashMap<>();

    private TrafficRound(Map<String, OwnCluster> clusters, Duration time, TrafficReport report) {
        this.clusters = clusters;
        this.time = time;
        this.report = report;
    }

    /** @param time for how long each figure of each system is measured */
    static void measure(Map<String, OwnCluster> clusters, Duration time, TrafficReport report) {
        TrafficRound round = new TrafficRound(clusters, time, report);
        try {
            round.measure();
        } finally {
            round.loads.values().forEach(ClientLoad::close);
        }
    }

    private void measure() {
        clusters.forEach((system, cluster) -> {
            loads.put(system, new ClientLoad(cluster.clients()));
            with(system, load -> load.connect(cluster.brokerPids().size()));
        });
        List<String> all = List.copyOf(loads.keySet());
        Map<String, Slices> produced =
                run(all, (system, slice) -> loads.get(system).produce(slice));
        note(produced, TrafficFigure.PRODUCE, Slice::perSecond);
        note(produced, TrafficFigure.PRODUCE_CPU, TrafficRound::cpuMsPerMillion);

        Map<String, Slices> consumed =
                run(all, (system, slice) -> loads.get(system).consume(slice));
        note(consumed, TrafficFigure.CONSUME, Slice::perSecond);
        note(consumed, TrafficFigure.CONSUME_CPU, TrafficRound::cpuMsPerMillion);

        all.forEach(system -> with(system, ClientLoad::catchUp));
        var _ = run(all, this::roundTrips);
        note(run(all, (system, slice) -> loads.get(system).commit(slice)), TrafficFigure.COMMITS, Slice::perSecond);

        List<String> transactional = all.stream()
                .filter(system -> loads.get(system).hasTransactions())
                .toList();
        note(
                run(transactional, (system, slice) -> loads.get(system).produceInTransactions(slice)),
                TrafficFigure.TRANSACTIONS,
                Slice::perSecond);
    }

    private long roundTrips(String system, Duration slice) {
        Histogram micros = new Histogram(3);
        long records = loads.get(system).roundTrips(slice, micros);
        report.add(system, TrafficFigure.MEDIAN_LATENCY, List.of((double) micros.getValueAtPercentile(50)));
        report.add(system, TrafficFigure.P99_LATENCY, List.of((double) micros.getValueAtPercentile(99)));
        return records;
    }

    private static double cpuMsPerMillion(Slice slice) {
        return 1_000 * slice.cpuMicros();
    }

    private Map<String, Slices> run(List<String> systems, ToLongBiFunction<String, Duration> load) {
        List<Party> parties = systems.stream()
                .map(system -> Party.of(system, clusters.get(system).brokerPids(), slice -> {
                    try {
                        return load.applyAsLong(system, slice);
                    } catch (KafkaException e) {
                        throw failure(system, e);
                    }
                }))
                .toList();
        return Rounds.measure(parties, Rounds.filling(time, Rounds.SLICE), Rounds.SLICE);
    }

    private void with(String system, Consumer<ClientLoad> action) {
        try {
            action.accept(loads.get(system));
        } catch (KafkaException e) {
            throw failure(system, e);
        }
    }

    private static CommandFailure failure(String system, KafkaException cause) {
        return new CommandFailure("a client of " + system + " failed: " + cause.getMessage(), cause);
    }

    private void note(Map<String, Slices> measured, TrafficFigure figure, ToDoubleFunction<Slice> value) {
        measured.forEach((system, slices) -> report.add(system, figure, slices.values(value)));
    }
}
