package io.regent.lab.compare;

import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.report.DrillText;
import io.regent.lab.drill.report.FailoverReport;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.report.BarChart;
import io.regent.lab.report.Numbers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The results of one system. Whatever could not be measured is empty.
 *
 * @param metadata before the drills, and after them
 * @param scenarios of each round that was planned, in order
 * @param error why the measurement ended early
 */
record SystemResult(
        String name,
        ElectionMethod election,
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
    Optional<BarChart.Bar> waited(Scenario scenario) {
        return Optional.of(rounds(scenario))
                .filter(rounds -> !rounds.isEmpty())
                .map(rounds -> FailoverReport.bar(name, rounds));
    }

    /** The median of the times until another controller was elected. */
    Optional<Long> electedMs(Scenario scenario) {
        List<Long> times = rounds(scenario).stream()
                .flatMap(round -> round.first(Stage.ELECTED).stream())
                .map(TimeUnit.NANOSECONDS::toMillis)
                .toList();
        return Numbers.median(times).stream().mapToObj(Math::round).findFirst();
    }

    /** In a comparison, being slower than expected is a result, not a failure. */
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
                                        : "No drill was run. To kill its brokers too, pass --kill-command and --restart-command.");
    }
}
