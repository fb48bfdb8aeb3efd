package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.node.RegentJvm;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program in a process of its own, with its own class path, and returns its output.
 *
 * <p>Stateless; any thread. A program that does not end in time is killed, and the test fails.
 */
final class PeerProcess {

    /** Shorter than a test's limit, so that the program's output is reported. */
    private static final long TIMEOUT_S = 600;

    private static final Path PEERS = Path.of(System.getProperty("regent.peers", "peers"));

    /** The exit code of a program, and its standard output and error. */
    record Result(int exitCode, String output) {
        /** The output; fails the test unless the exit code is 0. */
        String succeeded() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }
    }

    private PeerProcess() {}

    /** The directory with a peer's jars. */
    static Path libraries(String peer) {
        Path libraries = PEERS.resolve(peer).resolve("target").resolve("lib").toAbsolutePath();
        if (!Files.isDirectory(libraries)) {
            throw new IllegalStateException("there is no peer in " + libraries + ": build the whole project first");
        }
        return libraries;
    }

    /** Runs a main class with a peer's jars and this module's test classes. */
    static Result java(String peer, String mainClass, String... arguments) throws IOException, InterruptedException {
        return java(peer, List.of(), mainClass, arguments);
    }

    /** The same, with further options of the JVM. */
    static Result java(String peer, List<String> jvm, String mainClass, String... arguments)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(jvm);
        options.addAll(peerOptions(peer, mainClass));
        return run(command(options, arguments), "");
    }

    /** As {@link #java}, but returns at once: the caller reads the output and ends the process. */
    static Process start(String peer, String mainClass, String... arguments) throws IOException {
        return builder(peer, mainClass, arguments).start();
    }

    /** What {@link #start} starts. */
    static ProcessBuilder builder(String peer, String mainClass, String... arguments) {
        return new ProcessBuilder(command(peerOptions(peer, mainClass), arguments)).redirectErrorStream(true);
    }

    /** The directory with the classes and resources of the tests. */
    static Path testClasses() {
        URL location = PeerProcess.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString()));
    }

    private static List<String> peerOptions(String peer, String mainClass) {
        String classPath = libraries(peer) + "/*:" + testClasses();
        List<String> options = new ArrayList<>(MixedLauncher.SMALL_JVM);
        options.addAll(KafkaArchive.optionsFor(peer));
        options.addAll(List.of("-cp", classPath, mainClass));
        return options;
    }

    /** Runs the regent command as {@code bin/regent} does. It has to succeed; returns its output. */
    static String regent(String... arguments) throws IOException, InterruptedException {
        return regent(Map.of(), arguments);
    }

    /** The same, with additional environment variables, which the started nodes inherit. */
    static String regent(Map<String, String> environment, String... arguments)
            throws IOException, InterruptedException {
        return run(regentCommand(List.of(), arguments), environment, "").succeeded();
    }

    /** The command line of the regent command, with these further options of the JVM. */
    static List<String> regentCommand(List<String> jvm, String... arguments) {
        NodeArguments.use();
        List<String> options = new ArrayList<>(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        options.addAll(jvm);
        return RegentJvm.command(options, arguments);
    }

    private static List<String> command(List<String> options, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a command with this text as its standard input. */
    static Result run(List<String> command, String input) throws IOException, InterruptedException {
        return run(command, Map.of(), input);
    }

    /** The same, with additional environment variables. */
    static Result run(List<String> command, Map<String, String> environment, String input)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        CompletableFuture<String> output = CompletableFuture.supplyAsync(() -> {
            try {
                return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                return "its output could not be read: " + e;
            }
        });
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
            throw new IllegalStateException(
                    command + " did not end within " + TIMEOUT_S + " s; it printed: " + output.join());
        }
        return new Result(process.exitValue(), output.join());
    }
}
