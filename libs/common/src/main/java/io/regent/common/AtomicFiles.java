package io.regent.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Replaces files so that a reader sees either the old content or all of the new one. Stateless. */
public final class AtomicFiles {
    /** An implementation creates the file, sets its permissions, and flushes it if it must survive a power cut. */
    public interface Content {
        void writeTo(Path file) throws IOException;
    }

    private AtomicFiles() {}

    /** Writes a temporary file in the same directory, and renames it. A failure removes the temporary file. */
    public static void replace(Path file, String temporaryName, Content content) throws IOException {
        Path temporary = file.resolveSibling(temporaryName);
        try {
            content.writeTo(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | RuntimeException e) {
            // Unlike Files.delete, this call cannot hide the first failure behind a second one.
            temporary.toFile().delete();
            throw e;
        }
    }
}
