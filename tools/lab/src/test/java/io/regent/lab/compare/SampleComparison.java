package io.regent.lab.compare;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.drill.report.SampleDrills;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.ReportFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A comparison that never ran. */
public final class SampleComparison {
    static final List<Scenario> SCENARIOS = List.of(Scenario.CONTROLLER_KILLED, Scenario.HANG);

    private SampleComparison() {}

    /** Two rounds of each scenario: the kills take 20 ms more and less than this time, the hangs 2 and 3 seconds. */
    static SystemResult system(String name, ElectionMethod election, long killMs, long lost) {
        SortedMap<Integer, Long> voters =
                new TreeMap<>(election == ElectionMethod.KRAFT ? Map.of(1, 70L, 2, 71L, 3, 71L) : Map.of());
        RoundResult[] rounds = LongStream.of(killMs + 20, killMs - 20, 2_000, 3_000)
                .mapToObj(ms -> SampleDrills.kill(ms, 2))
                .toArray(RoundResult[]::new);
        return new SystemResult(
                name,
                election,
                Optional.of(new SystemResult.Footprint(4_321, 600, voters.isEmpty() ? 80 : 0)),
                List.of(
                        new StoredMetadata(voters.keySet(), new ActiveController(2, 1), voters, List.of()),
                        new StoredMetadata(voters.keySet(), new ActiveController(3, 5), voters, List.of(4, 2))),
                SCENARIOS.stream()
                        .flatMap(scenario -> Stream.of(scenario, scenario))
                        .toList(),
                Optional.of(SampleDrills.drill(name, lost, rounds)),
                Optional.empty());
    }

    static Comparison of(SystemResult... systems) {
        return new Comparison(List.of(systems), SCENARIOS, 2);
    }

    /** Writes that of three systems, of which the first has this name. */
    public static void write(String name, ReportFiles files, Invocation invocation) {
        Comparison comparison = of(
                system(name, ElectionMethod.REGENT, 250, 0),
                system("Kafka 3.9.2 ZooKeeper", ElectionMethod.ZOOKEEPER, 15_104, 0),
                system("Kafka 4.4.0 KRaft", ElectionMethod.KRAFT, 11_200, 0));
        files.write(ComparisonReport.of(comparison, invocation), invocation);
    }
}
