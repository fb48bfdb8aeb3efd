package io.regent.lab.drill.system;

import io.regent.local.process.Processes;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A network namespace of Linux. It has no name, and lasts as long as a child process that ends with this JVM. So the
 * namespace and its devices go with the JVM, however that ends.
 *
 * <p>One thread.
 */
final class Namespace implements AutoCloseable {
    private final Process holder;

    /** @throws IOException where the user may not make one, or a program for it is missing */
    Namespace() throws IOException {
        holder = Processes.startPiped(List.of("unshare", "--net", "sh", "-c", "ip link set lo up && echo && exec cat"));
        if (holder.getInputStream().read() < 0) {
            throw new IOException("cannot make a network namespace");
        }
    }

    /** The process by which {@code ip} finds it. */
    long pid() {
        return holder.pid();
    }

    /** The command that runs this one in the namespace, as the same process. */
    List<String> enter(List<String> command) {
        return Stream.concat(Stream.of("nsenter", "--net", "--target", Long.toString(pid())), command.stream())
                .toList();
    }

    /** As {@link #runOutside}, but in the namespace. */
    void run(String... lines) throws IOException {
        execute(enter(shell(lines)));
    }

    /**
     * Runs lines of the shell in the network of this JVM. They must hold no text from users.
     *
     * @throws IOException with the output, when one of them fails
     */
    static void runOutside(String... lines) throws IOException {
        execute(shell(lines));
    }

    private static List<String> shell(String... lines) {
        return List.of("sh", "-ec", String.join("\n", lines));
    }

    private static void execute(List<String> command) throws IOException {
        Processes.Result result = Processes.run(command, Processes.UTILITY_TIMEOUT);
        if (!result.succeeded()) {
            throw new IOException(command.getLast() + ": " + result.output());
        }
    }

    @Override
    public void close() {
        Processes.awaitExit(holder.destroyForcibly());
    }
}
