package io.regent.lab.drill;

import io.regent.lab.drill.fault.Stage;
import java.util.Optional;
import java.util.function.Function;

/**
 * The result of one system's drill.
 *
 * @param name the system's name in tables
 * @param drill the drill's result
 */
record FailoverResult(String name, DrillResult drill) {
    private static final long NANOS_PER_MS = 1_000_000;

    /** For each kill after which this stage was reached, the time from the kill to the stage, in milliseconds. */
    long[] afterKillMs(Stage stage) {
        return ms(round -> round.first(stage));
    }

    /** For each kill, the time from the victim's restart until it was back in every ISR, in milliseconds. */
    long[] rejoinedMs() {
        return ms(round -> round.first(Stage.REJOINED)
                .flatMap(rejoined -> round.first(Stage.RESTARTED).map(restarted -> rejoined - restarted)));
    }

    /** For each kill, the longest time without a write in any partition, in milliseconds. */
    long[] longestGapsMs() {
        return ms(round -> Optional.of(round.longestGapNanos()));
    }

    private long[] ms(Function<RoundResult, Optional<Long>> nanos) {
        return drill.rounds().stream()
                .map(nanos)
                .flatMap(Optional::stream)
                .mapToLong(value -> value / NANOS_PER_MS)
                .toArray();
    }
}
