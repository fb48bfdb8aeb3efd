package io.regent.lab.drill.report;

import static io.regent.lab.report.Html.tag;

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

/**
 * The parts of reports that show what applications saw. Pure.
 *
 * <p>In the JSON, {@code clients} is {@code default}, or {@code tuned} for the clients with shorter timeouts.
 * {@code failoverMs} has the pauses from the fault until every client works again, {@code returnMs} those from then
 * until the preferred replicas lead again, and {@code withoutFaultMs} those before the fault.
 */
public final class ApplicationReport {
    private static final String HEADING = "What applications saw";
    private static final Block DEFINITION = new Block.Drawing(
            () -> tag("p.soft", "A pause is the longest time between two successful operations of a client."));

    private static final List<Row<ApplicationResult>> DISRUPTIONS = List.of(
            sum("Rebalances", Round::rebalances),
            sum("Offsets that went back", Round::offsetsBack),
            sum("Rounds in which a client did not resume", round -> round.resumed() ? 0 : 1));

    private ApplicationReport() {}

    /** The pauses of one round. */
    public static String line(ClientProfile profile, Round round) {
        return name(profile) + " paused" + (round.resumed() ? ": " : " at least: ") + text(round, Phase.FAILOVER)
                + (!isRestart(round) && round.pausesMs().containsKey(Phase.RETURN)
                        ? "; in the return: " + text(round, Phase.RETURN)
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

    /** For one drill: a table for each kind of fault and each profile, with a column for each phase. */
    static Optional<Block> section(List<ApplicationResult> applications) {
        List<String> faults = applications.stream()
                .flatMap(application -> application.rounds().stream())
                .map(Round::fault)
                .distinct()
                .toList();
        List<Table> tables = new ArrayList<>();
        for (String fault : faults) {
            for (ApplicationResult application : applications) {
                ApplicationResult result = application.during(fault);
                tables.add(byPhase((faults.size() > 1 ? fault + ": " : "") + name(result.profile()), result));
                tables.add(Table.of(result, DISRUPTIONS));
            }
        }
        return sectionOf(tables, applications);
    }

    private static Table byPhase(String heading, ApplicationResult result) {
        Round first = result.rounds().getFirst();
        List<Phase> measured = phases(first).stream()
                .filter(phase -> result.rounds().stream()
                        .anyMatch(round -> round.pausesMs().containsKey(phase)))
                .toList();
        List<Row<Phase>> rows = Stream.of(Activity.values())
                .map(activity -> new Row<Phase>(
                                "Pause of " + name(activity) + ", ms",
                                phase -> Cell.spread(result.pausesMs(phase, activity)))
                        .ifMeasured())
                .toList();
        return Table.of(heading, measured, phase -> name(phase, first), rows);
    }

    /** For a comparison: a table for each profile, with a column for each system. */
    static Optional<Block> comparison(List<FailoverResult> results) {
        List<Table> tables = new ArrayList<>();
        for (ApplicationResult first : results.getFirst().drill().applications()) {
            List<Row<FailoverResult>> rows = Row.ofPart(
                    result -> result.drill().applications().stream()
                            .filter(other -> other.profile() == first.profile())
                            .findFirst(),
                    rows(first.rounds().getFirst()));
            tables.add(Table.of(name(first.profile()), results, FailoverResult::name, rows)
                    .withRatios(Table.Baseline.FIRST_SYSTEM));
        }
        return sectionOf(tables, results.getFirst().drill().applications());
    }

    private static Optional<Block> sectionOf(List<Table> tables, List<ApplicationResult> applications) {
        if (tables.isEmpty()) {
            return Optional.empty();
        }
        List<Block> blocks = new ArrayList<>(List.of(DEFINITION));
        blocks.addAll(tables);
        blocks.add(notes(applications));
        return Optional.of(new Block.Section("applications", HEADING, List.copyOf(blocks)));
    }

    private static Block notes(List<ApplicationResult> applications) {
        List<String> notes = new ArrayList<>();
        List<Round> rounds = applications.getFirst().rounds();
        if (rounds.stream().map(Round::fault).distinct().count() < rounds.size()) {
            notes.add("Several rounds show as median (min to max).");
        }
        // Only drills in which a broker falls silent run tuned clients.
        if (applications.stream().anyMatch(application -> application.profile() == ClientProfile.TUNED)) {
            notes.add("Writes and commits wait for a silent broker until they time out, and reads wait for both."
                    + " Fetches show when a consumer has found the new leaders. Tuned clients have the production guide's"
                    + " timeouts. The drill's own writes go directly to the new leaders, as a new client's would.");
        }
        return new Block.Notes(List.copyOf(notes));
    }

    private static List<Row<ApplicationResult>> rows(Round sample) {
        List<Row<ApplicationResult>> rows = new ArrayList<>();
        for (Phase phase : phases(sample)) {
            for (Activity activity : Activity.values()) {
                String label = "Pause of " + name(activity) + " " + name(phase, sample) + ", ms";
                rows.add(new Row<ApplicationResult>(label, result -> Cell.spread(result.pausesMs(phase, activity)))
                        .ifMeasured());
            }
        }
        rows.addAll(DISRUPTIONS);
        return rows;
    }

    private static List<Phase> phases(Round round) {
        return isRestart(round)
                ? List.of(Phase.FAILOVER, Phase.WITHOUT_FAULT)
                : List.of(Phase.FAILOVER, Phase.RETURN, Phase.WITHOUT_FAULT);
    }

    private static Row<ApplicationResult> sum(String label, ToLongFunction<Round> count) {
        return new Row<ApplicationResult>(
                        label,
                        result -> Cell.count(
                                result.rounds().stream().mapToLong(count).sum(), true))
                .unlessZero();
    }

    private static String name(ClientProfile profile) {
        return switch (profile) {
            case DEFAULT -> "Default Java clients";
            case TUNED -> "Tuned Java clients";
        };
    }

    private static String name(Phase phase, Round round) {
        return switch (phase) {
            case FAILOVER -> isRestart(round) ? "in the restart" : "in the failover";
            case RETURN -> "in the return";
            case WITHOUT_FAULT -> "without a fault";
        };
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
