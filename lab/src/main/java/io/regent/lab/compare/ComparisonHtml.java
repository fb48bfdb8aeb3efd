package io.regent.lab.compare;

import static io.regent.lab.report.Html.tag;

import io.regent.lab.drill.DrillHtml;
import io.regent.lab.drill.DrillResult;
import io.regent.lab.drill.FailoverHtml;
import io.regent.lab.drill.RoundHtml;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Html;
import io.regent.lab.report.HtmlTable;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.ReportPage;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The page of {@code compare --html}. Pure. */
final class ComparisonHtml {
    private ComparisonHtml() {}

    static ReportPage of(Comparison comparison) {
        List<SystemResult> systems = comparison.systems();
        ReportPage page = new ReportPage("What would KRaft change?", verdict(comparison), facts(comparison));
        systems.stream()
                .filter(system -> system.failure().isPresent())
                .forEach(system -> page.alarm(system.conclusion()));
        page.section("waits", "The longest wait for a write", waitCharts(comparison));
        page.section(
                "footprint",
                "Start and memory",
                tag(
                        "div.cards",
                        footprintChart(
                                "All brokers serve after", systems, SystemResult.Footprint::startMs, Numbers::ms),
                        footprintChart(
                                "Memory of all nodes when idle",
                                systems,
                                SystemResult.Footprint::totalMb,
                                Comparison::mb)));
        page.section(
                "caveats",
                "How to read the figures",
                tag(
                        "ul",
                        Comparison.CAVEATS.stream().map(text -> tag("li", text)).toList()));
        page.section(
                "elections",
                "How the controller is chosen and replaced",
                tag(
                        "div.cards.texts",
                        comparison.namesByElection().entrySet().stream()
                                .map(each -> election(each.getKey(), each.getValue()))
                                .toList()));
        page.section("metadata", "What is written where", HtmlTable.columns(comparison.metadata()));
        page.section(
                "figures",
                "Figures",
                Stream.of(comparison.waits(), comparison.elections(), comparison.records(), comparison.footprint())
                        .map(HtmlTable::columns)
                        .toList());
        for (int index = 0; index < systems.size(); index++) {
            page.section(
                    "system-" + (index + 1),
                    systems.get(index).name() + ", round by round",
                    rounds(systems.get(index)));
        }
        return page;
    }

    private static List<?> verdict(Comparison comparison) {
        if (!comparison.passed()) {
            return List.of(tag("b", "FAILED: not every system came through its drills."));
        }
        Scenario first = comparison.scenarios().getFirst();
        return List.of(
                first.title + ": writes wait ",
                FailoverHtml.enumeration(waits(comparison, first)),
                tag("span", " Nothing acknowledged was lost."));
    }

    private static List<String> facts(Comparison comparison) {
        Stream<String> load = comparison.systems().stream()
                .flatMap(system -> system.drill().stream())
                .limit(1)
                .flatMap(drill -> DrillHtml.facts(drill).stream());
        return Stream.concat(load, Stream.of(comparison.roundsText())).toList();
    }

    private static List<BarChart.Row> waits(Comparison comparison, Scenario scenario) {
        return comparison.systems().stream()
                .flatMap(system -> system.waited(scenario).stream())
                .toList();
    }

    private static Html waitCharts(Comparison comparison) {
        long longestMs =
                greatest(comparison.scenarios().stream().flatMap(scenario -> waits(comparison, scenario).stream()));
        return tag(
                "div.cards",
                comparison.scenarios().stream()
                        .map(scenario ->
                                BarChart.of(scenario.title, Colour.WAITS, longestMs, waits(comparison, scenario)))
                        .toList());
    }

    private static Html footprintChart(
            String title,
            List<SystemResult> systems,
            Function<SystemResult.Footprint, Long> figure,
            Function<Long, String> text) {
        List<BarChart.Row> rows = systems.stream()
                .flatMap(system -> system
                        .footprint()
                        .map(figure)
                        .map(value -> new BarChart.Row(system.name(), value, text.apply(value)))
                        .stream())
                .toList();
        return BarChart.of(title, Colour.SERVES, greatest(rows.stream()), rows);
    }

    private static long greatest(Stream<BarChart.Row> rows) {
        return rows.mapToLong(BarChart.Row::value).max().orElse(0);
    }

    private static Html election(Election election, String names) {
        return tag(
                "div.card",
                tag("h3", names),
                tag("p", tag("b", "Chosen. "), election.chosen),
                tag("p", tag("b", "Replaced. "), election.replaced),
                tag("p.soft", election.tradeOff));
    }

    private static List<?> rounds(SystemResult system) {
        if (system.drill().isEmpty()) {
            return List.of(tag("p.soft", system.conclusion()));
        }
        DrillResult drill = system.drill().get();
        return List.of(
                tag("p.soft", drill.cluster()),
                drill.rounds().stream().map(RoundHtml::folded).toList(),
                DrillHtml.expectations(drill));
    }
}
