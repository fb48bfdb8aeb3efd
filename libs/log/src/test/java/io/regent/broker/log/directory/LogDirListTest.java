package io.regent.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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

    @Test
    void theDefaultDirectoryIsRefusedUnlessItIsNamedOrABrokerHasRunThere() throws IOException {
        List<Path> byDefault = List.of(working);
        assertThatThrownBy(() -> LogDirList.requireNamed(Set.of(), byDefault))
                .hasMessageStartingWith("log.dirs must be set");

        LogDirList.requireNamed(Set.of("log.dirs"), byDefault);
        LogDirList.requireNamed(Set.of("log.dir"), byDefault);
        Files.createFile(working.resolve("meta.properties"));
        LogDirList.requireNamed(Set.of(), byDefault);
    }
}
