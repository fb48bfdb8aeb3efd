package io.regent.container;

import io.regent.common.AtomicFiles;
import io.regent.common.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A line that {@code dist/container/health} reads: process id, state, time in seconds since 1970, and a sentence.
 * Thread-safe.
 */
final class HealthFile {

    private static final Logger LOG = LoggerFactory.getLogger(HealthFile.class);

    private final Path file;
    private boolean isFinal;
    private boolean hasWarned;

    /** @param file in shared memory, which is writable even in a read-only container */
    HealthFile(Path file) {
        this.file = file;
    }

    synchronized void write(boolean isHealthy, String sentence) {
        if (isFinal) {
            return;
        }
        long pid = ProcessHandle.current().pid();
        String line = pid + (isHealthy ? " healthy " : " unhealthy ")
                + Instant.now().getEpochSecond() + " " + Printable.of(sentence) + "\n";
        try {
            Files.createDirectories(file.getParent());
            AtomicFiles.replace(file, file.getFileName() + "." + pid, next -> Files.writeString(next, line));
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn("Cannot write {}, so the image's health check fails: {}", file, e.toString());
            }
            hasWarned = true;
        }
    }

    /** The last line. */
    synchronized void end(String sentence) {
        write(false, sentence);
        isFinal = true;
    }
}
