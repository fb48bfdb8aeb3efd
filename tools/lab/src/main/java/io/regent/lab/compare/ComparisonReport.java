package io.regent.lab.compare;

import static io.regent.lab.report.Html.tag;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.output.Document;
import io.regent.lab.drill.report.DrillReport;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.report.FailoverReport;
import io.regent.lab.drill.report.RoundHtml;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Block;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Html;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Builds the report of {@code regent compare}. Its JSON omits what was not measured. Pure. */
final class ComparisonReport {

    private ComparisonReport() {}

    static Report of(Comparison comparison, Invocation invocation) {
        List<SystemResult> systems = comparison.systems();
        String rounds = comparison.rounds() == 1
                ? "one round of each drill"
                : "medians of " + comparison.rounds() + " rounds of each drill";
        List<Block> blocks = new ArrayList<>(List.of(
                headline(comparison, rounds),
                Block.drawn("waits", "The longest wait for a write", () -> waitCharts(comparison)),
                Block.drawn("footprint", "Startup and memory", () -> footprintCharts(systems)),
                Block.section("caveats", "How to read the figures (" + rounds + ")", caveats(comparison)),
                Block.section("elections", "How the controller is elected and replaced", elections(systems)),
                Block.section("metadata", "What is stored where", comparison.metadata()),
                new Block.Section("figures", "Figures", comparison.figures())));
        for (int index = 0; index < systems.size(); index++) {
            SystemResult system = systems.get(index);
            blocks.add(Block.drawn("system-" + (index + 1), system.name() + ", round by round", () -> rounds(system)));
        }
        blocks.add(
                new Block.Lines(systems.stream().map(SystemResult::conclusion).toList()));
        Document fields = Document.of("command", invocation.command())
                .with(Row.fields(invocation, Invocation.ROWS))
                .with("rounds", comparison.rounds())
                .with("passed", comparison.passed())
                .with("systems", systems.stream().map(ComparisonReport::fields).toList());
        return new Report("What would KRaft change?", List.copyOf(blocks), fields);
    }

    /** What a reader must know before drawing conclusions from the systems and the drills that ran. */
    private static Block caveats(Comparison comparison) {
        boolean hasKafka = comparison.systems().stream().anyMatch(system -> system.election() != ElectionMethod.REGENT);
        List<String> notes = new ArrayList<>();
        notes.add("Each cluster on this machine has three brokers with default settings, up to 1 GB of heap each and"
                + " the JVM's quick compiler. Regent starts from a class data archive"
                + (hasKafka ? "; Apache Kafka starts without one, and without logging." : "."));
        if (hasKafka) {
            notes.add("Apache Kafka's waits are mostly timeouts. A lower zookeeper.session.timeout.ms or"
                    + " broker.session.timeout.ms shortens them, but also turns shorter pauses into failures.");
        }
        notes.add("Here the controller is always a broker that leads partitions, also in KRaft mode. For a cluster"
                + " with dedicated controllers, the relevant drill is the one that kills a leader.");
        notes.add(
                "A kill closes the broker's connections. A lost machine does not, so it corresponds to the drill hang.");
        if (comparison.scenarios().contains(Scenario.HANG)) {
            notes.add("The wait after a hang is that of a client that switches to the new leaders immediately.");
        }
        if (comparison.scenarios().contains(Scenario.POWER_CUT)) {
            notes.add(
                    "The drill power-cut is a kill too, whose connections close. The broker then starts as after a reboot.");
        }
        if (comparison.systems().size() > 1) {
            notes.add("The numbers of records do not measure throughput. A system that recovers sooner has a shorter"
                    + " run, and so gets fewer records.");
        }
        notes.add("Twelve partitions do not show how takeover time grows with the cluster, which is where KRaft"
                + " improves most on ZooKeeper mode.");
        return new Block.Notes(List.copyOf(notes));
    }

    private static Block headline(Comparison comparison, String rounds) {
        Scenario first = comparison.scenarios().getFirst();
        List<?> verdict = comparison.passed()
                ? List.of(
                        first.title + ": writes wait ",
                        FailoverReport.enumeration(waits(comparison, first)),
                        tag("span", " Nothing acknowledged was lost."))
                : List.of(tag("b", "FAILED: not every system passed its drills."));
        Stream<String> load = comparison.systems().stream()
                .flatMap(system -> system.drill().stream())
                .limit(1)
                .flatMap(drill -> DrillReport.facts(drill).stream());
        List<String> alarms = comparison.systems().stream()
                .filter(system -> system.failure().isPresent())
                .map(SystemResult::conclusion)
                .toList();
        return new Block.Headline(
                verdict, Stream.concat(load, Stream.of(rounds)).toList(), alarms);
    }

    private static List<BarChart.Bar> waits(Comparison comparison, Scenario scenario) {
        return comparison.systems().stream()
                .flatMap(system -> system.waited(scenario).stream())
                .toList();
    }

    private static Html waitCharts(Comparison comparison) {
        List<BarChart.Bar> all = comparison.scenarios().stream()
                .flatMap(scenario -> waits(comparison, scenario).stream())
                .toList();
        List<Html> charts = comparison.scenarios().stream()
                .map(scenario -> BarChart.of(scenario.title, Colour.WAITS, waits(comparison, scenario), all))
                .toList();
        return tag("div.cards", charts);
    }

    private static Html footprintCharts(List<SystemResult> systems) {
        List<BarChart.Bar> starts = new ArrayList<>();
        List<BarChart.Bar> memory = new ArrayList<>();
        for (SystemResult system : systems) {
            system.footprint().ifPresent(found -> {
                starts.add(new BarChart.Bar(system.name(), found.startMs(), Numbers.ms(found.startMs())));
                memory.add(new BarChart.Bar(system.name(), found.totalMb(), Numbers.mb(found.totalMb())));
            });
        }
        return tag(
                "div.cards",
                BarChart.of("Time until all brokers serve", Colour.SERVES, starts, starts),
                BarChart.of("Memory of all nodes when idle", Colour.SERVES, memory, memory));
    }

    /** A card for each kind of election, headed by the systems that use it. */
    private static Block elections(List<SystemResult> systems) {
        Map<ElectionMethod, String> names = new EnumMap<>(ElectionMethod.class);
        systems.forEach(system -> names.merge(system.election(), system.name(), (some, next) -> some + ", " + next));
        List<Block.Card> cards = new ArrayList<>();
        names.forEach((election, heading) -> cards.add(new Block.Card(
                heading,
                List.of(
                        "Election: " + election.chosen,
                        "Failover: " + election.replaced,
                        "Trade-off: " + election.tradeOff))));
        return new Block.Cards(List.copyOf(cards));
    }

    private static List<?> rounds(SystemResult system) {
        if (system.drill().isEmpty()) {
            return List.of(tag("p.soft", system.conclusion()));
        }
        DrillResult drill = system.drill().get();
        return List.of(
                tag("p.soft", drill.cluster()), RoundHtml.folded(drill.rounds()), DrillReport.expectations(drill));
    }

    private static Document fields(SystemResult system) {
        Document drills = new Document();
        for (Scenario scenario : new TreeSet<>(system.scenarios())) {
            Optional<Long> waitedMs = system.waited(scenario).map(BarChart.Bar::value);
            drills.with(
                    scenario.toString(),
                    new Document()
                            .withPresent("waitedMs", waitedMs)
                            .withPresent("electedMs", system.electedMs(scenario)));
        }
        return Document.of("name", system.name())
                .withPresent("failure", system.failure())
                .with(Row.fields(system, Comparison.FOOTPRINT))
                .with("election", fields(system.election()))
                .with("drills", drills)
                .with(
                        "metadata",
                        system.metadata().stream().map(ComparisonReport::fields).toList())
                .withPresent("drill", system.drill().map(DrillReport::fields));
    }

    private static Document fields(ElectionMethod election) {
        return Document.of("kind", election.name().toLowerCase(Locale.ROOT))
                .with("chosen", election.chosen)
                .with("replaced", election.replaced)
                .with("tradeOff", election.tradeOff);
    }

    private static Document fields(StoredMetadata stored) {
        List<Document> voters = stored.voters().entrySet().stream()
                .map(voter -> Document.of("id", voter.getKey()).with("logEndOffset", voter.getValue()))
                .toList();
        Optional<?> epoch =
                Optional.of(stored.controller().epoch()).filter(known -> known != ActiveController.UNKNOWN_EPOCH);
        return Document.of("store", stored.store())
                .with("controller", stored.controller().brokerId())
                .withPresent("epoch", epoch)
                .with("voters", voters)
                .with("leaderEpochs", stored.leaderEpochs());
    }
}
