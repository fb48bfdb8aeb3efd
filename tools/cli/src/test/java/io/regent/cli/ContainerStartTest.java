package io.regent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code dist/container/start} runs in a container, with a {@code regent} that only prints its arguments and saves
 * its environment.
 */
class ContainerStartTest {
    private static final Path SCRIPT = Path.of("../..", "dist", "container", "start");

    @TempDir
    private Path directory;

    @Test
    void noValueOfAVariableAppearsInTheArguments() throws Exception {
        assertThat(start(Map.of("KAFKA_BROKER_ID", "1", "KAFKA_PLUGIN_TOKEN", "s3cret")))
                .containsExactly("broker", directory + "/opt/regent/server.properties");
    }

    @Test
    void argumentsAreAnotherCommand() throws Exception {
        assertThat(start(Map.of("KAFKA_BROKER_ID", "1"), "drill", "--kills", "2"))
                .containsExactly("drill", "--kills", "2");
    }

    @Test
    void argumentsMayBeAnyProgram() throws Exception {
        assertThat(start(Map.of(), "sh", "-c", "echo one && kafka-topics.sh --list"))
                .containsExactly("one", "container", "--", "kafka-topics.sh", "--list");
    }

    @Test
    void aToolOfKafkaIsFoundUnderAnyPath() throws Exception {
        assertThat(start(Map.of(), "/opt/bitnami/kafka/bin/kafka-topics.sh", "--list"))
                .containsExactly("container", "--", "kafka-topics.sh", "--list");
    }

    @Test
    void kafkasScriptForABrokerStartsRegents() throws Exception {
        assertThat(start(Map.of(), "kafka-server-start.sh", "my.properties"))
                .containsExactly("broker", "my.properties");
        assertThat(directory.resolve("regent.env"))
                .as("the broker takes no keys from variables")
                .content()
                .doesNotContain("REGENT_CONTAINER_ROOT");
    }

    @Test
    void aRestartedContainerIsAliveAtOnceAndForgetsThatItWasInSync() throws Exception {
        Path reports = Files.createDirectories(directory.resolve("dev/shm"));
        Files.writeString(
                reports.resolve("regent-in-sync"), ProcessHandle.current().pid() + " running\n");
        String probes =
                "for probe in live in-sync other; do " + SCRIPT.resolveSibling("health") + " $probe || echo $?; done";

        assertThat(start(Map.of("CUSTOM_INIT_SCRIPT", probes)))
                .startsWith("The process runs", "No server has started", "1", "Usage: health [live | in-sync]", "2");
    }

    @Test
    void bitnamisJobCanWaitForAPortAndWriteItsClientsFile() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String job = """
                    wait-for-port --host=127.0.0.1 --state=inuse --timeout=120 $PORT
                    wait-for-port --host 127.0.0.1 --state free --timeout 0 $PORT 2>/dev/null || echo $?
                    wait-for-port --state=open $PORT 2>/dev/null || echo $?
                    . ../../dist/container/libkafka.sh
                    ! is_empty_value "$UNSET" && echo wrong
                    kafka_common_conf_set "$FILE" word 'a "%s" &'
                    grep . "$FILE"
                    """;

            assertThat(start(
                            Map.of("PORT", Integer.toString(broker.getLocalPort()), "FILE", directory + "/client"),
                            "bash",
                            "-ec",
                            job))
                    .containsExactly("1", "2", "word=a \"%s\" &");
        }
    }

    @Test
    void theImageTheChartAndTheExamplesHaveTheVersionOfTheProject() throws Exception {
        String version =
                Files.readString(Path.of("../../pom.xml")).replaceFirst("(?s).*?<revision>(.*?)</revision>.*", "$1");

        assertThat(Files.readAllLines(SCRIPT.resolveSibling("Containerfile"))).contains("ARG VERSION=" + version);
        assertThat(Files.readAllLines(Path.of("../../dist/helm/regent/Chart.yaml")))
                .contains("version: " + version, "appVersion: \"" + version + "\"");
        for (String example : List.of("example", "spring-example")) {
            assertThat(Path.of("../../testkit", example, "pom.xml"))
                    .content()
                    .contains("<version>" + version + "</version>");
        }
    }

    @Test
    void theGuideShowsTheTestedExampleForTestcontainers() throws Exception {
        String example = Files.readString(Path.of("../../dist/image-tests/src/test/java/example/RegentContainer.java"));

        assertThat(Path.of("../../docs/guide/container.md"))
                .content(UTF_8)
                .contains(example.substring(example.indexOf("class ")));
    }

    private List<String> start(Map<String, String> environment, String... arguments) throws Exception {
        Path regent =
                Files.writeString(directory.resolve("regent"), "#!/bin/sh\nenv > \"$0.env\"\nprintf '%s\\n' \"$@\"\n");
        assertThat(regent.toFile().setExecutable(true)).isTrue();
        List<String> command = new ArrayList<>(List.of("/bin/sh", SCRIPT.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", directory + ":/usr/bin:/bin");
        builder.environment().put("REGENT_CONTAINER_ROOT", directory.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        List<String> lines = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor()).as(lines.toString()).isZero();
        return lines;
    }
}
