package io.regent.lab.compare;

import io.regent.lab.drill.load.Verdict;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * The results of all systems, and the tables that compare them. Pure.
 *
 * @param rounds of each scenario
 */
record Comparison(List<SystemResult> systems, List<Scenario> scenarios, int rounds) {

    static final List<Row<SystemResult>> FOOTPRINT = List.of(
            footprint("startMs", "Time until all brokers serve", SystemResult.Footprint::startMs, Numbers::ms),
            footprint(
                    "brokersResidentMb",
                    "Brokers, resident after " + SystemTrial.IDLE.toSeconds() + " s idle",
                    SystemResult.Footprint::brokersMb,
                    Numbers::mb),
            footprint(
                    "zooKeeperResidentMb",
                    "One ZooKeeper server, resident",
                    SystemResult.Footprint::zooKeeperMb,
                    mb -> mb == 0 ? "none" : Numbers.mb(mb)));

    private static final List<Row<SystemResult>> RECORDS = List.of(
            count("Acknowledged", Verdict::acknowledged),
            count("Lost", Verdict::lost),
            count("Duplicated", Verdict::duplicated),
            count("Reordered", Verdict::reordered));

    private static final List<Row<SystemResult>> METADATA = List.of(
            last("Stored in", StoredMetadata::store),
            change("Controller", stored -> "node " + stored.controller().brokerId()),
            change("Controller epoch", stored -> stored.controller().epochText()),
            last("Source of that epoch", stored -> stored.isKRaft() ? "the quorum" : "/controller_epoch"),
            last("Voters", stored -> joined(stored.voters().keySet())),
            last("Voters' log end offsets", stored -> joined(stored.voters().values())),
            last("Final leader epochs", stored -> range(stored.leaderEpochs())),
            last("Leader epochs stored in", stored -> stored.isKRaft() ? "the metadata log" : "state znodes"));

    boolean passed() {
        return systems.stream().allMatch(system -> system.failure().isEmpty());
    }

    Table metadata() {
        return table("Metadata, before → after", METADATA);
    }

    /** The waits come last: in a terminal they are still visible when the command ends. */
    List<Block> figures() {
        return List.of(
                table("Startup and memory", FOOTPRINT),
                table("Records", RECORDS),
                byScenario(
                        "Time until a new controller is elected",
                        (system, scenario) -> system.electedMs(scenario).map(Numbers::ms)),
                byScenario(
                        "Longest wait for a write",
                        (system, scenario) -> system.waited(scenario).map(BarChart.Bar::text)));
    }

    private Table byScenario(String heading, BiFunction<SystemResult, Scenario, Optional<String>> text) {
        return table(
                heading,
                scenarios.stream()
                        .map(scenario -> row(scenario.title, system -> text.apply(system, scenario)))
                        .toList());
    }

    private Table table(String heading, List<Row<SystemResult>> rows) {
        return Table.of(heading, systems, SystemResult::name, rows);
    }

    private static Row<SystemResult> footprint(
            String key, String label, Function<SystemResult.Footprint, Long> figure, LongFunction<String> unit) {
        return new Row<>(
                key,
                label,
                system -> system.footprint()
                        .map(figure)
                        .map(value -> Cell.of(value, unit.apply(value)))
                        .orElse(Cell.NONE));
    }

    private static Row<SystemResult> count(String label, Function<Verdict, Long> figure) {
        return row(
                label,
                system -> system.drill().map(DrillResult::verdict).map(figure).map(Numbers::count));
    }

    private static Row<SystemResult> last(String label, Function<StoredMetadata, String> text) {
        return row(
                label,
                system -> system.metadata().reversed().stream().findFirst().map(text));
    }

    private static Row<SystemResult> change(String label, Function<StoredMetadata, String> text) {
        return row(
                label,
                system -> system.metadata().stream().map(text).reduce((before, after) -> before + " → " + after));
    }

    private static Row<SystemResult> row(String label, Function<SystemResult, Optional<String>> text) {
        return new Row<>(
                label,
                system -> text.apply(system)
                        .filter(found -> !found.isEmpty())
                        .map(Cell::text)
                        .orElse(Cell.NONE));
    }

    private static String joined(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static String range(List<Integer> values) {
        return values.isEmpty() ? "" : Collections.min(values) + " to " + Collections.max(values);
    }
}
