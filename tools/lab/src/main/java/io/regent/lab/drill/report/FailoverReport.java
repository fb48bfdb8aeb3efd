package io.regent.lab.drill.report;

import static io.regent.lab.report.Html.tag;

import io.regent.admin.output.Document;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Builds the report of {@code regent compare failover}. Pure. */
public final class FailoverReport {

    private FailoverReport() {}

    /** @param results the first one is the baseline for the ratios */
    public static Report of(List<FailoverResult> results) {
        DrillResult first = results.getFirst().drill();
        List<BarChart.Bar> waits = results.stream()
                .map(result -> bar(result.name(), result.drill().rounds()))
                .toList();
        boolean unharmed = results.stream().allMatch(result -> result.drill().unharmed());
        List<Block> blocks = new ArrayList<>();
        blocks.add(new Block.Headline(
                List.of(
                        "Writes waited ",
                        enumeration(waits),
                        unharmed ? tag("span", " Nothing acknowledged was lost.") : ""),
                DrillReport.facts(first),
                results.stream()
                        .filter(result -> !result.drill().passed())
                        .map(FailoverReport::conclusion)
                        .toList()));
        blocks.add(Block.drawn(
                "waits",
                "Side by side",
                () -> BarChart.of(
                        "Longest wait for a write" + (first.rounds().size() > 1 ? ", median of the rounds" : ""),
                        Colour.WAITS,
                        waits,
                        waits)));
        blocks.add(Block.section("figures", "Figures", table(results)));
        ApplicationReport.comparison(results).ifPresent(blocks::add);
        for (int index = 0; index < results.size(); index++) {
            FailoverResult result = results.get(index);
            blocks.add(Block.drawn("system-" + (index + 1), result.name(), () -> rounds(result.drill())));
        }
        blocks.add(
                new Block.Lines(results.stream().map(FailoverReport::conclusion).toList()));
        return new Report(
                "The same drill on each system · " + first.rounds().getFirst().fault(),
                List.copyOf(blocks),
                results.stream()
                        .map(result ->
                                Document.of("name", result.name()).with("drill", DrillReport.fields(result.drill())))
                        .toList());
    }

    private static String conclusion(FailoverResult result) {
        return result.name() + ": " + DrillText.conclusion(result.drill());
    }

    private static Table table(List<FailoverResult> results) {
        List<Row<FailoverResult>> rows = new ArrayList<>(List.of(
                time("Longest wait for a write, ms", round -> Optional.of(round.longestGapNanos())),
                time("ZooKeeper writable after, ms", round -> round.first(Stage.ZOOKEEPER_WRITABLE)),
                time("New controller elected after, ms", round -> round.first(Stage.ELECTED)),
                time("All leaders moved after, ms", round -> round.first(Stage.LEADERS_MOVED)),
                time("All partitions writable after, ms", round -> round.first(Stage.RECOVERED)),
                time("From restart until back in every ISR, ms", FailoverReport::catchUpNanos)));
        if (results.stream()
                .anyMatch(result -> !RestartTimes.allOf(result.drill()).isEmpty())) {
            rows.addAll(Row.ofPart(result -> Optional.of(result.drill()), RestartTimes.ROWS));
        }
        rows.addAll(Row.ofPart(result -> Optional.of(result.drill()), DrillReport.RECORDS));
        rows.addAll(Row.ofPart(result -> result.drill().transfers(), DrillReport.TRANSACTIONS));
        rows.addAll(Row.ofPart(result -> result.drill().groups(), DrillReport.GROUPS));
        DrillResult first = results.getFirst().drill();
        int rounds = first.rounds().size();
        String heading = first.rounds().getFirst().fault()
                + (rounds == 1 ? ", one round" : ", median of " + rounds + " rounds (min to max)");
        return Table.of(heading, results, FailoverResult::name, rows).withRatios(Table.Baseline.FIRST_SYSTEM);
    }

    private static Optional<Long> catchUpNanos(RoundResult round) {
        return round.first(Stage.REJOINED)
                .flatMap(rejoined -> round.first(Stage.RESTARTED).map(restarted -> rejoined - restarted));
    }

    private static Row<FailoverResult> time(String label, Function<RoundResult, Optional<Long>> nanos) {
        return new Row<FailoverResult>(
                        label,
                        result -> Cell.spread(result.drill().rounds().stream()
                                .flatMap(round -> nanos.apply(round).stream())
                                .map(TimeUnit.NANOSECONDS::toMillis)
                                .toList()))
                .ifMeasured();
    }

    /** The median of these rounds' longest waits. If the drill gave up, the real wait is unknown. */
    public static BarChart.Bar bar(String system, List<RoundResult> rounds) {
        long medianMs = Math.round(
                Numbers.median(rounds.stream().map(RoundResult::longestGapMs).toList())
                        .orElseThrow());
        boolean recovered = rounds.stream().allMatch(RoundResult::recovered);
        return new BarChart.Bar(system, medianMs, Numbers.ms(medianMs) + (recovered ? "" : ", gave up"));
    }

    /** The end of a sentence: "219 ms on Regent and 15.1 s on Kafka." */
    public static List<Object> enumeration(List<BarChart.Bar> waits) {
        List<Object> parts = new ArrayList<>();
        for (BarChart.Bar wait : waits) {
            int following = waits.size() - parts.size() - 1;
            parts.add(List.of(
                    tag("strong", Numbers.duration(wait.value())),
                    " on " + wait.name(),
                    following == 0 ? "." : following == 1 ? " and " : ", "));
        }
        return parts;
    }

    private static List<Object> rounds(DrillResult drill) {
        RoundResult middle = drill.rounds().stream()
                .sorted(Comparator.comparingLong(RoundResult::longestGapNanos))
                .toList()
                .get(drill.rounds().size() / 2);
        return List.of(
                tag("p.soft", middle.title() + ". Each chart has its own scale."),
                RoundHtml.failover(middle),
                tag("h3", "Expected and observed"),
                DrillReport.expectations(drill),
                tag("h3", "Each round, with its longest wait"),
                RoundHtml.folded(drill.rounds()));
    }
}
