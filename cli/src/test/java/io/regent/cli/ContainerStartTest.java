package io.regent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Tables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code dist/container/start} runs in a container, with a {@code regent} that only prints its arguments and saves its environment. */
class ContainerStartTest {
    private static final Path SCRIPT = Path.of("..", "dist", "container", "start");
    private static final List<String> BROKER = List.of("broker", "/opt/regent/server.properties");

    @TempDir
    private Path directory;

    @Test
    void withoutVariablesTheFileSaysAll() throws Exception {
        assertThat(start(Map.of())).isEqualTo(BROKER);
    }

    @Test
    void variablesAreKeysOfTheBroker() throws Exception {
        assertThat(overrides(Map.of(
                        "KAFKA_LOG_RETENTION_MS", "1000",
                        "KAFKA_BROKER_RACK", "row 1, *",
                        "KAFKA_ONE__WORD___HYPHEN", "$HOME")))
                .containsExactlyInAnyOrder("log.retention.ms=1000", "broker.rack=row 1, *", "one_word-hyphen=$HOME");
    }

    @Test
    void optionsOfTheJvmAndOfLog4jAreNoKeys() throws Exception {
        assertThat(overrides(Map.of(
                        "KAFKA_HEAP_OPTS", "-Xmx1g", "KAFKA_JMX_PORT", "9999", "KAFKA_LOG4J_LOGGERS", "kafka=INFO")))
                .isEmpty();
    }

    @Test
    void theBrokerListensOnThePortsThatItAdvertises() throws Exception {
        String advertised = "INSIDE://broker1:9092,OUTSIDE://[2001:db8::1]:19092";
        assertThat(overrides(Map.of("KAFKA_ADVERTISED_LISTENERS", advertised)))
                .containsExactlyInAnyOrder(
                        "advertised.listeners=" + advertised, "listeners=INSIDE://:9092,OUTSIDE://:19092");
        assertThat(overrides(Map.of("KAFKA_ADVERTISED_LISTENERS", advertised, "KAFKA_LISTENERS", "INSIDE://:1")))
                .contains("listeners=INSIDE://:1");
    }

    @Test
    void everyPromisedVariableHasItsEffect() {
        assertThat(Tables.lines(getClass(), "container-variables.txt")).allSatisfy(line -> {
            List<List<String>> columns = Stream.of(line.split(" \\| ", -1))
                    .map(column -> column.equals("-") ? List.<String>of() : List.of(column.split(" ", -1)))
                    .toList();
            String[] variable = columns.get(0).get(0).split("=", 2);

            assertThat(overrides(Map.of(variable[0], variable[1]))).containsExactlyInAnyOrderElementsOf(columns.get(1));
            assertThat(Files.readAllLines(directory.resolve("regent.env")))
                    .map(String::strip)
                    .containsAll(columns.get(2));
        });
    }

    @Test
    void argumentsAreAnotherCommand() throws Exception {
        assertThat(start(
                        Map.of("KAFKA_BROKER_ID", "1", "REGENT_CONTAINER_ROOT", directory.toString()),
                        "drill",
                        "--kills",
                        "2"))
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
        assertThat(start(
                        Map.of("REGENT_CONTAINER_ROOT", directory.toString()),
                        "kafka-server-start.sh",
                        "my.properties"))
                .containsExactly("broker", "my.properties");
    }

    private List<String> overrides(Map<String, String> environment) throws Exception {
        List<String> arguments = start(environment);
        assertThat(arguments).startsWith(BROKER.toArray(String[]::new));
        List<String> overrides = new ArrayList<>();
        for (int i = BROKER.size(); i < arguments.size(); i += 2) {
            assertThat(arguments.get(i)).isEqualTo("--override");
            overrides.add(arguments.get(i + 1));
        }
        return overrides;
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
        builder.environment().putAll(environment);
        Process process = builder.start();
        List<String> lines = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        assertThat(process.waitFor()).as(lines.toString()).isZero();
        return lines;
    }
}
