package io.regent.lab.drill.report;

import io.regent.admin.output.Document;
import io.regent.lab.drill.fault.RollingRestart;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * How long a rolling restart took, according to its timeline. The lists are in the order of the restarts.
 *
 * @param stopsMs from SIGTERM, or from the beginning of maintenance, until the process had ended
 * @param returnsMs from the start of the new process until the next broker could stop
 * @param totalMs from the beginning of the first stop to the end of the last return
 */
record RestartTimes(List<Long> stopsMs, List<Long> returnsMs, long totalMs) {
    static final List<Row<DrillResult>> ROWS = List.of(
            row("Stop of a broker, ms", RestartTimes::stopsMs),
            row("Return of a broker, ms", RestartTimes::returnsMs),
            row("Restart of all brokers, ms", times -> List.of(times.totalMs())));

    /** Returns the times of a round, if it was a rolling restart that came to its end. */
    static Optional<RestartTimes> of(RoundResult round) {
        if (!round.fault().equals(RollingRestart.NAME) || !round.recovered()) {
            return Optional.empty();
        }
        List<Long> stops = new ArrayList<>();
        List<Long> returns = new ArrayList<>();
        long endMs = 0;
        for (TimelineEvent start : round.moments()) {
            if (start.stage() == Stage.RESTARTED) {
                // A broker may be elected controller at any time outside its own restart.
                List<TimelineEvent> own = round.moments().stream()
                        .filter(moment -> moment.broker().equals(start.broker()))
                        .filter(moment -> moment.stage() != Stage.ELECTED)
                        .toList();
                endMs = own.getLast().afterMs();
                stops.add(start.afterMs() - own.getFirst().afterMs());
                returns.add(endMs - start.afterMs());
            }
        }
        return Optional.of(new RestartTimes(List.copyOf(stops), List.copyOf(returns), endMs));
    }

    static List<RestartTimes> allOf(DrillResult drill) {
        return drill.rounds().stream().flatMap(round -> of(round).stream()).toList();
    }

    private static Row<DrillResult> row(String label, Function<RestartTimes, List<Long>> samples) {
        return new Row<>(
                label,
                drill -> Cell.spread(
                        allOf(drill).stream().map(samples).flatMap(List::stream).toList()));
    }

    Document fields() {
        return Document.of("stopsMs", stopsMs).with("returnsMs", returnsMs).with("totalMs", totalMs);
    }
}
