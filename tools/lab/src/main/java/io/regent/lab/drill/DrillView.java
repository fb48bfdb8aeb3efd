package io.regent.lab.drill;

import io.regent.admin.common.Home;
import io.regent.lab.drill.load.WriteLedger;
import io.regent.lab.drill.report.TimelineEvent;
import io.regent.lab.report.Report;
import io.regent.lab.report.TextRenderer;
import java.io.PrintWriter;

/**
 * Shows the progress of a drill to the user.
 *
 * <p>One thread. No call takes longer than writing to the terminal.
 */
interface DrillView extends AutoCloseable {
    /** A live view if standard output is a terminal, plain lines otherwise. */
    static DrillView on(PrintWriter out) {
        return Home.onTerminal() ? new TerminalView(out) : new PlainView(out);
    }

    /** Prints one line. */
    void println(String line);

    /** Prints a sentence on as many lines as it needs. */
    default void paragraph(String text) {
        TextRenderer.wrapped(text).forEach(this::println);
    }

    /** Prints the heading of a round. */
    void round(String title);

    /** Prints an event of the timeline. */
    void moment(TimelineEvent moment);

    /** Sets the load whose status is shown; null for none. */
    void load(LoadStatus status);

    /** Called repeatedly while the drill waits, to update the view. */
    void tick();

    /** Prints the results, whose last line is the conclusion. */
    void finished(Report report, boolean passed);

    /** Restores the terminal. */
    @Override
    void close();

    /** The status of the producer and the consumer. */
    interface LoadStatus {
        WriteLedger ledger();

        long consumed();
    }
}
