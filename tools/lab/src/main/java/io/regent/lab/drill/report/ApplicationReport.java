package io.regent.lab.drill.report;

import io.regent.admin.output.Document;
import io.regent.lab.drill.application.Activity;
import io.regent.lab.drill.application.ApplicationResult;
import io.regent.lab.drill.application.ApplicationResult.Round;
import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Phase;
import io.regent.lab.drill.fault.RollingRestart;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parts of reports that show what applications saw. Pure. */
public final class ApplicationReport {
    private static final String HEADING = "What applications saw";
    private static final Block NOTES = new Block.Notes(List.of(
            "A pause is the longest time between two successes of a partition, a group or a transactional producer."
                    + " A return lasts until the preferred replicas lead again."
                    + " Several rounds show as median (min to max).",
            "All other waits for a write are those of the drill's own Java producer. While a broker is silent, the"
                    + " drill writes directly to the new leaders instead, as a new client would."));

    private ApplicationReport() {}

    /** The pauses of one round. */
    public static String line(ClientProfile profile, Round round) {
        return profile.label() + " paused" + (round.resumed() ? ": " : " at least: ") + text(round, Phase.FAILOVER)
                + (!isRestart(round) && round.pausesMs().containsKey(Phase.RETURN)
                        ? "; during the return: " + text(round, Phase.RETURN)
                        : "");
    }

    private static String text(Round round, Phase phase) {
        return Stream.of(Activity.values())
                .flatMap(activity ->
                        round.pauseMs(phase, activity).stream().map(ms -> name(activity) + " " + Numbers.ms(ms)))
                .collect(Collectors.joining(", "));
    }

    /** The returns of a rolling restart are a part of the fault itself. */
    private static boolean isRestart(Round round) {
        return round.fault().equals(RollingRestart.NAME);
    }

    /** For one drill: a table for each kind of fault, with a column for each profile. */
    static Optional<Block> section(List<ApplicationResult> applications) {
        return sectionOf(applications.stream()
                .flatMap(application -> application.rounds().stream())
                .map(Round::fault)
                .distinct()
                .map(fault -> table(fault, applications))
                .toList());
    }

    private static Table table(String fault, List<ApplicationResult> applications) {
        List<ApplicationResult> columns = applications.stream()
                .map(all -> new ApplicationResult(
                        all.profile(),
                        all.rounds().stream()
                                .filter(round -> round.fault().equals(fault))
                                .toList()))
                .toList();
        return Table.of(fault, columns, column -> column.profile().label(), rows(columns.getFirst()));
    }

    /** For a comparison: a table for each profile, with a column for each system. */
    static Optional<Block> comparison(List<FailoverResult> results) {
        List<Table> tables = new ArrayList<>();
        for (ApplicationResult first : results.getFirst().drill().applications()) {
            List<Row<FailoverResult>> rows = Row.ofPart(
                    result -> result.drill().applications().stream()
                            .filter(other -> other.profile() == first.profile())
                            .findFirst(),
                    rows(first));
            tables.add(Table.of(first.profile().label(), results, FailoverResult::name, rows)
                    .withRatios(Table.Baseline.FIRST_SYSTEM));
        }
        return sectionOf(tables);
    }

    private static Optional<Block> sectionOf(List<Table> tables) {
        List<Block> blocks = Stream.concat(tables.stream(), Stream.of(NOTES)).toList();
        return tables.isEmpty() ? Optional.empty() : Optional.of(new Block.Section("applications", HEADING, blocks));
    }

    private static List<Row<ApplicationResult>> rows(ApplicationResult sample) {
        List<Row<ApplicationResult>> rows = new ArrayList<>();
        for (Activity activity : Activity.values()) {
            if (!sample.pausesMs(Phase.FAILOVER, activity).isEmpty()) {
                rows.add(pause("Pause of " + name(activity) + ", ms", Phase.FAILOVER, activity));
                if (!isRestart(sample.rounds().getFirst())) {
                    rows.add(pause("  while the victim returns", Phase.RETURN, activity));
                }
                rows.add(pause("  without a fault", Phase.WITHOUT_FAULT, activity));
            }
        }
        rows.add(sum("Rebalances", Round::rebalances));
        rows.add(sum("Offsets that went back", Round::offsetsBack));
        rows.add(sum("Rounds in which a client did not resume", round -> round.resumed() ? 0 : 1));
        return rows;
    }

    private static Row<ApplicationResult> pause(String label, Phase phase, Activity activity) {
        return new Row<>(label, result -> Cell.spread(result.pausesMs(phase, activity)));
    }

    private static Row<ApplicationResult> sum(String label, ToLongFunction<Round> count) {
        return new Row<>(
                label,
                result -> Cell.count(result.rounds().stream().mapToLong(count).sum(), true));
    }

    private static String name(Activity activity) {
        return activity.name().toLowerCase(Locale.ROOT);
    }

    static Document fields(ApplicationResult result) {
        return Document.of("clients", result.profile().key())
                .with(
                        "rounds",
                        result.rounds().stream().map(ApplicationReport::ofRound).toList());
    }

    private static Document ofRound(Round round) {
        return Document.of("fault", round.fault())
                .with("failoverMs", pauses(round, Phase.FAILOVER))
                .with("returnMs", pauses(round, Phase.RETURN))
                .with("withoutFaultMs", pauses(round, Phase.WITHOUT_FAULT))
                .with("rebalances", round.rebalances())
                .with("offsetsBack", round.offsetsBack())
                .with("resumed", round.resumed());
    }

    private static Document pauses(Round round, Phase phase) {
        Document fields = new Document();
        for (Activity activity : Activity.values()) {
            fields.withPresent(name(activity), round.pauseMs(phase, activity));
        }
        return fields;
    }
}
