package io.regent.lab.traffic.workload;

import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.ProcessMemory;
import io.regent.lab.node.Waiting;
import io.regent.lab.paired.Servers;
import io.regent.lab.report.Numbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * Measures clusters that have many partitions and no clients. They leave the cores free, so each round measures all of
 * them at the same time. One thread.
 */
final class IdleTrial {
    /** An idle broker's work is periodic and little, so each round is as long as the whole measurement of a load. */
    private static final int ROUNDS = 6;

    private final Map<String, List<Broker>> systems = new LinkedHashMap<>();

    /** A broker's process, and its CPU time without that of the compilers at each boundary of a round. */
    private record Broker(long pid, Servers process, List<Long> nanos) {
        Broker(long pid) {
            this(pid, new Servers(List.of(pid)), new ArrayList<>());
        }

        void readClock() {
            nanos.add(process.cpuTime().workNanos());
        }

        Score cpuMsPerMinute(Duration round) {
            double scale = 60_000.0 / round.toNanos();
            List<Double> rounds = new ArrayList<>();
            for (int i = 1; i < nanos.size(); i++) {
                rounds.add(scale * (nanos.get(i) - nanos.get(i - 1)));
            }
            return new Score(scale * (nanos.getLast() - nanos.getFirst()) / rounds.size(), rounds);
        }
    }

    /** Creates the topic, and writes a record to each partition, which shows that its followers fetch. */
    void add(String system, OwnCluster cluster) {
        int brokers = cluster.brokerPids().size();
        int partitions = Workload.IDLE.writes.partitions();
        try (BrokerLoad load = new BrokerLoad(cluster, Writes.everyPartition(partitions, brokers))) {
            load.connectProducers();
            load.check();
            systems.put(system, cluster.brokerPids().stream().map(Broker::new).toList());
        }
    }

    /** @param each receives the CPU time and the memory of each broker, for the user */
    Map<String, Map<Figure, Score>> measure(Duration settling, Duration round, Consumer<String> each) {
        for (int boundary = 0; boundary <= ROUNDS; boundary++) {
            Waiting.pause(boundary == 0 ? settling : round);
            systems.values().forEach(brokers -> brokers.forEach(Broker::readClock));
        }
        Map<String, Map<Figure, Score>> results = new LinkedHashMap<>();
        BinaryOperator<Score> larger = BinaryOperator.maxBy(Comparator.comparingDouble(Score::whole));
        systems.forEach((system, brokers) -> {
            Map<Figure, Score> figures = new EnumMap<>(Figure.class);
            for (Broker broker : brokers) {
                double residentMb = ProcessMemory.residentKb(broker.pid) / 1024.0;
                Score cpuMs = broker.cpuMsPerMinute(round);
                figures.merge(Figure.IDLE_CPU, cpuMs, larger);
                figures.merge(Figure.RESIDENT, Score.of(residentMb), larger);
                each.accept("idle, " + system + ", pid " + broker.pid + ": " + Numbers.rounded(cpuMs.whole())
                        + " ms a minute, " + Numbers.rounded(residentMb) + " MB");
            }
            results.put(system, figures);
        });
        return results;
    }
}
