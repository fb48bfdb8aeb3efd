package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogDirChecksTest {

    @TempDir
    Path root;

    private Observation using(Path... dirs) {
        return new GivenObservation()
                .with(
                        "log.dirs",
                        String.join(",", Stream.of(dirs).map(Path::toString).toList()))
                .build();
    }

    private Path logDir(String name, String... entries) throws IOException {
        Path dir = Files.createDirectories(root.resolve(name));
        Files.writeString(dir.resolve("meta.properties"), "version=0\nbroker.id=100\ncluster.id=cluster-a\n");
        for (String entry : entries) {
            Files.createFile(Files.createDirectory(dir.resolve(entry)).resolve("00000000000000000000.log"));
        }
        return dir;
    }

    private static List<String> codes(List<Finding> findings) {
        return findings.stream().map(Finding::code).toList();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.map(path -> path + " " + path.toFile().lastModified())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aDirectoryInUseIsCheckedAndLeftAsItIs() throws IOException {
        Path dir = logDir("a", "orders-0", "orders-0.1f-delete", "orders-0.2f-future", "__cluster_metadata-0");
        try (FileChannel file = FileChannel.open(Files.createFile(dir.resolve(".lock")), StandardOpenOption.WRITE);
                FileLock lock = file.lock()) {
            List<String> before = files();

            List<Finding> findings = LogDirChecks.of(using(dir));

            assertThat(codes(findings)).containsExactly("log-dir-usable");
            assertThat(findings.getFirst().message()).endsWith("logs in it: 1.");
            assertThat(files()).isEqualTo(before);
            assertThat(lock.isValid()).isTrue();
        }
    }

    @Test
    void aMissingDirectoryIsNotCreated() {
        Path dir = root.resolve("x/y");

        assertThat(codes(LogDirChecks.of(using(dir)))).containsExactly("log-dir-missing");
        assertThat(codes(LogDirChecks.of(using(dir), path -> false))).containsExactly("log-dir-unusable");
        assertThat(root).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"a", "a/meta.properties", "a/orders-0", "a/orders-0/00000000000000000000.log"})
    void whatThisUserMayNotWriteIsNamed(String denied) throws IOException {
        List<Finding> findings =
                LogDirChecks.of(using(logDir("a", "orders-0")), path -> !path.equals(root.resolve(denied)));

        assertThat(codes(findings)).containsExactly("log-dir-unusable");
        assertThat(findings.getFirst().message()).startsWith(root.resolve(denied) + " ");
    }

    @ParameterizedTest
    @CsvSource({"7, cluster-a, another broker", "100, cluster-b, another cluster", "x, cluster-a, Cannot parse"})
    void theIdsMustBeThoseOfThisBrokerAndCluster(String broker, String cluster, String message) throws IOException {
        Path dir = logDir("a");
        Files.writeString(dir.resolve("meta.properties"), "version=0\nbroker.id=" + broker + "\ncluster.id=" + cluster);

        List<Finding> findings = LogDirChecks.of(using(dir));

        assertThat(codes(findings)).containsExactly("log-dir-identity");
        assertThat(findings.getFirst().message()).contains(message);
    }

    @Test
    void aForeignDirectoryAndASecondLogOfAPartitionAreErrors() throws IOException {
        assertThat(LogDirChecks.of(using(logDir("a", "lost+found", "orders-0"), logDir("b", "orders-0"))))
                .extracting(Finding::code, Finding::level)
                .containsExactly(tuple("log-dir-foreign-entry", Level.ERROR), tuple("log-dir-duplicate", Level.ERROR));
    }

    @Test
    void aNodeWithoutTheBrokerRoleHasNoLogDirectories() {
        assertThat(LogDirChecks.of(new GivenObservation()
                        .with("regent.node.roles", "controller")
                        .build()))
                .isEmpty();
    }
}
