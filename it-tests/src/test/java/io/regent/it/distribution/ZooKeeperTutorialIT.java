package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.regent.it.fixtures.Guide;
import io.regent.it.fixtures.Guide.Step;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.FreePorts;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the numbered steps of the package's own copy of the tutorial as one script, on other ports. */
@Tag("thorough")
class ZooKeeperTutorialIT {
    private static final Pattern PORT = Pattern.compile("\\b(2181|909[234])\\b");
    private static final List<String> RECORDS = List.of("alice:tea", "bob:coffee", "carol:juice", "dave:water");

    /** After a failed command the shell kills the servers itself, since they are nobody's descendants once it ends. */
    private static final String PREAMBLE = """
            set -e
            trap '[ $? = 0 ] || kill -9 $(cat data/tutorial/*.pid)' EXIT
            """;

    /** A pause of a busy machine must not cause a further election. The kill is detected without these timeouts. */
    private static final String TIMES = """
            zookeeper.session.timeout.ms=40000
            regent.failure.silence.timeout.ms=30000
            regent.failure.disk.stall.timeout.ms=30000
            """;

    private final Map<String, Integer> ports =
            Maps.toMap(List.of("2181", "9092", "9093", "9094"), port -> TestPorts.next());

    @TempDir
    private Path directory;

    @Test
    void theStepsPrintWhatThePageShowsAndLeaveNothingBehind() throws Exception {
        UnpackedPackage unpacked = UnpackedPackage.in(directory, "my regent")
                .install(List.of("grep", "head", "mkdir", "rm", "sleep", "sort"));
        adapt(unpacked.home().resolve("conf"));
        String page = Files.readString(unpacked.home().resolve("docs/tutorial/zookeeper.md"));
        List<Step> steps = Guide.steps(page.substring(0, page.indexOf("## If a port is taken")));
        assertKeyLines(steps.stream().map(Step::output).collect(Collectors.joining()));

        assertKeyLines(run(unpacked, steps.stream().map(Step::block).collect(Collectors.joining())));

        assertThat(unpacked.home().resolve("data")).isEmptyDirectory();
        assertThat(ports.values()).allMatch(FreePorts::isFree);
    }

    private static void assertKeyLines(String output) {
        String first = winner(output, 1);
        String second = winner(output, 2);
        assertThat(second).isNotEqualTo(first);
        for (String id : List.of("1", "2", "3")) {
            assertThat(output).contains("Broker " + id + " serves on");
            assertThat(output).contains(standingBy(id, id.equals(first) ? second : first));
        }
        assertThat(output)
                .containsSubsequence(
                        "ZooKeeper serves on",
                        "{\"version\":2,\"brokerid\":" + first + ",\"timestamp\":",
                        "Healthy: 3 live brokers, controller " + first + ", 0 partitions",
                        "Created topic orders: 3 partitions, replication factor 3.",
                        "Wrote 3 records to orders.",
                        "Killed broker " + first,
                        "controller " + first + " is suspected; replacing it",
                        "id=" + second + " epoch=2] announced to",
                        "Wrote 1 record to orders.",
                        standingBy(first, second),
                        "in sync and leading again: broker " + first,
                        "Healthy: 3 live brokers, controller " + second + ", 53 partitions",
                        "1 of 1 done",
                        "1 of 1 done",
                        "replication factor 2 to 3");
        assertThat(output).doesNotContain(" 0 B of 0 B");
        assertThat(output).as("the leader and replicas of the moved partition").containsPattern("(?m)^0 +3 +3,2 ");

        // With unreplicated offsets, the group would still survive two kills of three by luck.
        assertThat(output).doesNotContain("has only one replica");
        int move = output.indexOf("Stored plan");
        assertThat(records(output.substring(0, move)))
                .as("read by the group")
                .containsExactlyInAnyOrderElementsOf(RECORDS);
        assertThat(records(output.substring(move)))
                .as("read after the move")
                .containsExactlyInAnyOrderElementsOf(RECORDS);
    }

    private static String winner(String output, int epoch) {
        return Pattern.compile("id=(\\d) epoch=" + epoch + "] elected in")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("No broker has won epoch " + epoch + ":\n" + output))
                .group(1);
    }

    private static String standingBy(String loser, String winner) {
        return "[Controller id=" + loser + "] standing by: /controller is held by broker " + winner;
    }

    private static List<String> records(String output) {
        return output.lines().filter(RECORDS::contains).toList();
    }

    private void adapt(Path conf) throws IOException {
        for (String server : List.of("zookeeper", "broker-1", "broker-2", "broker-3")) {
            Path file = conf.resolve(server + ".properties");
            Files.writeString(file, onTestPorts(Files.readString(file)));
            if (server.startsWith("broker")) {
                Files.writeString(file, TIMES, StandardOpenOption.APPEND);
            }
        }
    }

    private String onTestPorts(String text) {
        return PORT.matcher(text).replaceAll(port -> ports.get(port.group()).toString());
    }

    private String run(UnpackedPackage unpacked, String commands) throws Exception {
        Path output = directory.resolve("output");
        Process shell = unpacked.shell(PREAMBLE + onTestPorts(commands), output).start();
        try {
            boolean ended = shell.waitFor(5 * ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            String printed = Files.readString(output);
            assertThat(ended).as("the script has ended:%n%s", printed).isTrue();
            assertThat(shell.exitValue())
                    .as("the exit code after:%n%s", printed)
                    .isZero();
            return printed;
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }
}
