package io.regent.cli.common;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Processes that Linux kills when the thread ends that has started them. So even a command that is killed itself with SIGKILL leaves
 * none behind, also none that stands still.
 *
 * <p>Any thread.
 */
public final class BoundProcess {
    private static final List<String> BOUND = List.of("setpriv", "--pdeathsig", "KILL");
    private static final long CHECK_TIMEOUT_S = 10;
    private static final boolean POSSIBLE = isPossible();

    private BoundProcess() {}

    /** The command that runs this one bound; itself where the system cannot bind processes. */
    public static List<String> command(List<String> command) {
        return POSSIBLE ? bound(command) : command;
    }

    private static boolean isPossible() {
        try {
            Process process = new ProcessBuilder(bound(List.of("true")))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(CHECK_TIMEOUT_S, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static List<String> bound(List<String> command) {
        return Stream.concat(BOUND.stream(), command.stream()).toList();
    }
}
