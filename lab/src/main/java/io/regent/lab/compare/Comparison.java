package io.regent.lab.compare;

import io.regent.lab.drill.DrillResult;
import io.regent.lab.drill.load.Verdict;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Numbers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of all systems, as the tables that the terminal and the page share. Pure.
 *
 * @param rounds of each scenario
 */
record Comparison(List<SystemResult> systems, List<Scenario> scenarios, int rounds) {
    /** What a reader has to know before drawing conclusions. */
    static final List<String> CAVEATS = List.of(
            "Each cluster on this machine has three brokers with default settings, up to 1 GB of heap each and the JVM's quick compiler. Regent"
                    + " starts from an archive of its classes; Apache Kafka starts without one, and without logging.",
            "Apache Kafka's waits are mostly timeouts. Lower zookeeper.session.timeout.ms or broker.session.timeout.ms shorten them, and let a"
                    + " shorter pause count as a failure.",
            "Here the controller is always a broker that leads partitions, in KRaft mode too. For a cluster with controllers of their own, the"
                    + " killed leader is the drill that counts.",
            "A machine that stays without power or network closes no connections: that is the hang, not the kill. After a hang the wait is that of a"
                    + " client which turns to the new leaders at once.",
            "Twelve partitions do not show how a takeover grows with the cluster, which is what KRaft improves most over ZooKeeper mode.");

    boolean passed() {
        return systems.stream().allMatch(system -> system.failure().isEmpty());
    }

    String roundsText() {
        return rounds == 1 ? "one round of each drill" : "medians of " + rounds + " rounds of each drill";
    }

    List<List<String>> footprint() {
        return List.of(
                heading("Start and memory"),
                row("All brokers serve after", system -> system.footprint().map(found -> Numbers.ms(found.startMs()))),
                row(
                        "Brokers, resident after " + SystemTrial.IDLE.toSeconds() + " s idle",
                        system -> system.footprint().map(found -> mb(found.brokersMb()))),
                row(
                        "One ZooKeeper server, resident",
                        system -> system.footprint()
                                .map(found -> found.zooKeeperMb() == 0 ? "none" : mb(found.zooKeeperMb()))));
    }

    static String mb(long megabytes) {
        return Numbers.count(megabytes) + " MB";
    }

    List<List<String>> waits() {
        List<List<String>> rows = new ArrayList<>(List.of(heading("Longest wait for a write")));
        scenarios.forEach(scenario ->
                rows.add(row(scenario.title, system -> system.waited(scenario).map(BarChart.Row::text))));
        return rows;
    }

    List<List<String>> elections() {
        List<List<String>> rows = new ArrayList<>(List.of(heading("Another controller after")));
        scenarios.forEach(scenario -> rows.add(
                row(scenario.title, system -> system.electedMs(scenario).map(Numbers::ms))));
        return rows;
    }

    List<List<String>> records() {
        return List.of(
                heading("Records"),
                count("Acknowledged", Verdict::acknowledged),
                count("Lost", Verdict::lost),
                count("Duplicated", Verdict::duplicated),
                count("Reordered", Verdict::reordered));
    }

    private List<String> count(String name, Function<Verdict, Long> figure) {
        return row(
                name,
                system -> system.drill().map(DrillResult::verdict).map(figure).map(Numbers::count));
    }

    List<List<String>> metadata() {
        return List.of(
                heading("Metadata, before → after"),
                last("Written to", StoredMetadata::store),
                change("Controller", stored -> "node " + stored.controller().brokerId()),
                change("Its epoch", stored -> stored.controller().epochText()),
                last("That epoch is", stored -> stored.isKRaft() ? "the quorum's" : "/controller_epoch"),
                last("Voters", stored -> joined(stored.voters().keySet())),
                last("Their logs end at", stored -> joined(stored.voters().values())),
                last(
                        "Leader epochs at the end",
                        stored -> stored.leaderEpochs().isEmpty()
                                ? ""
                                : Collections.min(stored.leaderEpochs()) + " to "
                                        + Collections.max(stored.leaderEpochs())),
                last("Each of them is in", stored -> stored.isKRaft() ? "the metadata log" : "a state znode"));
    }

    private static String joined(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private List<String> last(String name, Function<StoredMetadata, String> text) {
        return row(
                name,
                system -> system.metadata().reversed().stream().findFirst().map(text));
    }

    private List<String> change(String name, Function<StoredMetadata, String> text) {
        return row(
                name, system -> system.metadata().stream().map(text).reduce((before, after) -> before + " → " + after));
    }

    private List<String> heading(String title) {
        return row(title, system -> Optional.of(system.name()));
    }

    private List<String> row(String name, Function<SystemResult, Optional<String>> cell) {
        return Stream.concat(
                        Stream.of(name),
                        systems.stream()
                                .map(cell)
                                .map(text ->
                                        text.filter(found -> !found.isEmpty()).orElse("-")))
                .toList();
    }

    /** Each kind of election, with the names of the systems that have it. */
    Map<Election, String> namesByElection() {
        return systems.stream()
                .collect(Collectors.groupingBy(
                        SystemResult::election,
                        TreeMap::new,
                        Collectors.mapping(SystemResult::name, Collectors.joining(", "))));
    }
}
