package io.regent.lab.drill;

import static io.regent.lab.report.Html.tag;

import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Html;
import io.regent.lab.report.LaneChart;
import io.regent.lab.report.LaneChart.Bar;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.ReportPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One round in a report: the failover from close by, the time until all is as before, and each step. Pure. */
public final class RoundHtml {
    /** More lanes are no longer seen at a glance. Those with the longest gaps are drawn. */
    static final int MAX_PARTITION_LANES = 100;

    /** An axis goes on after the last event, so that one sees writes flow again. */
    private static final double AXIS_FACTOR = 1.25;

    /** Five records of the usual load. */
    private static final double SHORTEST_AXIS_MS = 100;

    private static final double NANOS_PER_MS = 1e6;
    private static final Set<Stage> FAILOVER = Set.of(
            Stage.KILLED,
            Stage.FAULT,
            Stage.NOTICED,
            Stage.CONTROLLER_GONE,
            Stage.ELECTED,
            Stage.LEADERS_MOVED,
            Stage.RECOVERED,
            Stage.GAVE_UP);

    private RoundHtml() {}

    /** The round under a heading that opens it. */
    public static Html folded(RoundResult round) {
        return ReportPage.fold(
                round.title(), Numbers.ms(round.longestGapMs()), false, failover(round), aftermath(round));
    }

    /** The stages, and a lane for each broker and each partition, until all take writes again. */
    static List<Html> failover(RoundResult round) {
        List<Moment> stages = round.moments().stream()
                .filter(moment -> FAILOVER.contains(moment.stage()))
                .toList();
        LaneChart chart = chart(round, stages);
        chart.group("Stages", "after");
        stages.forEach(moment -> chart.mark(name(moment.stage()), moment.afterNanos() / NANOS_PER_MS));
        chart.group("Brokers", "");
        addBrokers(chart, round);
        chart.group("Partitions", "longest wait");
        List<Long> longest = round.longestGapsNanos();
        IntStream.range(0, longest.size())
                .boxed()
                .sorted(Comparator.<Integer, Long>comparing(longest::get).reversed())
                .limit(MAX_PARTITION_LANES)
                .sorted()
                .forEachOrdered(partition -> chart.lane(
                        "partition " + partition + (round.interrupted().contains(partition) ? "*" : ""),
                        writes(round.gaps().get(partition)),
                        Numbers.ms(TimeUnit.NANOSECONDS.toMillis(longest.get(partition)))));
        return List.of(chart.html(), tag("p.key", note(round)));
    }

    private static String name(Stage stage) {
        return stage == Stage.CONTROLLER_GONE ? "znode gone" : stage.label();
    }

    private static String note(RoundResult round) {
        int hidden = round.gaps().size() - MAX_PARTITION_LANES;
        boolean silent = Faults.named(round.fault()).effect() == Fault.Effect.SILENCE;
        return "A wait is the time between two acknowledged writes."
                + (silent
                        ? " A client whose request is with the silent broker waits for its own request.timeout.ms."
                        : "")
                + (round.interrupted().isEmpty()
                        ? ""
                        : " * Led by broker " + round.victim().id() + " before the fault.")
                + (hidden > 0 ? " Not drawn: " + Numbers.count(hidden, "partition") + " with no longer waits." : "");
    }

    /** The whole round from afar, and its timeline. */
    static List<Html> aftermath(RoundResult round) {
        LaneChart chart = chart(round, round.moments());
        addBrokers(chart, round);
        chart.lane("any partition", writes(merged(gaps(round))), Numbers.ms(round.longestGapMs()));
        List<Html> steps = round.moments().stream()
                .map(moment -> tag(
                        "tr",
                        tag("td.n", Numbers.ms(moment.afterMs())),
                        tag("th", moment.stage().label()).with("scope", "row"),
                        tag("td", moment.text())))
                .toList();
        return List.of(
                tag("h3", "From the fault to its end"),
                chart.html(),
                tag("h3", "Step by step"),
                tag("table.steps", steps));
    }

    /** A chart that has room for these moments, and for the longest gap. */
    private static LaneChart chart(RoundResult round, List<Moment> moments) {
        long gapEndNanos = gaps(round)
                .max(Comparator.comparingLong(Gap::nanos))
                .map(Gap::toNanos)
                .orElse(0L);
        long endNanos = moments.stream().mapToLong(Moment::afterNanos).reduce(gapEndNanos, Math::max);
        // Of a cluster that did not recover, nothing is known after the last gap.
        double factor = round.recovered() ? AXIS_FACTOR : 1;
        return new LaneChart(Math.max(SHORTEST_AXIS_MS, factor * endNanos / NANOS_PER_MS));
    }

    private static void addBrokers(LaneChart chart, RoundResult round) {
        round.brokers().forEach(broker -> chart.lane("broker " + broker, BrokerLane.of(round, broker), ""));
    }

    private static Stream<Gap> gaps(RoundResult round) {
        return round.gaps().stream().flatMap(List::stream);
    }

    private static List<Gap> merged(Stream<Gap> gaps) {
        List<Gap> merged = new ArrayList<>();
        for (Gap gap : gaps.sorted(Comparator.comparingLong(Gap::fromNanos)).toList()) {
            Gap first = !merged.isEmpty() && gap.fromNanos() <= merged.getLast().toNanos() ? merged.removeLast() : gap;
            merged.add(new Gap(first.fromNanos(), Math.max(first.toNanos(), gap.toNanos())));
        }
        return merged;
    }

    private static List<Bar> writes(List<Gap> gaps) {
        List<Bar> bars =
                new ArrayList<>(List.of(new Bar(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, Colour.SERVES)));
        gaps.forEach(
                gap -> bars.add(new Bar(gap.fromNanos() / NANOS_PER_MS, gap.toNanos() / NANOS_PER_MS, Colour.WAITS)));
        return bars;
    }
}
