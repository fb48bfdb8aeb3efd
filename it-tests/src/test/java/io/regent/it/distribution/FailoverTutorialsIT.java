package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.Guide;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.node.KafkaLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tutorials of the drill and of the comparison from the package's own copy of their pages. Each key line must
 * be both on the page and in the real output; a # in it stands for any number.
 */
class FailoverTutorialsIT {
    private static final long COMMAND_TIMEOUT_MINUTES = 10;

    private static final String DRILL_LINES = """
            Starting ZooKeeper and 3 brokers of Regent
            12 partitions, 3 replicas, min.insync.replicas 2
            Load: # records/s with acks=all, idempotent
            Kill 1 of 1: kill -9 broker #, the controller in epoch #, leader of # of 12 partitions
            0 ms killed broker # (kill -9 #)
            # ms noticed by a client: its connection to broker # closed
            # ms /controller deleted from ZooKeeper
            # ms elected broker #, epoch # → #
            # ms leaders moved # partitions, according to broker #
            # ms writable partition
            # ms recovered all 12 partitions accept writes
            # ms restarted broker # (pid #)
            # ms in the ISR broker #, for all of its partitions
            # ms leaders back the preferred replicas lead
            Longest wait for a write # ms
            Records lost 0
            What applications saw
            kill: as expected, writes waited up to # ms (limit: # ms)
            Nothing acknowledged was lost.
            """;

    private static final String COMPARISON_LINES = """
            Time until a new controller is elected Regent Kafka 3.9.2 ZooKeeper Kafka 4.4.0 KRaft
            Longest wait for a write Regent Kafka 3.9.2 ZooKeeper Kafka 4.4.0 KRaft
            The controller is killed # ms # ms # ms
            Regent: Nothing acknowledged was lost.
            Kafka 3.9.2 ZooKeeper: Nothing acknowledged was lost.
            Kafka 4.4.0 KRaft: Nothing acknowledged was lost.
            """;

    @TempDir
    private Path directory;

    private UnpackedPackage unpacked;

    @BeforeEach
    void unpack() throws Exception {
        unpacked = UnpackedPackage.in(directory, "my regent");
    }

    @Test
    @Tag("thorough")
    void theDrillPrintsTheTimelineThatItsTutorialExplains() throws Exception {
        List<String> commands = commands("drill");
        assertThat(commands).hasSize(1);

        // The drill's own limits are of speed, which a busy machine may miss. Its default rate would fill a core.
        String printed = run(commands.getLast() + " --expect 2m --timeout 5m --rate 48 --pause 1");

        assertShownAndPrinted(DRILL_LINES, "drill", printed);
        assertThat(page("drill")).contains("Load: 600 records/s");
        assertThat(unpacked.home().resolve("drill.html"))
                .content()
                .contains("<span>/controller</span>", "session timeout");
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void theComparisonPrintsTheResultThatItsTutorialExplains() throws Exception {
        unpacked.install(List.of("tar", "gzip"));
        String withCache = "export REGENT_CACHE_DIR=\"$PWD/cache\"; unset REGENT_JVM_OPTS; ";
        List<String> commands = commands("kraft");
        assertThat(commands).hasSize(4);

        assertThat(commands.get(1).lines()).containsExactly(fakeDownload("kafka-3.9"), fakeDownload("kafka-4"));
        assertThat(run(commands.get(2))).isEmpty();
        String comparison = commands.getFirst().replace("--rounds 3", "--rounds 1");
        String printed = run(withCache + comparison + " " + commands.getLast());

        assertShownAndPrinted(COMPARISON_LINES, "kraft", printed);
        assertThat(unpacked.home().resolve("compare.html")).content().contains("The longest wait for a write");
        assertThat(unpacked.home().resolve("compare.json")).isNotEmptyFile();
    }

    /** Packs a peer's jars as Apache packs a release, and returns the command that would download that release. */
    private String fakeDownload(String peer) throws Exception {
        Path jars = PeerProcess.libraries(peer);
        String version = KafkaLibraries.in(jars).version();
        String release = "kafka_2.13-" + version;
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve(release)).resolve("libs"), jars);
        run("tar czhf %1$s.tgz -C .. %1$s".formatted(release));
        return "curl -fO https://archive.apache.org/dist/kafka/%s/%s.tgz".formatted(version, release);
    }

    private void assertShownAndPrinted(String keyLines, String tutorial, String printed) throws IOException {
        for (String text : List.of(page(tutorial), printed)) {
            assertThat(keyLines.lines())
                    .filteredOn(line -> !pattern(line).matcher(text).find())
                    .as("the lines that are missing in:%n%s", text)
                    .isEmpty();
        }
    }

    private static Pattern pattern(String keyLine) {
        return Pattern.compile(Pattern.quote(keyLine).replace(" ", "\\E +\\Q").replace("#", "\\E[0-9,]+\\Q"));
    }

    private List<String> commands(String tutorial) throws IOException {
        return Guide.steps(page(tutorial)).stream()
                .map(step -> step.block().strip())
                .toList();
    }

    private String page(String tutorial) throws IOException {
        return Files.readString(unpacked.home().resolve("docs/tutorial/" + tutorial + ".md"));
    }

    private String run(String commands) throws Exception {
        Path output = directory.resolve("output");
        Process process = unpacked.shell(commands, output).start();
        try {
            boolean succeeded = process.waitFor(COMMAND_TIMEOUT_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0;
            String printed = Files.readString(output);
            assertThat(succeeded).as("%s%n%s", commands, printed).isTrue();
            return printed;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
