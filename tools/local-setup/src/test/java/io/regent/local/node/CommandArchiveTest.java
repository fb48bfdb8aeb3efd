package io.regent.local.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandArchiveTest {
    @Test
    void onlyAnArchiveWithoutItsClassArchiveIsDeleted(@TempDir Path cache) throws IOException {
        for (String name : List.of("1.classes", "1.classes-commands", "2.classes-commands", "my-commands")) {
            Files.createFile(cache.resolve(name));
        }

        CommandArchive.deleteOrphans(cache);

        assertThat(cache.toFile().list()).containsExactlyInAnyOrder("1.classes", "1.classes-commands", "my-commands");
    }
}
