package io.regent.admin.output;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import io.regent.admin.common.Home;
import io.regent.common.Printable;
import io.regent.metadata.PartitionId;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Where a command prints. With {@code --json}, standard output gets only the document, and progress goes to standard
 * error. One thread.
 */
public final class Output {
    /** The most entries of a list that text shows. JSON has all. */
    public static final int MAX_LISTED = 20;

    private static final String ERASE_LINE = "\r\033[K";

    /** A line that wraps cannot be rewritten, and Java does not know the terminal's width. */
    private static final int MAX_REWRITTEN_LENGTH = 79;

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;
    private boolean isLineOpen;

    public Output(PrintWriter out, PrintWriter err, boolean json) {
        this.out = out;
        this.err = err;
        this.json = json;
    }

    /** A line about the work in progress. */
    public void note(String line) {
        eraseProgress();
        (json ? err : out).println(Printable.of(line));
    }

    /** As {@link #note}, but on a terminal the next output replaces it. */
    public void progress(String line) {
        if (json || !Home.onTerminal()) {
            note(line);
            return;
        }
        out.print(ERASE_LINE + Ascii.truncate(Printable.of(line), MAX_REWRITTEN_LENGTH, "..."));
        out.flush();
        isLineOpen = true;
    }

    private void eraseProgress() {
        if (isLineOpen) {
            out.print(ERASE_LINE);
            isLineOpen = false;
        }
    }

    /**
     * Prints the command's result in the form that was requested.
     *
     * @param document maps, collections, numbers, booleans and optionals (empty is null); any other value is written as
     *     its text
     */
    public void result(List<String> lines, Map<String, ?> document) {
        if (json) {
            out.println(JsonText.of(document));
        } else {
            lines.forEach(this::note);
        }
    }

    /** The first {@link #MAX_LISTED} entries as indented lines, and how many of {@code total} are left out. */
    public static <T> List<String> listed(Collection<T> entries, int total, Function<T, String> line) {
        List<String> lines = new ArrayList<>();
        entries.stream().limit(MAX_LISTED).forEach(entry -> lines.add("  " + line.apply(entry)));
        if (total > lines.size()) {
            lines.add("  and " + (total - lines.size()) + " more");
        }
        return lines;
    }

    /** As in "broker 1" and "brokers 1,2". */
    public static String brokers(Collection<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + Joiner.on(',').join(ids);
    }

    public static int exitCode(boolean hasSucceeded) {
        return hasSucceeded ? 0 : 1;
    }

    /** The first fields of a JSON object about this partition. */
    public static Document about(PartitionId partition) {
        return Document.of("topic", partition.topic()).with("partition", partition.partition());
    }

    /** As JSON objects. */
    public static List<Document> partitions(List<PartitionId> partitions) {
        return partitions.stream().map(Output::about).toList();
    }
}
