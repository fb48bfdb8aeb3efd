package io.regent.lab.report;

import io.regent.admin.output.JsonText;

/** Writes a report's data as indented JSON. Pure. */
public final class JsonRenderer {

    private JsonRenderer() {}

    public static String text(Report report) {
        return JsonText.inUnicode(report.data()) + "\n";
    }
}
