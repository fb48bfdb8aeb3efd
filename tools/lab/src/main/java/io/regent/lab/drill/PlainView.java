package io.regent.lab.drill;

import io.regent.lab.drill.report.DrillText;
import io.regent.lab.drill.report.TimelineEvent;
import io.regent.lab.report.Report;
import io.regent.lab.report.TextRenderer;
import java.io.PrintWriter;

/**
 * Shows a drill as plain lines, for a pipe or a file.
 *
 * <p>As {@link DrillView} says.
 */
record PlainView(PrintWriter out) implements DrillView {

    @Override
    public void println(String line) {
        out.println(line);
    }

    @Override
    public void round(String title) {
        println("");
        paragraph(title);
    }

    @Override
    public void moment(TimelineEvent moment) {
        println(DrillText.moment(moment));
    }

    @Override
    public void load(LoadStatus status) {
        // Progress is only shown on a terminal.
    }

    @Override
    public void tick() {
        // Progress is only shown on a terminal.
    }

    @Override
    public void finished(Report report, boolean passed) {
        println("");
        TextRenderer.lines(report).forEach(this::println);
    }

    @Override
    public void close() {
        // Nothing to restore.
    }
}
