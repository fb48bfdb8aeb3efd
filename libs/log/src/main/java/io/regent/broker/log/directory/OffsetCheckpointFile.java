package io.regent.broker.log.directory;

import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.files.CheckedLines;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.common.CheckpointFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that keeps one offset per partition, in Kafka's format: version, count, then {@code topic partition offset}
 * lines. Any thread may call it; a write replaces the whole file atomically. It keeps no copy in memory. An invalid
 * line affects only its own partition.
 *
 * <p>The two files whose offsets delete records have a {@linkplain CheckedLines checksum} in each line. The other two
 * stay exactly as Kafka writes them, since operators' scripts read them.
 *
 * <p>A line with a wrong checksum is ignored, so its offset can only fall. The recovery points and high watermarks need
 * no checksum, because they make no other replica delete. A log that ends below its recovery point counts as restarted
 * after an unclean shutdown.
 */
public final class OffsetCheckpointFile {
    public static final String RECOVERY_POINT = "recovery-point-offset-checkpoint";
    public static final String LOG_START = "log-start-offset-checkpoint";
    public static final String REPLICATION = "replication-offset-checkpoint";
    public static final String CLEANER = "cleaner-offset-checkpoint";

    private static final int VERSION = 0;
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final int HEADER_LINES = 2;
    private static final CheckedLines<Map.Entry<TopicPartition, Long>> LINES = new CheckedLines<>(new Formatter());

    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpointFile.class);

    private final CheckpointFile<Map.Entry<TopicPartition, Long>> file;
    private final File path;
    private final DiskSpace space;

    /** The offsets that wait for room on the disk. */
    private Optional<Collection<Map.Entry<TopicPartition, Long>>> unwritten = Optional.empty();

    OffsetCheckpointFile(File logDir, String name, DiskSpace space) throws IOException {
        this.space = space;
        this.path = new File(logDir, name);
        this.file = new CheckpointFile<>(
                path, VERSION, name.equals(LOG_START) || name.equals(CLEANER) ? LINES : LINES.plain());
    }

    /** Reads a file without creating it. A missing file has no offsets. */
    public static Map<TopicPartition, Long> readIfExists(File logDir, String name) throws IOException {
        return new File(logDir, name).exists()
                ? new OffsetCheckpointFile(logDir, name, new DiskSpace(logDir)).read()
                : Map.of();
    }

    /** @throws IOException when the file cannot be read, or is another kind of file */
    public Map<TopicPartition, Long> read() throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (String line : entryLines()) {
            LINES.fromString(line)
                    .ifPresentOrElse(
                            entry -> offsets.put(entry.getKey(), entry.getValue()),
                            () -> LOG.error(
                                    "Ignoring a line of {} that is malformed or has a wrong checksum: {}",
                                    path,
                                    line.strip()));
        }
        return offsets;
    }

    /** Parses a file's lines, unless any of them is damaged or missing. */
    static Optional<Map<TopicPartition, Long>> parseIfSound(List<String> lines) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        lines.stream()
                .skip(HEADER_LINES)
                .flatMap(line -> LINES.fromString(line).stream())
                .forEach(entry -> offsets.put(entry.getKey(), entry.getValue()));
        return hasRightHeader(lines) && offsets.size() == lines.size() - HEADER_LINES
                ? Optional.of(offsets)
                : Optional.empty();
    }

    private static boolean hasRightHeader(List<String> lines) {
        List<String> expected = List.of(String.valueOf(VERSION), String.valueOf(lines.size() - HEADER_LINES));
        return Collections.indexOfSubList(lines, expected) == 0;
    }

    /** Returns the lines after the header. If that does not fit them, only lines with a checksum count. */
    private List<String> entryLines() throws IOException {
        List<String> lines = Files.readAllLines(path.toPath(), StandardCharsets.ISO_8859_1);
        if (lines.isEmpty() || hasRightHeader(lines)) {
            return lines.stream().skip(HEADER_LINES).toList();
        }
        List<String> sound =
                lines.stream().filter(CheckedLines::hasRightChecksum).toList();
        if (sound.isEmpty()) {
            throw new IOException(path + " does not begin with version " + VERSION + " and the number of its entries");
        }
        LOG.error("{} is damaged. Using only the {} entries that have a right checksum", path, sound.size());
        return sound;
    }

    public void write(Map<TopicPartition, Long> offsets) throws IOException {
        write(new HashMap<>(offsets).entrySet());
    }

    /** Returns false if the disk is full. The offsets are then written before the next append. */
    synchronized boolean write(Collection<Map.Entry<TopicPartition, Long>> offsets) throws IOException {
        unwritten = Optional.of(offsets);
        return space.writeOrPostpone(this, this::writeNewest);
    }

    private synchronized void writeNewest() throws IOException {
        if (unwritten.isPresent()) {
            file.write(unwritten.get());
            unwritten = Optional.empty();
        }
    }

    private static final class Formatter implements CheckpointFile.EntryFormatter<Map.Entry<TopicPartition, Long>> {
        @Override
        public String toString(Map.Entry<TopicPartition, Long> entry) {
            TopicPartition key = entry.getKey();
            return key.topic() + " " + key.partition() + " " + entry.getValue();
        }

        @Override
        public Optional<Map.Entry<TopicPartition, Long>> fromString(String line) {
            String[] words = SPACES.split(line, -1);
            try {
                TopicPartition key = new TopicPartition(words[0], Integer.parseInt(words[1]));
                return Optional.of(Map.entry(key, Long.parseLong(words[2])));
            } catch (NumberFormatException | IndexOutOfBoundsException e) {
                return Optional.empty();
            }
        }
    }
}
