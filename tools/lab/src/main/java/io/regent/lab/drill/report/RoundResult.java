package io.regent.lab.drill.report;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.output.Document;
import io.regent.lab.drill.fault.DrainOutcome;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.report.Numbers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The result of one fault.
 *
 * @param fault its name
 * @param title its heading
 * @param brokers the ids of the brokers that were live before it
 * @param expected what should have happened
 * @param victim the broker that it hit
 * @param controllerBefore the active controller before it
 * @param interrupted the partitions that the victim led
 * @param moments the timeline, in chronological order
 * @param gaps for each partition its longest gaps, in times since the fault
 * @param recovered whether every partition accepted writes again in time, and the victim rejoined the ISR
 * @param drain what was observed of the drain, if the fault was one
 * @param sessionTimeoutMs how long Kafka would have waited for the victim's session; empty if that does not apply
 */
public record RoundResult(
        String fault,
        String title,
        List<Integer> brokers,
        Expectation expected,
        BrokerAddress victim,
        ActiveController controllerBefore,
        List<Integer> interrupted,
        List<TimelineEvent> moments,
        List<List<Gap>> gaps,
        boolean recovered,
        Optional<DrainOutcome> drain,
        OptionalLong sessionTimeoutMs) {
    /** For each partition, the longest time between two acknowledged writes. */
    public List<Long> longestGapsNanos() {
        return gaps.stream()
                .map(ofPartition ->
                        ofPartition.stream().mapToLong(Gap::nanos).max().orElse(0))
                .toList();
    }

    public long longestGapMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestGapNanos());
    }

    public long longestGapNanos() {
        return longestGapsNanos().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /** The median of these rounds' longest gaps. */
    static long medianGapNanos(List<RoundResult> rounds) {
        return (long)
                Numbers.median(rounds.stream().map(RoundResult::longestGapNanos).toList())
                        .orElse(0);
    }

    /** The time from the fault until the stage was first reached, in nanoseconds; empty if it was not reached. */
    public Optional<Long> first(Stage stage) {
        return moments.stream()
                .filter(moment -> moment.stage() == stage)
                .map(TimelineEvent::afterNanos)
                .min(Comparator.naturalOrder());
    }

    /** The round's JSON, with times in milliseconds. */
    Document fields() {
        List<Document> allGaps = IntStream.range(0, gaps.size())
                .boxed()
                .flatMap(partition -> gaps.get(partition).stream().map(gap -> fields(partition, gap)))
                .toList();
        return Document.of("fault", fault)
                .with("title", title)
                .with("brokers", brokers)
                .with("controllerBefore", controllerBefore.brokerId())
                .with("victim", victim.id())
                .with("victimRuled", controllerBefore.brokerId() == victim.id())
                .with("controllerEpochBefore", controllerBefore.epoch())
                .with("interruptedPartitions", interrupted)
                .with(
                        "longestGapMsByPartition",
                        longestGapsNanos().stream().map(Numbers::toMs).toList())
                .with("gaps", allGaps)
                .with("recovered", recovered)
                .withPresent("drain", drain.map(DrainReport::fields))
                .withPresent("restart", RestartTimes.of(this).map(RestartTimes::fields))
                .with("timeline", moments.stream().map(TimelineEvent::fields).toList());
    }

    private static Document fields(int partition, Gap gap) {
        return Document.of("partition", partition)
                .with("fromMs", Numbers.toMs(gap.fromNanos()))
                .with("toMs", Numbers.toMs(gap.toNanos()));
    }
}
