package io.regent.lab.drill.report;

import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import io.regent.lab.drill.fault.DrainOutcome;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** The figures of a drill's drains. Pure. */
final class DrainReport {
    private static final List<Row<DrainOutcome>> ROWS = List.of(
            new Row<>("broker", "Drained broker", drain -> Cell.count(drain.broker())),
            new Row<>("controllerKills", "Controllers killed meanwhile", drain -> Cell.count(drain.kills())),
            new Row<>(
                    "finished",
                    "The plan ended by itself",
                    drain -> checked(drain.finished(), drain.finished(), drain.finished() ? "yes" : "no")),
            new Row<>("replicasLeft", "Replicas left on the broker", drain -> Cell.count(drain.replicasLeft(), true)),
            new Row<>(
                    "throttlesLeft",
                    "Throttles left",
                    drain -> Cell.count(drain.throttlesLeft().size(), true)),
            new Row<>(
                    "busiestBroker",
                    "Busiest broker",
                    drain -> Cell.count(drain.busiest().broker())),
            new Row<>(
                    "busiestBytes",
                    "Bytes that it copied",
                    drain -> Cell.count(drain.busiest().bytes())),
            new Row<>("durationMs", "Duration of the plan", drain -> Cell.of(drain.ms(), Numbers.duration(drain.ms()))),
            new Row<>(
                    "givenBytesPerSecond",
                    "Given rate",
                    drain -> Cell.of(drain.givenBytesPerSecond(), Units.rate(drain.givenBytesPerSecond()))),
            new Row<>(
                    "measuredBytesPerSecond",
                    "Measured rate",
                    drain -> checked(
                            drain.keptRate(),
                            drain.measuredBytesPerSecond(),
                            Units.rate(drain.measuredBytesPerSecond()))));

    private DrainReport() {}

    private static Cell checked(boolean passed, Object value, String text) {
        return new Cell(
                text,
                Optional.of(value),
                OptionalDouble.empty(),
                Cell.checked(passed, text).style());
    }

    /** A table for each round that was a drain; empty if there was none. */
    static Optional<Block> section(List<RoundResult> rounds) {
        List<Block> tables = rounds.stream()
                .flatMap(round -> round.drain().stream())
                .<Block>map(drain -> Table.of(drain, ROWS))
                .toList();
        return tables.isEmpty() ? Optional.empty() : Optional.of(new Block.Section("drain", "Drain", tables));
    }

    static Document fields(DrainOutcome drain) {
        return Row.fields(drain, ROWS).with("passed", drain.differences().isEmpty());
    }
}
