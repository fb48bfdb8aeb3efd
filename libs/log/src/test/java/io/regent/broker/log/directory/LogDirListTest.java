package io.regent.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirListTest {
    @TempDir
    private Path working;

    @Test
    void emptyEntriesAreIgnored() {
        assertThat(LogDirList.parse("/a,,/b", working)).containsExactly(Path.of("/a"), Path.of("/b"));
        assertThat(LogDirList.parse(",", working)).isEmpty();
        assertThat(LogDirList.parse(" ", working)).isEmpty();
    }

    @Test
    void anEmptyEntryStandsForAWorkingDirectoryWithLogs() throws IOException {
        Files.createFile(working.resolve("meta.properties"));

        assertThat(LogDirList.parse("/a,,/b", working)).containsExactly(Path.of("/a"), working, Path.of("/b"));
        assertThat(LogDirList.parse("/a,/b,", working)).containsExactly(Path.of("/a"), Path.of("/b"));
    }
}
