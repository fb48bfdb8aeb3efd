package io.regent.lab.drill.report;

import static io.regent.lab.report.Html.tag;

import io.regent.admin.common.Units;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.Need;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.report.Colour;
import io.regent.lab.report.Html;
import io.regent.lab.report.HtmlRenderer;
import io.regent.lab.report.LaneChart;
import io.regent.lab.report.LaneChart.Bar;
import io.regent.lab.report.Numbers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws one round: the failover in detail, the time until full recovery, and each step. Pure. */
public final class RoundHtml {
    /** More lanes cannot be read at a glance. The partitions with the longest gaps are drawn. */
    static final int MAX_PARTITION_LANES = 100;

    /** The axis extends beyond the last event to show that writes have resumed. */
    private static final double AXIS_FACTOR = 1.25;

    /** Five records of the usual load. */
    private static final double SHORTEST_AXIS_MS = 100;

    private static final Set<Stage> FAILOVER = Set.of(
            Stage.KILLED,
            Stage.FAULT,
            Stage.NOTICED,
            Stage.ZOOKEEPER_ELECTING,
            Stage.ZOOKEEPER_ELECTED,
            Stage.ZOOKEEPER_WRITABLE,
            Stage.CONTROLLER_GONE,
            Stage.ELECTED,
            Stage.LEADERS_MOVED,
            Stage.RECOVERED,
            Stage.GAVE_UP);

    private RoundHtml() {}

    /** Each round under a heading that expands it. */
    public static List<Html> folded(List<RoundResult> rounds) {
        return rounds.stream()
                .map(round -> HtmlRenderer.fold(
                        round.title(), Numbers.ms(round.longestGapMs()), failover(round), aftermath(round)))
                .toList();
    }

    /** The stages, and a lane for each broker and each partition, until all partitions accept writes again. */
    static List<Html> failover(RoundResult round) {
        // The nodes of a site fail together, so one mark stands for all of them.
        boolean isSite = Faults.named(round.fault()) instanceof LostSite;
        TimelineEvent fault = round.moments().getFirst();
        List<TimelineEvent> stages = round.moments().stream()
                .filter(moment -> !isSite || moment.stage() != fault.stage() || moment.equals(fault))
                .filter(moment -> FAILOVER.contains(moment.stage()))
                .toList();
        LaneChart chart = chart(round, stages, 0);
        chart.group("Stages", "after");
        stages.forEach(moment -> chart.mark(moment.stage().label(), Numbers.toMs(moment.afterNanos())));
        addEnsemble(chart, round);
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

    /**
     * Says when Kafka would have noticed the fault, if that is known. A drill undoes its fault before the session
     * expires, so it has only the timeout.
     */
    static List<Html> sessionEnd(RoundResult round) {
        return round.sessionTimeoutMs().stream()
                .mapToObj(ms -> tag(
                        "p",
                        "Kafka would have noticed only at the end of the ZooKeeper session, after about ",
                        tag("b", Numbers.duration(ms)),
                        " (the configured timeout, not measured)."))
                .toList();
    }

    private static boolean isSilent(RoundResult round) {
        Fault fault = Faults.named(round.fault());
        return fault instanceof LostSite ? round.first(Stage.KILLED).isEmpty() : fault.effect() == Fault.Effect.SILENCE;
    }

    /** The ensemble accepts no writes from the loss of its leader until the drill's write has succeeded. */
    private static void addEnsemble(LaneChart chart, RoundResult round) {
        round.first(Stage.ZOOKEEPER_WRITABLE).ifPresent(nanos -> {
            chart.group("ZooKeeper", "first write");
            chart.lane(
                    "ensemble", writes(List.of(new Gap(0, nanos))), Numbers.ms(TimeUnit.NANOSECONDS.toMillis(nanos)));
        });
    }

    private static String note(RoundResult round) {
        int hidden = round.gaps().size() - MAX_PARTITION_LANES;
        boolean silent = isSilent(round);
        return "A wait is the time between two acknowledged writes."
                + (silent
                        ? " A producer with a request in flight to the unresponsive broker waits for its request.timeout.ms."
                        : "")
                + (round.interrupted().isEmpty()
                        ? ""
                        : " * Led by "
                                + (Faults.named(round.fault()).needs().contains(Need.RACKS) ? "the rack of " : "")
                                + "broker " + round.victim().id() + " before the fault.")
                + (hidden > 0
                        ? " Not drawn: " + Units.count(hidden, "partition") + " with shorter or equal waits."
                        : "");
    }

    /** An overview of the whole round, and its timeline. */
    static List<Html> aftermath(RoundResult round) {
        LaneChart chart = chart(round, round.moments(), round.sessionTimeoutMs().orElse(0));
        round.sessionTimeoutMs().ifPresent(ms -> chart.mark("session timeout", (double) ms));
        addBrokers(chart, round);
        chart.lane("any partition", writes(merged(gaps(round))), Numbers.ms(round.longestGapMs()));
        List<Html> steps = round.moments().stream()
                .map(moment -> step(moment.afterMs(), moment.stage().label(), moment.text()))
                .toList();
        return List.of(
                tag("h3", "From the fault to the end of the round"),
                chart.html(),
                tag("h3", "Step by step"),
                tag("table.steps", steps));
    }

    static Html step(long afterMs, String stage, String text) {
        return tag("tr", tag("td.n", Numbers.ms(afterMs)), tag("th", stage).with("scope", "row"), tag("td", text));
    }

    /** A chart that extends somewhat beyond this time. */
    static LaneChart chartUntil(long ms) {
        return new LaneChart(Math.max(SHORTEST_AXIS_MS, AXIS_FACTOR * ms));
    }

    /** A chart that has room for these moments, for the longest gap, and for {@code leastMs}. */
    private static LaneChart chart(RoundResult round, List<TimelineEvent> moments, long leastMs) {
        long gapEndNanos = gaps(round)
                .max(Comparator.comparingLong(Gap::nanos))
                .map(Gap::toNanos)
                .orElse(0L);
        long endNanos = moments.stream().mapToLong(TimelineEvent::afterNanos).reduce(gapEndNanos, Math::max);
        // If the cluster did not recover, nothing is known after the last gap.
        double factor = round.recovered() ? AXIS_FACTOR : 1;
        return new LaneChart(Math.max(SHORTEST_AXIS_MS, factor * Math.max((double) leastMs, Numbers.toMs(endNanos))));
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
                gap -> bars.add(new Bar(Numbers.toMs(gap.fromNanos()), Numbers.toMs(gap.toNanos()), Colour.WAITS)));
        return bars;
    }
}
