package io.regent.cli.common;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Home;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.common.Printable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code --dry-run} and {@code --execute} of the commands that act when neither is given. Filled by the command line;
 * one thread.
 */
public final class DryRunOption {
    /** The last line of a dry run. */
    public static final String HINT =
            "Nothing was changed. To make these changes, give --execute instead of --dry-run.";

    @Option(names = "--execute", description = "Make the changes (default), and do not ask for confirmation.")
    private boolean isConfirmed;

    @Option(names = "--dry-run", description = "Only show the changes.")
    private boolean isGiven;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    public boolean isGiven() {
        return isGiven;
    }

    /** Prints a command's result, and marks that of a dry run in both forms. */
    public void print(Output output, List<String> lines, Map<String, ?> document) {
        if (!isGiven) {
            output.result(lines, document);
            return;
        }
        Document marked = Document.of("dryRun", true);
        document.forEach(marked::with);
        output.result(Stream.concat(lines.stream(), Stream.of(HINT)).toList(), marked);
    }

    /**
     * Says what is about to be deleted. A person at a terminal must agree, unless one of the options has decided.
     *
     * @throws CommandFailure on any answer but yes
     */
    public void confirmDeletion(Collection<String> subjects, Output output) {
        if (isGiven || subjects.isEmpty()) {
            return;
        }
        if (isConfirmed || !Home.isInteractive()) {
            subjects.forEach(subject -> output.note("Deleting " + subject + "."));
            return;
        }
        PrintWriter err = spec.commandLine().getErr();
        subjects.forEach(subject -> err.println("This deletes " + Printable.of(subject) + "."));
        err.print("It cannot be undone. Continue? [y/N] ");
        err.flush();
        if (!readsYes()) {
            throw new CommandFailure("nothing was deleted; answer yes, or give --execute");
        }
    }

    private static boolean readsYes() {
        try {
            String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException e) {
            throw new CommandFailure("cannot read the answer, so nothing was deleted: " + e.getMessage(), e);
        }
    }
}
