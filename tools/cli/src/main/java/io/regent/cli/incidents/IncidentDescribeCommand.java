package io.regent.cli.incidents;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import io.regent.admin.common.Units;
import io.regent.admin.health.IncidentText;
import io.regent.admin.output.TextTable;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.metadata.Incident;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code regent incidents describe}. */
@Command(name = "describe", description = "Show each stage of an incident with its time.")
@CommandHelp(effect = Effect.READS, examples = "regent incidents describe 17 --html report.html")
final class IncidentDescribeCommand implements Runnable {
    @Parameters(paramLabel = "NUMBER", description = "The incident, as \"regent incidents\" lists it.")
    private int number;

    @Option(names = "--html", paramLabel = "FILE", description = "Also write the report as a self-contained HTML page.")
    private Path html;

    @Mixin
    private ClientOptions access;

    @ParentCommand
    private IncidentsCommand parent;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        Incident incident = IncidentsCommand.read(access)
                .find(number)
                .orElseThrow(
                        () -> new CommandFailure("there is no incident " + number + "; list those that are kept with: "
                                + Shell.regent("incidents" + ClientOptions.asTyped(spec))));
        if (html != null) {
            parent.providers().stream()
                    .findFirst()
                    .orElseThrow(() ->
                            new CommandFailure("--html needs the jar of the drills, which this installation lacks"))
                    .writeReport(
                            incident,
                            html,
                            spec.root().commandLine().getParseResult().originalArgs());
        }
        long nowMs = System.currentTimeMillis();
        TextTable table = new TextTable("AFTER", "STAGE", "WHAT");
        IncidentText.timeline(incident)
                .forEach(row -> table.row(Units.number(row.afterMs()) + " ms", row.stage(), row.text()));
        List<String> lines = new ArrayList<>(List.of(
                IncidentText.title(incident) + ", " + IncidentText.began(incident),
                "  " + IncidentText.summary(incident),
                "  " + String.join("; ", IncidentText.facts(incident, nowMs)),
                ""));
        lines.addAll(table.lines());
        lines.addAll(List.of("", IncidentText.SCOPE));
        access.output().result(lines, IncidentText.document(incident, nowMs));
    }
}
