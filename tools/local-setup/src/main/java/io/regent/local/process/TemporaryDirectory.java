package io.regent.local.process;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Utils;

/**
 * A directory that is deleted when it is closed, and also when this JVM is killed: a shell waits for the end of a pipe
 * that only this JVM holds.
 *
 * <p>Any thread.
 */
public final class TemporaryDirectory implements AutoCloseable {
    /** It deletes twice, as processes that die with the JVM may write for another moment. */
    private static final String SCRIPT =
            "trap '' HUP INT TERM; read -r line; rm -rf -- \"$0\"; sleep 2; rm -rf -- \"$0\"";

    /** In a session of its own the shell outlives a kill of the whole process group. */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private final Path path;
    private final Process shell;

    /** @throws CommandFailure when it cannot be created */
    public TemporaryDirectory(String prefix) {
        path = parent().resolve(prefix + Long.toHexString(new SecureRandom().nextLong()));
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, path.toString()));
        if (Files.isExecutable(SETSID)) {
            command.addFirst(SETSID.toString());
        }
        try {
            // The shell starts first, so that the directory never exists without it.
            shell = Processes.startPiped(command);
        } catch (IOException e) {
            throw new CommandFailure("cannot start a shell: " + e.getMessage(), e);
        }
        try {
            Files.createDirectory(
                    path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            endShell();
            throw new CommandFailure("cannot create a temporary directory: " + e.getMessage(), e);
        }
    }

    /** The parent of all temporary directories. */
    public static Path parent() {
        return Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    }

    public Path path() {
        return path;
    }

    /** Lets it outlive this JVM, unless it is closed. */
    public void keep() {
        endShell();
    }

    private void endShell() {
        Processes.awaitExit(shell.destroyForcibly());
    }

    @Override
    public void close() {
        try {
            Utils.delete(path.toFile());
        } catch (IOException e) {
            throw new CommandFailure("cannot delete " + path + ": " + e.getMessage(), e);
        }
        endShell();
    }
}
