package io.regent.lab.drill.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedDisksTest {
    @TempDir
    private Path directory;

    private final FailedDisks disks = new FailedDisks();

    private List<Path> dirs() throws IOException {
        return List.of(
                Files.createDirectory(directory.resolve("data")), Files.createDirectory(directory.resolve("data-2")));
    }

    @Test
    void theDirectoryWithThePartitionsCannotBeUsedUntilItIsMended() throws IOException {
        List<Path> dirs = dirs();
        Path partition = Files.createDirectory(dirs.get(1).resolve("orders-0"));

        assertThat(disks.fail(dirs, "orders")).isEqualTo(dirs.get(1));
        assertThatThrownBy(() -> Files.createFile(dirs.get(1).resolve("checkpoint")))
                .isInstanceOf(IOException.class);

        disks.repair();
        assertThat(partition).isDirectory();
    }

    @Test
    void aTopicThatIsNowhereIsAFailure() throws IOException {
        List<Path> dirs = dirs();
        assertThatThrownBy(() -> disks.fail(dirs, "orders"))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("orders");
    }
}
