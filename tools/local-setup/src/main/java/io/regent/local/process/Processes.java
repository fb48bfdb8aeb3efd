package io.regent.local.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs other programs; only nodes are started elsewhere. Any thread.
 *
 * <p>A {@code run} that times out or is interrupted kills the process and throws an {@link IOException}: a
 * {@link TimedOutException}, or an {@link InterruptedIOException} with the thread's interrupt flag set.
 */
public final class Processes {

    /**
     * The timeout for system utilities such as {@code ps}, which need milliseconds unless the machine is overloaded.
     */
    public static final Duration UTILITY_TIMEOUT = Duration.ofSeconds(30);

    private static final List<Path> NICE = List.of(Path.of("/usr/bin/nice"), Path.of("/bin/nice"));

    private Processes() {}

    /** @param output standard output and standard error, without surrounding white space */
    public record Result(int exitCode, String output) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    /** The process did not exit in time and was killed. */
    public static final class TimedOutException extends IOException {
        private static final long serialVersionUID = 1L;

        TimedOutException(String message) {
            super(message);
        }
    }

    /** Runs a command whose output fits into a pipe's buffer: a few kilobytes. */
    public static Result run(List<String> command, Duration timeout) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream output = process.getInputStream()) {
            int exitCode = await(process, command, timeout);
            return new Result(exitCode, new String(output.readAllBytes(), StandardCharsets.UTF_8).strip());
        }
    }

    /**
     * Runs a command with its output in a file, and returns its exit code. For commands that print a lot, or that leave
     * a process in the background, which must not depend on a pipe to this JVM.
     *
     * @param environment variables to add to those of this process
     */
    public static int run(List<String> command, Map<String, String> environment, Path log, Duration timeout)
            throws IOException {
        ProcessBuilder builder = loggingTo(log, command);
        builder.environment().putAll(environment);
        return await(builder.start(), command, timeout);
    }

    /**
     * Starts a helper whose standard input and output are pipes to this JVM, so that it reads the end of its input when
     * this JVM dies. Its standard error is discarded.
     */
    public static Process startPiped(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Starts a {@link #bound} command with its output in a file. */
    public static Process startBound(List<String> command, Path log) throws IOException {
        return loggingTo(log, bound(command)).start();
    }

    /**
     * Starts a command at the lowest priority, without input or output, so that it can outlive this JVM. The process
     * stays in this session: Linux may give each session an equal share of the processors, whatever the priorities
     * within it are.
     */
    public static void startInBackground(List<String> command) throws IOException {
        Stream<String> nice = NICE.stream()
                .filter(Files::isExecutable)
                .limit(1)
                .flatMap(program -> Stream.of(program.toString(), "-n", "19"));
        new ProcessBuilder(Stream.concat(nice, command.stream()).toList())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .getOutputStream()
                .close();
    }

    /**
     * Wraps a command so that Linux kills its process, even a stopped one, when the thread that started it ends, also
     * by SIGKILL. Returns the command unchanged on a system that cannot do this.
     */
    public static List<String> bound(List<String> command) {
        return Binding.SUPPORTED ? Binding.wrap(command) : command;
    }

    /** Waits for the end of a process, even if the thread is interrupted, and returns its exit code. */
    public static int awaitExit(Process process) {
        // After the end, onExit() would wait for any other process or thread that has got the same pid.
        if (process.isAlive()) {
            process.onExit().join();
        }
        return process.exitValue();
    }

    private static ProcessBuilder loggingTo(Path log, List<String> command) {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    }

    private static int await(Process process, List<String> command, Duration timeout) throws IOException {
        try {
            if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue();
            }
            process.destroyForcibly();
            throw new TimedOutException(command.getFirst() + " did not exit within " + timeout.toSeconds() + " s");
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + command.getFirst());
        }
    }

    /** The check is in a separate class, so that only commands that bind a process pay for it. */
    private static final class Binding {
        static final boolean SUPPORTED = isSupported();

        static List<String> wrap(List<String> command) {
            return Stream.concat(Stream.of("setpriv", "--pdeathsig", "KILL"), command.stream())
                    .toList();
        }

        private static boolean isSupported() {
            try {
                return run(wrap(List.of("true")), UTILITY_TIMEOUT).succeeded();
            } catch (IOException e) {
                return false;
            }
        }
    }
}
