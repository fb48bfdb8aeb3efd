package io.regent.local.node;

import io.regent.admin.common.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a node as a process that outlives this command and its terminal, with its output in a log file.
 *
 * <p>Stateless; any thread. Does not wait until the node serves.
 */
public final class NodeStarter {
    private static final List<Path> DETACHERS =
            List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"), Path.of("/usr/bin/nohup"));

    private NodeStarter() {}

    /**
     * Starts the command. The process id is that of the command, not of a wrapper.
     *
     * @throws CommandFailure when it cannot be started
     */
    public static Process start(List<String> command, Path log) {
        try {
            Files.createDirectories(log.getParent());
            return new ProcessBuilder(detached(command))
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        } catch (IOException e) {
            throw new CommandFailure("cannot start " + command.get(0) + ": " + e.getMessage(), e);
        }
    }

    /** Returns the command for a session of its own, which Ctrl-C and the end of the terminal do not reach. */
    public static List<String> detached(List<String> command) {
        List<String> detached = new ArrayList<>();
        // Each of these programs execs the command.
        DETACHERS.stream().filter(Files::isExecutable).findFirst().ifPresent(path -> detached.add(path.toString()));
        detached.addAll(command);
        return detached;
    }
}
