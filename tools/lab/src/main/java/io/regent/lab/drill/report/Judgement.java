package io.regent.lab.drill.report;

import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Stage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The rounds of one fault, compared with what was expected. They are judged by the median of their waits, so that a
 * moment of load on the machine does not fail a drill.
 *
 * <p>Immutable; pure.
 *
 * @param fault its name
 * @param expected what should have happened
 * @param rounds how often the fault was injected
 * @param waitedMs the median over the rounds of the longest time that a partition waited for a write
 * @param differences how the cluster differed from that; empty when it did not
 */
public record Judgement(String fault, Expectation expected, int rounds, long waitedMs, List<String> differences) {
    private record Key(String fault, Expectation expected) {}

    /** One judgement for each fault and expectation. */
    static List<Judgement> of(List<RoundResult> rounds) {
        Map<Key, List<RoundResult>> groups = new LinkedHashMap<>();
        for (RoundResult round : rounds) {
            groups.computeIfAbsent(new Key(round.fault(), round.expected()), key -> new ArrayList<>())
                    .add(round);
        }
        return groups.entrySet().stream()
                .map(group -> of(group.getKey(), group.getValue()))
                .toList();
    }

    private static Judgement of(Key key, List<RoundResult> rounds) {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(RoundResult.medianGapNanos(rounds));
        Stream<String> ofFailovers = rounds.stream()
                .map(round -> round.first(Stage.ELECTED).isPresent())
                .distinct()
                .flatMap(elected -> key.expected.differences(waitedMs, elected).stream());
        Stream<String> ofDrains =
                rounds.stream().flatMap(round -> round.drain().stream()).flatMap(drain -> drain.differences().stream());
        List<String> differences =
                Stream.concat(ofFailovers, ofDrains).distinct().toList();
        return new Judgement(key.fault, key.expected, rounds.size(), waitedMs, differences);
    }

    public boolean asExpected() {
        return differences.isEmpty();
    }

    /** One line for the report. */
    public String text() {
        String limit =
                expected.longestWaitMs() == Expectation.NO_LIMIT ? "" : " (limit: " + expected.longestWaitMs() + " ms)";
        String outcome = asExpected()
                ? "as expected, writes waited up to " + waitedMs + " ms" + limit
                : "NOT as expected, " + String.join(", and ", differences);
        boolean namesWait = asExpected() || waitedMs > expected.longestWaitMs();
        return fault + ": " + outcome + (rounds > 1 && namesWait ? "; median of " + rounds + " rounds" : "");
    }
}
