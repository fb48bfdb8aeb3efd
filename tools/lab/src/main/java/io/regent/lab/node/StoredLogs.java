package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * The logs in one log directory of a broker that does not write to them, Regent's or Apache Kafka's.
 *
 * <p>Any thread, one at a time for a directory. Errors of the file system are thrown as {@link CommandFailure}.
 */
public record StoredLogs(Path directory) {
    private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";

    /** Larger than any batch that a broker accepts by default. */
    private static final int CHUNK_BYTES = 4 << 20;

    /** A checkpoint begins with its version and the number of its entries. */
    private static final int HEADER_LINES = 2;

    /** KRaft flushes its metadata log before a write counts. */
    private static final Pattern PARTITION = Pattern.compile("(?!__cluster_metadata-).+-\\d+");

    /**
     * Leaves the logs as a power cut can: each loses the second half of its unflushed bytes, usually within a batch.
     * Only the active segment is truncated, as a broker flushes a segment when it rolls, which the checkpoint shows
     * only later. Indexes and checkpoints stay, and may point beyond the end.
     *
     * @param flushedBytes as {@link SlowDisks#flushedBytes}. The records below a recovery point count as flushed too
     * @return the number of bytes that were removed
     */
    public long cutUnflushedTails(Map<Path, Long> flushedBytes) {
        try {
            Map<String, Long> recoveryPoints = recoveryPoints();
            long bytes = 0;
            for (Path active : activeSegments()) {
                long recoveryPoint = recoveryPoints.getOrDefault(
                        active.getParent().getFileName().toString(), 0L);
                bytes += cut(active, recoveryPoint, flushedBytes.getOrDefault(active, 0L));
            }
            return bytes;
        } catch (IOException e) {
            throw new CommandFailure("cannot truncate the logs in " + directory + ": " + e.getMessage(), e);
        }
    }

    /** Returns the size of each log's active segment, by its absolute path. The broker may be running. */
    public Map<Path, Long> activeSegmentBytes() {
        try {
            Map<Path, Long> sizes = new HashMap<>();
            activeSegments().forEach(active -> sizes.put(active, active.toFile().length()));
            return sizes;
        } catch (IOException e) {
            throw new CommandFailure("cannot read the logs in " + directory + ": " + e.getMessage(), e);
        }
    }

    private List<Path> activeSegments() throws IOException {
        List<Path> active = new ArrayList<>();
        for (Path log : entries(directory)) {
            List<Path> segments =
                    PARTITION.matcher(log.getFileName().toString()).matches() ? segments(log) : List.of();
            if (!segments.isEmpty()) {
                active.add(segments.getLast().toAbsolutePath());
            }
        }
        return active;
    }

    /**
     * Makes the next start look like one after a reboot. Regent's storage id depends on the kernel's boot id, which
     * cannot be changed, and on the modification time of {@code meta.properties}.
     */
    public void imitateReboot() {
        Path identity = directory.resolve("meta.properties");
        try {
            // Some file systems store only whole seconds.
            Instant later = Files.getLastModifiedTime(identity).toInstant().plusSeconds(1);
            Files.setLastModifiedTime(identity, FileTime.from(later));
        } catch (IOException e) {
            throw new CommandFailure("cannot change the time of " + identity + ": " + e.getMessage(), e);
        }
    }

    /** Passes on the value of each record in the complete batches of a partition, if this directory has its log. */
    public void readValues(TopicPartition partition, Consumer<byte[]> values) {
        try {
            for (Path segment : segments(directory.resolve(partition.toString()))) {
                readBatches(
                        segment,
                        batch -> batch.forEach(record -> values.accept(Utils.toNullableArray(record.value()))));
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + partition + " in " + directory + ": " + e.getMessage(), e);
        }
    }

    /**
     * Passes on each complete batch of a topic with its partition. It reads in large chunks: a batch is valid only
     * during the call.
     */
    public void scan(String topic, int partitions, ObjIntConsumer<RecordBatch> batches) {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        try {
            for (int index = 0; index < partitions; index++) {
                int partition = index;
                for (Path segment : segments(directory.resolve(topic + "-" + partition))) {
                    scan(segment, chunk, batch -> batches.accept(batch, partition));
                }
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + topic + " in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static void scan(Path segment, ByteBuffer chunk, Consumer<RecordBatch> batches) throws IOException {
        try (FileChannel file = FileChannel.open(segment)) {
            long position = 0;
            long start;
            do {
                start = position;
                Utils.readFully(file, chunk.clear(), start);
                for (RecordBatch batch :
                        MemoryRecords.readableRecords(chunk.flip()).batches()) {
                    batches.accept(batch);
                    position += batch.sizeInBytes();
                }
            } while (position > start);
        } catch (NoSuchFileException e) {
            // Retention has deleted the segment since it was listed.
        } catch (CorruptRecordException e) {
            // The zeros of a preallocated segment follow its last batch.
        }
    }

    /** The base offset of a partition's oldest segment, or 0 if it has none. */
    public long firstOffset(TopicPartition partition) {
        try {
            return segments(directory.resolve(partition.toString())).stream()
                    .findFirst()
                    .map(segment ->
                            Long.parseLong(segment.getFileName().toString().replace(".log", "")))
                    .orElse(0L);
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + partition + " in " + directory + ": " + e.getMessage(), e);
        }
    }

    private static long cut(Path segment, long recoveryPoint, long flushedBytes) throws IOException {
        long[] flushed = {0};
        long[] written = {0};
        readBatches(segment, batch -> {
            written[0] += batch.sizeInBytes();
            if (batch.baseOffset() < recoveryPoint) {
                flushed[0] = written[0];
            }
        });
        long lost = Math.max(0, written[0] - Math.max(flushed[0], flushedBytes)) / 2;
        if (lost > 0) {
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.truncate(written[0] - lost);
            }
        }
        return lost;
    }

    private static void readBatches(Path segment, Consumer<FileChannelRecordBatch> batches) throws IOException {
        FileRecords records = FileRecords.open(segment.toFile(), false);
        try {
            records.batches().forEach(batches);
        } catch (CorruptRecordException e) {
            // The zeros of a preallocated segment follow its last batch.
        } finally {
            // close() would flush and trim the file.
            records.closeHandlers();
        }
    }

    /** By the name of the partition's directory. A log without an entry has never been flushed. */
    private Map<String, Long> recoveryPoints() throws IOException {
        Path checkpoint = directory.resolve(RECOVERY_POINTS);
        Map<String, Long> offsets = new HashMap<>();
        if (Files.exists(checkpoint)) {
            Files.readAllLines(checkpoint).stream()
                    .skip(HEADER_LINES)
                    .map(line -> line.split(" ", -1))
                    .forEach(entry -> offsets.put(entry[0] + "-" + entry[1], Long.parseLong(entry[2])));
        }
        return offsets;
    }

    private static List<Path> segments(Path log) throws IOException {
        return entries(log).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    /** Sorted by name; empty for anything but a directory. */
    private static List<Path> entries(Path parent) throws IOException {
        return Files.isDirectory(parent) ? DurableFiles.list(parent) : List.of();
    }
}
