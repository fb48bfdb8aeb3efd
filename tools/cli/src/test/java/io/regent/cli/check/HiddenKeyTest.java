package io.regent.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.operations.CommandCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code regent check} says about a byte order mark. The files name no ZooKeeper, so it connects to nothing. */
class HiddenKeyTest {
    @TempDir
    private Path directory;

    @Test
    void aKeyAfterAByteOrderMarkMakesTheConfigurationInvalid() throws IOException {
        assertThat(check("\ufeffmin.insync.replicas=2\n"))
                .contains("a byte order mark hides min.insync.replicas", "the configuration is invalid");
    }

    @Test
    void aByteOrderMarkBeforeACommentChangesNothing() throws IOException {
        assertThat(check("\ufeff# Ours\nmin.insync.replicas=2\n")).isEqualTo(check("min.insync.replicas=2\n"));
    }

    private String check(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("server.properties"), text);
        return CommandCluster.runAsTyped("check " + file).exitsWith(1).out();
    }
}
