package io.regent.lab.drill;

import static io.regent.lab.report.Html.tag;

import io.regent.lab.drill.load.Verdict;
import io.regent.lab.drill.load.Workload;
import io.regent.lab.drill.transfer.TransferFigure;
import io.regent.lab.drill.transfer.TransferLoad;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.report.Html;
import io.regent.lab.report.HtmlTable;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.ReportPage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The page of {@code drill --html}, and its parts that comparisons show as well. Pure. */
public final class DrillHtml {
    private DrillHtml() {}

    static ReportPage of(DrillResult result) {
        List<RoundResult> rounds = result.rounds();
        String faults = rounds.stream().map(RoundResult::fault).distinct().collect(Collectors.joining(", "));
        ReportPage page = new ReportPage("Failover drill · " + faults, verdict(result), facts(result));
        result.verdict().lostSamples().stream()
                .reduce((some, next) -> some + ", " + next)
                .ifPresent(lost -> page.alarm("Among the lost: " + lost));
        RoundResult worst = Collections.max(
                rounds,
                Comparator.comparing((RoundResult round) -> !round.recovered())
                        .thenComparingLong(RoundResult::longestGapNanos));
        page.section(
                "story",
                rounds.size() == 1 ? "What happened" : "What happened in the worst of " + rounds.size() + " rounds",
                tag("p.soft", worst.title()),
                RoundHtml.failover(worst),
                RoundHtml.aftermath(worst));
        if (rounds.size() > 1) {
            page.section(
                    "rounds",
                    "Each round, with its longest wait",
                    rounds.stream().map(RoundHtml::folded).toList());
        }
        page.section("expected", "Expected and seen", expectations(result));
        page.section("figures", "Figures", figures(result));
        result.transfers().ifPresent(transfers -> page.section("transactions", "Transactions", transfers(transfers)));
        return page;
    }

    private static List<?> verdict(DrillResult result) {
        if (!result.unharmed()) {
            return List.of(tag("b", DrillText.conclusion(result)));
        }
        Html wait = tag("b", Numbers.duration(TimeUnit.NANOSECONDS.toMillis(result.longestGapNanos())));
        if (!result.asExpected()) {
            return List.of("A partition waited ", wait, " for a write. ", tag("b", DrillText.conclusion(result)));
        }
        return List.of(
                "No partition waited longer than ", wait, " for a write. ", tag("span", DrillText.conclusion(result)));
    }

    /** The size of the cluster and of the load. */
    public static List<String> facts(DrillResult result) {
        Workload load = result.workload();
        return List.of(
                Numbers.count(result.rounds().getFirst().brokers().size(), "broker") + ", "
                        + Numbers.count(load.partitions(), "partition") + ", "
                        + Numbers.count(load.replicationFactor(), "replica"),
                "min.insync.replicas " + load.minInsyncReplicas(),
                Numbers.count(load.recordsPerSecond()) + " records/s, acks=all"
                        + (load.transactions() ? ", and transactions" : ""));
    }

    /** For each kind of fault: what should have happened, why, and what did. */
    public static Html expectations(DrillResult result) {
        List<List<?>> rows = new ArrayList<>();
        rows.add(List.of("Fault", "Expected", "Because", "Seen"));
        for (Judgement judgement : result.judgements()) {
            Html seen = judgement.asExpected()
                    ? tag("span.passed", "as expected: " + Numbers.ms(judgement.waitedMs()))
                    : tag("span.troubled", "not as expected: " + String.join(", and ", judgement.differences()));
            rows.add(List.of(
                    judgement.fault(),
                    judgement.expected().text(),
                    judgement.expected().rule(),
                    seen));
        }
        boolean medians = result.rounds().size() > result.judgements().size();
        return tag(
                "div.expectations",
                HtmlTable.columns(rows),
                medians ? tag("p.key", "Of several rounds of one kind the median counts.") : "");
    }

    private static Html figures(DrillResult result) {
        Verdict verdict = result.verdict();
        return HtmlTable.pairs(List.of(
                List.of("Cluster", result.cluster()),
                List.of("Topic", result.workload().topic()),
                List.of("Longest wait", Numbers.ms(TimeUnit.NANOSECONDS.toMillis(result.longestGapNanos()))),
                List.of(
                        "Longest wait, median of the rounds",
                        Numbers.ms(TimeUnit.NANOSECONDS.toMillis(result.medianGapNanos()))),
                count("Records acknowledged", verdict.acknowledged(), false),
                count("Consumed by the group", result.consumed(), false),
                count("Not acknowledged", verdict.unknown().total(), false),
                count("Not acknowledged, but in the log", verdict.unknown().present(), false),
                count("Lost", verdict.lost(), true),
                count("Lost by all replicas in a power cut", verdict.lostByAllReplicas(), false),
                count("Duplicated", verdict.duplicated(), true),
                count("Reordered", verdict.reordered(), true),
                count("Not written by this drill", verdict.foreign(), true)));
    }

    private static List<Html> transfers(TransferVerdict verdict) {
        return List.of(
                tag("p.soft", TransferLoad.DESCRIPTION + "."),
                tag(verdict.passed() ? "p.passed" : "p.troubled", verdict.text()),
                HtmlTable.pairs(Stream.of(TransferFigure.values())
                        .map(figure -> count(figure.label(), verdict.get(figure), figure.mustBeZero()))
                        .toList()));
    }

    private static List<Object> count(String name, long value, boolean mustBeZero) {
        return List.of(name, tag(mustBeZero && value != 0 ? "span.troubled" : "span", Numbers.count(value)));
    }
}
