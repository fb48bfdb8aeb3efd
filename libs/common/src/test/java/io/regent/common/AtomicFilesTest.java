package io.regent.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFilesTest {
    @TempDir
    Path directory;

    @Test
    void theOldContentStaysUntilTheNewOneIsComplete() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");

        AtomicFiles.replace(file, "next", next -> {
            Files.writeString(next, "new");
            assertThat(file).hasContent("old");
        });

        assertThat(file).hasContent("new");
        assertThat(directory.resolve("next")).doesNotExist();
    }

    @Test
    void aFailedWriteLeavesOnlyTheOldFile() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        AtomicFiles.Content failing = next -> {
            Files.writeString(next, "ne");
            throw new IOException("the disk is full");
        };

        assertThatThrownBy(() -> AtomicFiles.replace(file, "next", failing)).hasMessage("the disk is full");

        assertThat(file).hasContent("old");
        assertThat(directory.resolve("next")).doesNotExist();
    }
}
