package io.regent.cli.client;

import picocli.CommandLine.Option;

/**
 * {@code --execute} and {@code --dry-run} of the commands that otherwise only show what they would do. Filled by the
 * command line; one thread.
 */
public final class ExecuteOption {
    /** The last line of a preview. */
    public static final String HINT = "Nothing was changed. To make these changes, repeat the command with --execute.";

    /** The status of a change in a preview. */
    public static final String PLANNED = "planned";

    @Option(names = "--execute", description = "Make the changes. Without it, the command only shows them.")
    private boolean isGiven;

    @Option(names = "--dry-run", description = "Only show the changes (default).")
    private boolean isDryRun;

    public boolean isGiven() {
        return isGiven && !isDryRun;
    }
}
