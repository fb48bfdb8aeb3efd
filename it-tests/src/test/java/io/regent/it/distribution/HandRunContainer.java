package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.common.Home;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.node.RegentJvm;
import io.regent.local.process.Processes;
import io.regent.testing.InvariantCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The image's scripts, run as processes with a directory that stands for {@code /}. One thread; {@link #close} kills
 * the server.
 */
final class HandRunContainer implements AutoCloseable {

    static final Path SCRIPTS = Home.directory().resolve("dist/container");

    private final Path root;
    private final Map<String, String> variables = new HashMap<>();
    private Process server;

    /** @param variables each as NAME=VALUE */
    HandRunContainer(Path root, String... variables) throws IOException {
        this.root = root;
        Stream.of(variables).map(each -> each.split("=", 2)).forEach(pair -> this.variables.put(pair[0], pair[1]));
        List<String> options = new ArrayList<>(InvariantCheck.JVM_OPTIONS);
        options.addAll(List.of(
                "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dregent.home=" + Home.directory()));
        String java = RegentJvm.command(options).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        Path regent = write(
                "path/regent",
                "#!/bin/sh\nexport JAVA_TOOL_OPTIONS=\"$KAFKA_OPTS\"\n[ -n \"$KAFKA_OPTS\" ] || unset JAVA_TOOL_OPTIONS\nexec "
                        + java + " \"$@\"\n");
        assertThat(regent.toFile().setExecutable(true)).isTrue();
        write("opt/regent/server.properties", Files.readString(SCRIPTS.resolve("server.properties")));
        write("proc/self/mountinfo", "");
        Files.createDirectories(root.resolve("data"));
        Files.createDirectories(root.resolve("dev/shm"));
        this.variables.put("PATH", regent.getParent() + ":/usr/bin:/bin");
        this.variables.put("REGENT_CONTAINER_ROOT", root.toString());
    }

    HandRunContainer mount(String point) throws IOException {
        Files.createDirectories(Path.of(root + point));
        Files.writeString(
                root.resolve("proc/self/mountinfo"), "3 1 8:1 /source " + point + " rw\n", StandardOpenOption.APPEND);
        return this;
    }

    void set(String variable, String value) {
        variables.put(variable, value);
    }

    Path path(String file) {
        return root.resolve(file);
    }

    Path write(String file, String text) throws IOException {
        Files.createDirectories(path(file).getParent());
        return Files.writeString(path(file), text);
    }

    HandRunContainer start(String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(entryPoint(arguments))
                .redirectErrorStream(true)
                .redirectOutput(path("log").toFile());
        builder.environment().clear();
        builder.environment().putAll(variables);
        server = builder.start();
        return this;
    }

    /** Runs the entry point with a command, beside the server. */
    PeerProcess.Result run(String... arguments) throws IOException, InterruptedException {
        return PeerProcess.run(entryPoint(arguments), variables, "");
    }

    PeerProcess.Result shell(String commands) throws IOException, InterruptedException {
        return run("sh", "-ec", commands);
    }

    PeerProcess.Result health(String... probe) throws IOException, InterruptedException {
        return PeerProcess.run(
                Stream.concat(Stream.of(SCRIPTS.resolve("health").toString()), Stream.of(probe))
                        .toList(),
                variables,
                "");
    }

    /** Waits until the health check prints this. */
    PeerProcess.Result awaitHealth(String text, String... probe) {
        return Awaitility.await()
                .atMost(ItCluster.TIMEOUT.multipliedBy(2))
                .failFast(() -> assertThat(server.isAlive()).as(log()).isTrue())
                .until(() -> health(probe), result -> result.output().contains(text));
    }

    void awaitHealthy() {
        awaitHealth(" serves").succeeded();
    }

    void awaitInSync() {
        awaitHealth("has joined", "in-sync").succeeded();
        awaitHealth("responds", "live").succeeded();
    }

    String log() throws IOException {
        return Files.readString(path("log"));
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop() throws InterruptedException {
        server.destroy();
        var _ = awaitExitCode();
    }

    int awaitExitCode() throws InterruptedException {
        assertThat(server.waitFor(ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return server.exitValue();
    }

    private static List<String> entryPoint(String... arguments) {
        return Stream.concat(Stream.of(SCRIPTS.resolve("start").toString()), Stream.of(arguments))
                .toList();
    }

    @Override
    public void close() {
        if (server != null) {
            Processes.awaitExit(server.destroyForcibly());
        }
    }
}
