package io.regent.lab.compare;

import io.regent.lab.drill.DrillResult;
import io.regent.lab.drill.DrillText;
import io.regent.lab.drill.FailoverHtml;
import io.regent.lab.drill.RoundResult;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Spread;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * What the comparison found of one system. What could not be measured is empty.
 *
 * @param metadata before the drills, and after them
 * @param scenarios of each round that was planned, in order
 * @param error why the measurement ended early
 */
record SystemResult(
        String name,
        Election election,
        Optional<Footprint> footprint,
        List<StoredMetadata> metadata,
        List<Scenario> scenarios,
        Optional<DrillResult> drill,
        Optional<String> error) {

    /** The start of a cluster, and its resident memory when idle. */
    record Footprint(long startMs, long brokersMb, long zooKeeperMb) {
        long totalMb() {
            return brokersMb + zooKeeperMb;
        }
    }

    List<RoundResult> rounds(Scenario scenario) {
        List<RoundResult> all = drill.map(DrillResult::rounds).orElse(List.of());
        return IntStream.range(0, all.size())
                .filter(index -> scenarios.get(index) == scenario)
                .mapToObj(all::get)
                .toList();
    }

    /** The median of the rounds' longest waits for a write. */
    Optional<BarChart.Row> waited(Scenario scenario) {
        return Optional.of(rounds(scenario))
                .filter(rounds -> !rounds.isEmpty())
                .map(rounds -> FailoverHtml.bar(name, rounds));
    }

    /** The median of the times until another controller was elected. */
    Optional<Long> electedMs(Scenario scenario) {
        long[] times = rounds(scenario).stream()
                .flatMap(round -> round.first(Stage.ELECTED).stream())
                .mapToLong(TimeUnit.NANOSECONDS::toMillis)
                .toArray();
        return times.length == 0
                ? Optional.empty()
                : Optional.of(Math.round(Spread.of(times).median()));
    }

    /** To be slower than expected is a result here, and no failure. */
    Optional<String> failure() {
        return drill.filter(result -> !result.unharmed())
                .map(DrillText::conclusion)
                .or(() -> error.map(reason -> "FAILED: " + reason));
    }

    String conclusion() {
        return name + ": "
                + failure()
                        .orElse(
                                drill.isPresent()
                                        ? "Nothing acknowledged was lost."
                                        : "Only read. With --kill-command and --restart-command its brokers are killed as well.");
    }
}
