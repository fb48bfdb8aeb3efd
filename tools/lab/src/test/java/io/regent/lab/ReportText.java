package io.regent.lab;

import io.regent.lab.report.Report;
import io.regent.lab.report.TextRenderer;
import java.util.List;

/** The text of a report in a form that does not depend on column widths. */
public final class ReportText {
    private ReportText() {}

    /** The lines without indentation, with a bar between cells. */
    public static List<String> cells(Report report) {
        return TextRenderer.lines(report).stream()
                .map(line -> line.strip().replaceAll("  +", "|"))
                .toList();
    }
}
