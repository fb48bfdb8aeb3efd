package io.regent.lab.drill;

import static io.regent.lab.report.Html.tag;

import io.regent.lab.report.BarChart;
import io.regent.lab.report.Colour;
import io.regent.lab.report.HtmlTable;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.ReportPage;
import io.regent.lab.report.Spread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The page of {@code compare failover --html}. Pure. */
public final class FailoverHtml {
    private FailoverHtml() {}

    static ReportPage of(List<FailoverResult> results) {
        DrillResult first = results.getFirst().drill();
        List<BarChart.Row> waits = results.stream()
                .map(result -> bar(result.name(), result.drill().rounds()))
                .toList();
        boolean unharmed = results.stream().allMatch(result -> result.drill().unharmed());
        ReportPage page = new ReportPage(
                "The same drill on each system · " + first.rounds().getFirst().fault(),
                List.of(
                        "Writes waited ",
                        enumeration(waits),
                        unharmed ? tag("span", " Nothing acknowledged was lost.") : ""),
                DrillHtml.facts(first));
        results.stream()
                .filter(result -> !result.drill().passed())
                .forEach(result -> page.alarm(result.name() + ": " + DrillText.conclusion(result.drill())));
        long longestMs = waits.stream().mapToLong(BarChart.Row::value).max().orElseThrow();
        page.section(
                "waits",
                "Side by side",
                BarChart.of("Longest wait for a write, median of the rounds", Colour.WAITS, longestMs, waits));
        page.section(
                "figures",
                "Figures",
                HtmlTable.columns(new FailoverReport(results).table().rows()));
        for (int index = 0; index < results.size(); index++) {
            page.section(
                    "system-" + (index + 1),
                    results.get(index).name(),
                    story(results.get(index).drill()));
        }
        return page;
    }

    /** The median of the longest waits of these rounds, as a bar. Where the drill gave up, the true wait is not known. */
    public static BarChart.Row bar(String system, List<RoundResult> rounds) {
        long medianMs = Math.round(
                Spread.of(rounds.stream().mapToLong(RoundResult::longestGapMs).toArray())
                        .median());
        boolean recovered = rounds.stream().allMatch(RoundResult::recovered);
        return new BarChart.Row(system, medianMs, Numbers.ms(medianMs) + (recovered ? "" : ", gave up"));
    }

    /** The end of a sentence: "219 ms on Regent and 15.1 s on Kafka." */
    public static List<Object> enumeration(List<BarChart.Row> waits) {
        List<Object> parts = new ArrayList<>();
        for (BarChart.Row wait : waits) {
            int following = waits.size() - parts.size() - 1;
            parts.add(List.of(
                    tag("b", Numbers.duration(wait.value())),
                    " on " + wait.name(),
                    following == 0 ? "." : following == 1 ? " and " : ", "));
        }
        return parts;
    }

    private static List<Object> story(DrillResult drill) {
        RoundResult middle = drill.rounds().stream()
                .sorted(Comparator.comparingLong(RoundResult::longestGapNanos))
                .toList()
                .get(drill.rounds().size() / 2);
        return List.of(
                tag("p.soft", middle.title() + ". Each chart has its own scale."),
                RoundHtml.failover(middle),
                tag("h3", "Expected and seen"),
                DrillHtml.expectations(drill),
                tag("h3", "Each round, with its longest wait"),
                drill.rounds().stream().map(RoundHtml::folded).toList());
    }
}
