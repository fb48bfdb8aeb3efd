package io.regent.lab.traffic.workload;

import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.ProcessMemory;
import io.regent.lab.node.Waiting;
import io.regent.lab.report.Numbers;
import io.regent.local.process.ProcessTable;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Measures clusters that have many partitions and no clients. They run side by side, since they leave the cores free.
 * One thread.
 */
final class IdleTrial {
    private final Map<String, Servers> systems = new LinkedHashMap<>();

    /** Creates the topic, and writes a record to each partition, which shows that its followers fetch. */
    void add(String system, OwnCluster cluster) {
        int brokers = cluster.brokerPids().size();
        int partitions = Workload.IDLE.writes.partitions();
        try (BrokerLoad load = new BrokerLoad(cluster, Writes.everyPartition(partitions, brokers))) {
            load.connectProducers();
            load.check();
            systems.put(system, new Servers(cluster.brokerPids()));
        }
    }

    /** @param each receives the processor time and the memory of each broker, for the user */
    Map<String, Map<Figure, Double>> measure(Duration settling, Duration time, Consumer<String> each) {
        Waiting.pause(settling);
        Map<Long, Long> startMs = systems.values().stream()
                .flatMap(servers -> servers.pids().stream())
                .collect(Collectors.toMap(pid -> pid, ProcessTable::cpuMs));
        Waiting.pause(time);
        Map<String, Map<Figure, Double>> results = new LinkedHashMap<>();
        systems.forEach((system, servers) -> {
            Map<Figure, Double> figures = new EnumMap<>(Figure.class);
            for (long pid : servers.pids()) {
                double residentMb = ProcessMemory.residentKb(pid) / 1024.0;
                double cpuMs = (ProcessTable.cpuMs(pid) - startMs.get(pid)) * 60_000.0 / time.toMillis();
                figures.merge(Figure.IDLE_CPU, cpuMs, Math::max);
                figures.merge(Figure.RESIDENT, residentMb, Math::max);
                each.accept("idle, " + system + ", pid " + pid + ": " + Numbers.rounded(cpuMs) + " ms a minute, "
                        + Numbers.rounded(residentMb) + " MB");
            }
            results.put(system, figures);
        });
        return results;
    }
}
