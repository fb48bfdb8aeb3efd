package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A program of a peer that runs beside a test, which may kill it and start it again. Its output is appended to a file.
 *
 * <p>One thread. {@link #close} kills it.
 */
final class RunningPeer implements AutoCloseable {
    private static final int SHOWN_LINES = 40;

    private final ProcessBuilder builder;
    private final Path log;
    private Process process;

    RunningPeer(Path log, String peer, String mainClass, String... arguments) throws IOException {
        this.log = log;
        this.builder = PeerProcess.builder(peer, mainClass, arguments).redirectOutput(Redirect.appendTo(log.toFile()));
        this.process = builder.start();
    }

    void killAndStartAgain() throws IOException, InterruptedException {
        process.destroyForcibly().waitFor();
        process = builder.start();
    }

    /** Stops it by SIGTERM. */
    void stop() throws InterruptedException {
        process.destroy();
        awaitEnd();
    }

    /** Returns its exit code. */
    int awaitEnd() throws InterruptedException {
        assertThat(process.waitFor(ItCluster.TIMEOUT.multipliedBy(3).toSeconds(), TimeUnit.SECONDS))
                .as(log + " has ended")
                .isTrue();
        return process.exitValue();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    /** The output of all of its starts. */
    String output() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        List<String> lines = output().lines().toList();
        System.out.println("--- " + log.getFileName());
        lines.stream().skip(Math.max(0, lines.size() - SHOWN_LINES)).forEach(System.out::println);
    }
}
