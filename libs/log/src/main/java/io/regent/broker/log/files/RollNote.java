package io.regent.broker.log.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * An empty file whose name says that a segment was rolled at a certain size, and may not be on disk yet. It is created
 * before the next segment and removed after the flush. File systems keep the changes of a directory in order, so a
 * start that finds the next segment also finds either the note or the whole rolled segment.
 *
 * <p>The name ends in {@code .deleted}, so that Kafka and earlier releases remove the file before they change the log.
 * A note is therefore never out of date.
 */
public record RollNote(long baseOffset, long sizeInBytes) {
    private static final Pattern NAME = Pattern.compile("(\\d{20})\\.rolled-v1-(\\d{1,10})\\.deleted");

    public static Optional<RollNote> parse(File file) {
        Matcher name = NAME.matcher(file.getName());
        return name.matches()
                ? Optional.of(new RollNote(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    public void createIn(File dir) throws IOException {
        Files.write(pathIn(dir), new byte[0]);
    }

    public void deleteIn(File dir) throws IOException {
        Files.deleteIfExists(pathIn(dir));
    }

    private Path pathIn(File dir) {
        String prefix = LogFileUtils.filenamePrefixFromOffset(baseOffset);
        return dir.toPath().resolve(prefix + ".rolled-v1-" + sizeInBytes + LogFileUtils.DELETED_FILE_SUFFIX);
    }
}
