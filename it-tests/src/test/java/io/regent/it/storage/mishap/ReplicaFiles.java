package io.regent.it.storage.mishap;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.regent.it.fixtures.ReadErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * The directory of one replica, in which it carries out an {@link Edit}.
 *
 * @param attic holds the older copy and the removed files, outside the log directory
 */
record ReplicaFiles(Path directory, Path attic) {
    /** Returns the files of the segments, oldest first. */
    List<Path> segments() throws IOException {
        return filesIn(directory).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    /**
     * Returns the bytes of all segments, each as one character. A file that the broker deletes meanwhile is left out.
     */
    String text() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path segment : segments()) {
            try {
                text.append(Files.readString(segment, StandardCharsets.ISO_8859_1));
            } catch (NoSuchFileException deleted) {
                // Its records are no longer on the disk.
            }
        }
        return text.toString();
    }

    void takeOlderCopy() throws IOException {
        copy(filesIn(directory), olderCopy());
    }

    void apply(Edit edit, Segments selection, ReadErrors readErrors) throws IOException {
        switch (edit) {
            case PUT_BACK -> copy(filesIn(removed()), directory);
            case MOVE_DIRECTORY -> Files.move(directory, attic.resolve("moved"));
            case COPY_BACK_DIRECTORY -> {
                Utils.delete(directory.toFile());
                copy(filesIn(olderCopy()), directory);
            }
            case COPY_TWICE ->
                copy(
                        filesIn(olderCopy()).stream()
                                .filter(file -> Files.notExists(directory.resolve(file.getFileName())))
                                .toList(),
                        directory);
            default -> {
                for (Path segment : selection.among(segments())) {
                    applyToSegment(edit, segment, readErrors);
                }
            }
        }
    }

    private void applyToSegment(Edit edit, Path segment, ReadErrors readErrors) throws IOException {
        switch (edit) {
            case REMOVE -> remove(segment);
            case REMOVE_WITH_INDEXES -> {
                for (String suffix : List.of(".log", ".index", ".timeindex", ".txnindex")) {
                    Path file =
                            directory.resolve(segment.getFileName().toString().replace(".log", suffix));
                    if (Files.exists(file)) {
                        remove(file);
                    }
                }
            }
            case EMPTY -> Files.write(segment, new byte[0]);
            case RENAME -> Files.move(segment, Path.of(segment + ".bak"));
            case APPEND_NEWLINE -> Files.writeString(segment, "\n", StandardOpenOption.APPEND);
            case FLIP_BIT -> {
                byte[] bytes = Files.readAllBytes(segment);
                // The bit belongs to a value, so that the batch keeps its length and its offsets.
                bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("....", bytes.length / 2)] ^= 1;
                Files.write(segment, bytes, StandardOpenOption.WRITE);
            }
            // As cp does, this writes into the file that a running broker has open.
            case COPY_BACK ->
                Files.write(segment, Files.readAllBytes(olderCopy().resolve(segment.getFileName())));
            case FAIL_READS -> readErrors.begin(segment);
            default -> throw new IllegalArgumentException(edit + " is no edit of a segment");
        }
    }

    private void remove(Path file) throws IOException {
        copy(List.of(file), removed());
        Files.delete(file);
    }

    private Path olderCopy() {
        return attic.resolve("older");
    }

    private Path removed() {
        return attic.resolve("removed");
    }

    private static void copy(List<Path> files, Path target) throws IOException {
        Files.createDirectories(target);
        for (Path file : files) {
            try {
                Files.copy(file, target.resolve(file.getFileName()), REPLACE_EXISTING);
            } catch (NoSuchFileException temporary) {
                // A running broker has renamed or deleted the file, and rsync would skip it too.
            }
        }
    }

    private static List<Path> filesIn(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        }
    }
}
