package io.regent.lab;

import io.regent.cli.common.CommandProvider;
import io.regent.lab.compare.CompareCommand;
import io.regent.lab.drill.DrillCommand;
import io.regent.lab.drill.report.IncidentReport;
import io.regent.lab.rehearsal.RehearsalCommand;
import io.regent.lab.report.HtmlRenderer;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.ReportFiles;
import io.regent.lab.warmup.WarmUpCommand;
import io.regent.metadata.Incident;
import java.nio.file.Path;
import java.util.List;

/** The subcommands of {@code regent} that test and measure a cluster. */
public final class LabCommands implements CommandProvider {
    @Override
    public List<Class<?>> commands() {
        return List.of(DrillCommand.class, CompareCommand.class, WarmUpCommand.class);
    }

    @Override
    public List<Object> clusterCommands() {
        return List.of(new RehearsalCommand());
    }

    @Override
    public void writeReport(Incident incident, Path file, List<String> arguments) {
        ReportFiles.requireWritable(file);
        ReportFiles.write(
                file,
                HtmlRenderer.text(IncidentReport.of(incident, System.currentTimeMillis()), Invocation.of(arguments)));
    }
}
