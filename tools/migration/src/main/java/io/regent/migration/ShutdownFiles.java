package io.regent.migration;

import io.regent.admin.disk.DurableFiles;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;

/** The files that a broker writes into a log directory when it stops: the clean-shutdown marker and the checkpoints. */
record ShutdownFiles(Path directory, Journal journal) {
    private static final String MARKER = CleanShutdownFileHandler.CLEAN_SHUTDOWN_FILE_NAME;

    /** Kafka empties them if it exits before it has opened the logs, which would bring deleted records back. */
    private static final List<String> CHECKPOINTS =
            List.of(OffsetCheckpointFile.RECOVERY_POINT, OffsetCheckpointFile.LOG_START);

    /** The text of those that exist, by name. */
    static SortedMap<String, String> read(Path directory) throws IOException {
        SortedMap<String, String> texts = new TreeMap<>();
        for (Path file : DurableFiles.list(directory)) {
            String name = file.getFileName().toString();
            if (name.equals(MARKER) || CHECKPOINTS.contains(name)) {
                texts.put(name, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return texts;
    }

    void writeMarker() throws IOException {
        rewrite(MARKER, journal.marker());
    }

    /** Kafka deletes the marker before it opens the first log, and writes one with another epoch when it stops. */
    boolean hasMarkerOfApply() throws IOException {
        return journal.formerFiles().containsKey(MARKER)
                && journal.marker().equals(read(directory).get(MARKER));
    }

    /** Whether the marker is neither the one that {@code apply} has found nor the one that it writes. */
    boolean hasLostMarker() throws IOException {
        String former = journal.formerFiles().get(MARKER);
        return former != null && !former.equals(read(directory).get(MARKER)) && !hasMarkerOfApply();
    }

    void restoreCheckpoints() throws IOException {
        if (hasMarkerOfApply()) {
            for (String name : CHECKPOINTS) {
                restore(name);
            }
        }
    }

    void restoreMarker() throws IOException {
        DurableFiles.delete(DurableFiles.unfinished(directory.resolve(MARKER)));
        if (hasMarkerOfApply()) {
            restore(MARKER);
        }
    }

    private void restore(String name) throws IOException {
        if (journal.formerFiles().containsKey(name)) {
            rewrite(name, journal.formerFiles().get(name));
        } else {
            DurableFiles.delete(directory.resolve(name));
        }
    }

    /** Keeps the file's date, from which {@link RetentionCheck} learns when the broker stopped. */
    private void rewrite(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        FileTime written = Files.getLastModifiedTime(file);
        DurableFiles.rewrite(file, text.getBytes(StandardCharsets.ISO_8859_1));
        Files.setLastModifiedTime(file, written);
    }
}
