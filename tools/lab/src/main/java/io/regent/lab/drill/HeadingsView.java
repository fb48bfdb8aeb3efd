package io.regent.lab.drill;

import io.regent.lab.drill.report.TimelineEvent;
import io.regent.lab.report.Report;
import java.util.function.Consumer;

/** Passes on the heading of each round and shows nothing, for a command that reports progress and results itself. */
record HeadingsView(Consumer<String> headings) implements DrillView {
    @Override
    public void round(String title) {
        headings.accept(title);
    }

    @Override
    public void println(String line) {}

    @Override
    public void moment(TimelineEvent moment) {}

    @Override
    public void load(LoadStatus status) {}

    @Override
    public void tick() {}

    @Override
    public void finished(Report report, boolean passed) {}

    @Override
    public void close() {}
}
