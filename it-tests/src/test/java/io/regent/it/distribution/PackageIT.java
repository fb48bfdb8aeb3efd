package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import io.regent.admin.common.Home;
import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.node.RegentJvm;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipOutputStream;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The package runs where there are a Java runtime and a few POSIX tools, and writes nothing beside itself. */
@Tag("thorough")
class PackageIT {

    /** As every JVM that SIGTERM ends. */
    private static final int ENDED_BY_SIGTERM = 143;

    private static final String ARCHIVE = "glob:**.classes";

    @TempDir
    private static Path directory;

    private static UnpackedPackage installed;
    private static Path regent;
    private static List<String> unpacked;

    @BeforeAll
    static void unpack() throws Exception {
        installed = UnpackedPackage.in(directory, "read only");
        Path home = installed.home();
        PeerProcess.run(List.of("chmod", "-R", "a-w", home.toString()), "").succeeded();
        regent = home.resolve("bin/regent");
        unpacked = files();
    }

    /** The tests may run as root, who can write everywhere; so the files are compared as well. */
    @AfterAll
    static void nothingHasChanged() throws Exception {
        assertThat(files()).isEqualTo(unpacked);
        PeerProcess.run(List.of("chmod", "-R", "u+w", directory.toString()), "").succeeded();
    }

    private static List<String> files() throws IOException {
        try (Stream<Path> files = Files.walk(regent.getParent().getParent())) {
            return files.map(file -> file + " " + file.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void itNamesItsVersionItsCommitAndItsJava() throws Exception {
        Path output = directory.resolve("version");
        assertThat(start(output, "--version").waitFor()).isZero();
        assertThat(output)
                .content()
                .matches("regent \\d\\S+ \\(commit [^)]+\\), Java " + System.getProperty("java.version") + "\\R");
    }

    @Test
    void itsSbomHasEveryJarAndTheLibrariesInsideThem() throws IOException {
        JsonNode sbom = new ObjectMapper()
                .readTree(installed.home().resolve("sbom.cdx.json").toFile());
        List<String> hashes = new ArrayList<>();
        try (Stream<Path> jars = Files.list(installed.home().resolve("lib"))) {
            for (Path jar : jars.toList()) {
                hashes.add(Hashing.sha256().hashBytes(Files.readAllBytes(jar)).toString());
            }
        }

        assertThat(sbom.findValuesAsText("content")).containsExactlyInAnyOrderElementsOf(hashes);
        assertThat(String.join(" ", sbom.findValuesAsText("purl")))
                .contains("/kafka-clients@3.9", "/kafka-clients@4.", "/boringssl@", "/zstd@");
    }

    @Test
    void itHasNoticesAndLicencesFromTheJarsAndForJarsThatLackThem() {
        assertThat(installed.home().resolve("NOTICE")).content().contains("Apache Commons IO", "Apache ZooKeeper");
        assertThat(installed.home().resolve("THIRD-PARTY-LICENSES"))
                .content()
                .contains("in BoringSSL", "Luben Karavelov", "Eclipse Public License");
    }

    @Test
    void itsBuildRefusesALibraryWithoutAKnownLicence(@TempDir Path own) throws Exception {
        Path jar = own.resolve("stranger-1.0.jar");
        new ZipOutputStream(Files.newOutputStream(jar)).close();
        Path list = Files.writeString(own.resolve("list"), "   org.example:stranger:jar:1.0:compile:" + jar + "\n");

        PeerProcess.Result result = PeerProcess.run(
                List.of(
                        RegentJvm.currentJava(),
                        "-XX:TieredStopAtLevel=1",
                        Home.directory().resolve("dist/licenses/Notices.java").toString(),
                        Home.directory().toString(),
                        "io.regent:regent:1.0",
                        "application",
                        list.toString(),
                        own.toString()),
                "");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("org.example:stranger:1.0 has no known licence");
    }

    @Test
    void itsBrokerServesUntilSigterm() throws Exception {
        int port = TestPorts.next();
        try (TestingServer zooKeeper = new TestingServer(TestPorts.next(), true)) {
            Path log = directory.resolve("log");
            Process broker = start(
                    log,
                    "broker",
                    "--override=listeners=PLAINTEXT://127.0.0.1:" + port,
                    "--override=zookeeper.connect=" + zooKeeper.getConnectString(),
                    "--override=log.dirs=" + directory.resolve("data"));
            try {
                Awaitility.await("a broker that answers")
                        .atMost(ItCluster.TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> Files.readString(log).contains("serves on") && serves(port));
                broker.destroy();
                assertThat(broker.waitFor(ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(broker.exitValue()).isEqualTo(ENDED_BY_SIGTERM);
            } finally {
                broker.destroyForcibly();
                // Shown if the test has failed.
                System.out.println(Files.readString(log));
            }
        }
    }

    @Tag("long")
    @Test
    void aFirstClusterDoesNotWaitForTheArchiveAndThePackageRunsWithItAfterAMove(@TempDir Path own) throws Exception {
        UnpackedPackage before = UnpackedPackage.in(own, "before");
        Path cache = own.resolve("cache");
        String cluster = "--dir=" + own.resolve("cluster");
        try {
            String printed = runWithCache(
                    before,
                    cache,
                    "cluster",
                    "up",
                    cluster,
                    "--brokers=1",
                    "--port=" + TestPorts.next(),
                    "--zookeeper-port=" + TestPorts.next());

            assertThat(cache).isDirectoryNotContaining(ARCHIVE);
            assertThat(printed).containsSubsequence("All nodes serve", "in the background");
        } finally {
            runWithCache(before, cache, "cluster", "down", cluster, "--purge");
        }
        // At the lowest priority the recording would starve beside other tests, so the test repeats it at its own.
        assertThat(ProcessHandle.allProcesses().filter(process -> isRecordingInto(cache, process)))
                .singleElement()
                .matches(ProcessHandle::destroy);
        runWithCache(before, cache, "prepare", "--if-missing");
        assertThat(cache).isDirectoryContaining(ARCHIVE).isDirectoryContaining(ARCHIVE + "-commands");

        Path moved = Files.move(before.home(), own.resolve("after"));

        assertThat(runWithCache(new UnpackedPackage(moved, before.tools()), cache, "--help"))
                .contains("drill");
    }

    private static boolean isRecordingInto(Path cache, ProcessHandle process) {
        return process.info()
                .commandLine()
                .filter(line -> line.contains(cache.toString()) && line.endsWith("prepare --if-missing"))
                .isPresent();
    }

    /** Returns the output of a command that succeeded. */
    private static String runWithCache(UnpackedPackage from, Path cache, String... arguments) throws Exception {
        Path output = cache.resolveSibling("output");
        List<String> command =
                new ArrayList<>(List.of(from.home().resolve("bin/regent").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = from.process(command, output);
        builder.environment().put("REGENT_CACHE_DIR", cache.toString());
        int exitCode = builder.start().waitFor();
        String printed = Files.readString(output);
        assertThat(exitCode).as(printed).isZero();
        return printed;
    }

    private static boolean serves(int port) throws IOException {
        try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", port, 1_000)) {
            return !probe.metadata(List.of()).brokers().isEmpty();
        }
    }

    private static Process start(Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(regent.toString()));
        command.addAll(List.of(arguments));
        return installed.process(command, output).start();
    }
}
