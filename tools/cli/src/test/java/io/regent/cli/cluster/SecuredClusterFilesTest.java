package io.regent.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.local.LocalSecurity;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterOverrides;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SecuredClusterFilesTest {
    private static final ClusterState STATE = ClusterState.planned(2181, 9092, 2);

    @TempDir
    private Path directory;

    @Test
    void onlyTheOwnerCanReadAFileWithASecret() throws IOException {
        ClusterFiles files = secured("cluster");
        LocalSecurity security = files.security().orElseThrow();
        List<String> secrets = Stream.concat(
                        security.users().stream().map(security::passwordOf),
                        Stream.of("PRIVATE KEY", "DigestLoginModule"))
                .toList();

        List<String> withSecrets = new ArrayList<>();
        try (Stream<Path> all = Files.walk(files.directory())) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (secrets.stream().anyMatch(Files.readString(file)::contains)) {
                    withSecrets.add(file.getFileName().toString());
                    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .as("%s", file)
                            .isEqualTo("rw-------");
                }
            }
        }
        assertThat(withSecrets)
                .contains("server.properties", "jaas.conf", "node.pem", "app.kcat.conf")
                .doesNotContain("cluster.properties");
    }

    @Test
    void theSecuritySettingsOfAMovedClusterAreNoOverridesAndPurgeDeletesTheSecrets() throws IOException {
        ClusterFiles moved = new ClusterFiles(Files.move(secured("before").directory(), directory.resolve("after")));
        Files.createDirectories(moved.logDir(NodeName.broker(1), 1));

        assertThat(ClusterOverrides.read(moved, STATE, STATE).of(1)).isEmpty();

        Path own = Files.createFile(
                Files.createDirectory(directory.resolve("security")).resolve("ca.pem"));
        moved.writeProperties(STATE, Map.of("ssl.truststore.location", own.toString()));
        assertThat(ClusterOverrides.read(moved, STATE, STATE).of(1)).containsOnlyKeys("ssl.truststore.location");

        moved.purge(STATE);
        assertThat(moved.directory()).doesNotExist();
    }

    @Test
    void purgeOfAPlainClusterLeavesADirectoryNamedSecurity() throws IOException {
        Path notes = Files.createDirectories(directory.resolve("security"));
        ClusterFiles files = new ClusterFiles(directory);
        files.writeProperties(STATE, Map.of());

        assertThat(files.security()).isEmpty();
        files.purge(STATE);
        assertThat(notes).exists();
    }

    @Test
    void aPlainClusterIsNotSecuredAfterwards() {
        ClusterFiles files = new ClusterFiles(directory);
        STATE.store(files.state());
        UpCommand up = CommandLine.populateCommand(new UpCommand(), "--secure", "--dir=" + directory);

        assertThatThrownBy(up::run)
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("created without --secure", "--purge");
        assertThat(files.security()).isEmpty();
    }

    private ClusterFiles secured(String name) {
        LocalCluster cluster = new LocalCluster(new ClusterFiles(directory.resolve(name)), new RegentLauncher(), STATE);
        cluster.secure();
        cluster.writePropertiesWithPages(ClusterOverrides.NONE);
        return cluster.files();
    }
}
