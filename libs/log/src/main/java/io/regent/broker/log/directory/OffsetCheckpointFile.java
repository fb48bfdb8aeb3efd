package io.regent.broker.log.directory;

import io.regent.broker.log.disk.DiskSpace;
import java.io.File;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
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
 */
public final class OffsetCheckpointFile {
    public static final String RECOVERY_POINT = "recovery-point-offset-checkpoint";
    public static final String LOG_START = "log-start-offset-checkpoint";
    public static final String REPLICATION = "replication-offset-checkpoint";
    public static final String CLEANER = "cleaner-offset-checkpoint";

    private static final int VERSION = 0;
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Map.Entry<TopicPartition, Long> UNREADABLE = Map.entry(new TopicPartition("", -1), -1L);

    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpointFile.class);

    private final CheckpointFile<Map.Entry<TopicPartition, Long>> file;
    private final DiskSpace space;

    /** The offsets that wait for room on the disk. */
    private Optional<Collection<Map.Entry<TopicPartition, Long>>> unwritten = Optional.empty();

    OffsetCheckpointFile(File logDir, String name, DiskSpace space) throws IOException {
        this.space = space;
        this.file = new CheckpointFile<>(new File(logDir, name), VERSION, new Formatter());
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
        for (Map.Entry<TopicPartition, Long> entry : file.read()) {
            offsets.put(entry.getKey(), entry.getValue());
        }
        offsets.remove(UNREADABLE.getKey());
        return offsets;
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
                LOG.error("Ignoring a malformed line in a checkpoint file: {}", line);
                return Optional.of(UNREADABLE);
            }
        }
    }
}
