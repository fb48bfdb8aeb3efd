package io.regent.broker.log.directory;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.recovery.LogLoader;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.FileLock;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One entry of log.dirs: its lock, its checkpoints and its clean-shutdown marker. Any thread may call it; checkpoints
 * of one kind are written by one thread at a time. It never opens a partition's log.
 */
public final class LogDirectory {
    private static final String LOCK_FILE = ".lock";

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    private final File dir;
    private final FileLock lock;
    private final DiskSpace space;
    private final OffsetCheckpointFile recoveryPoints;
    private final OffsetCheckpointFile logStarts;
    private final OffsetCheckpointFile highWatermarks;
    private final OffsetCheckpointFile cleanerOffsets;
    private final Path cleanMarker;
    private volatile boolean loaded;
    private final Map<TopicPartition, LogLoader.Checkpoints> unopened = new ConcurrentHashMap<>();

    private LogDirectory(File dir, FileLock lock, DiskSpace space) throws IOException {
        this.space = space;
        this.dir = dir;
        this.lock = lock;
        this.recoveryPoints = new OffsetCheckpointFile(dir, OffsetCheckpointFile.RECOVERY_POINT, space);
        this.logStarts = new OffsetCheckpointFile(dir, OffsetCheckpointFile.LOG_START, space);
        this.highWatermarks = new OffsetCheckpointFile(dir, OffsetCheckpointFile.REPLICATION, space);
        this.cleanerOffsets = new OffsetCheckpointFile(dir, OffsetCheckpointFile.CLEANER, space);
        this.cleanMarker = dir.toPath().resolve(CleanShutdownFileHandler.CLEAN_SHUTDOWN_FILE_NAME);
    }

    /**
     * Creates the directory if need be and locks it against other brokers.
     *
     * @throws IOException when the disk fails
     * @throws KafkaException when another process uses the directory
     */
    static LogDirectory open(File dir, DiskSpace space) throws IOException {
        Files.createDirectories(dir.toPath());
        if (!dir.isDirectory() || !dir.canRead() || !dir.canWrite()) {
            throw new IOException(dir + " is not a readable and writable directory");
        }
        FileLock lock = new FileLock(new File(dir, LOCK_FILE));
        if (!lock.tryLock()) {
            throw new KafkaException("Log directory " + dir + " is in use: another broker holds " + lock.file()
                    + ". Stop that broker, or change log.dirs.");
        }
        return new LogDirectory(dir, lock, space);
    }

    public File dir() {
        return dir;
    }

    public DiskSpace space() {
        return space;
    }

    public Path lockFile() {
        return lock.file().toPath();
    }

    public String path() {
        return dir.getPath();
    }

    public OffsetCheckpointFile cleanerOffsets() {
        return cleanerOffsets;
    }

    /**
     * Returns the clean-shutdown marker, if there is one. Removes the marker durably, so that any later crash is
     * unclean.
     */
    public Optional<CleanShutdown> takeCleanMarker() throws IOException {
        try {
            String content = new String(Files.readAllBytes(cleanMarker), StandardCharsets.UTF_8);
            Files.delete(cleanMarker);
            Utils.flushDir(dir.toPath());
            return Optional.of(CleanShutdown.parse(content));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IOException("Cannot remove the clean-shutdown marker in " + dir, e);
        }
    }

    /** Records that every log in the directory was opened. */
    public void markLoaded() {
        loaded = true;
    }

    /**
     * Until all logs are opened, the checkpoint files have entries that this process does not know, and must not be
     * replaced.
     */
    boolean isLoaded() {
        return loaded;
    }

    /** Keeps the checkpoint entries of a log that could not be opened: the next start may need them. */
    public void keep(TopicPartition topicPartition, LogLoader.Checkpoints origin) {
        unopened.put(topicPartition, origin);
    }

    public void forget(TopicPartition topicPartition) {
        unopened.remove(topicPartition);
    }

    /** Writes the clean-shutdown marker, unless a log in this directory still needs recovery. */
    void writeCleanMarker(CleanShutdown marker) throws IOException {
        if (!unopened.values().stream().allMatch(LogLoader.Checkpoints::clean)) {
            return;
        }
        // The marker must not vouch for checkpoints that are postponed.
        space.requireRoom();
        try (FileOutputStream out = new FileOutputStream(cleanMarker.toFile())) {
            out.write(marker.toJson().getBytes(StandardCharsets.UTF_8));
            out.getFD().sync();
            Utils.flushDir(dir.toPath());
        } catch (IOException e) {
            throw new IOException("Cannot write the clean-shutdown marker in " + dir, e);
        }
    }

    /** Reads the recovery points. A damaged checkpoint loses no data: all logs are then recovered in full. */
    public Map<TopicPartition, Long> readRecoveryPoints() {
        return readOrNothing(recoveryPoints, "recovery points start at 0");
    }

    public Map<TopicPartition, Long> readLogStarts() {
        return readOrNothing(logStarts, "logs start at their first segment");
    }

    public Map<TopicPartition, Long> readCleanerOffsets() {
        return readOrNothing(cleanerOffsets, "logs are cleaned from the beginning");
    }

    public Map<TopicPartition, Long> readHighWatermarks() {
        return readOrNothing(highWatermarks, "high watermarks start at the log start");
    }

    private Map<TopicPartition, Long> readOrNothing(OffsetCheckpointFile file, String consequence) {
        try {
            return file.read();
        } catch (IOException e) {
            LOG.warn("Cannot read a checkpoint file in {}; {}", dir, consequence, e);
            return Map.of();
        }
    }

    /** Collects the offsets under the lock, so that it cannot undo {@link #removeHighWatermarks}. */
    public synchronized void writeHighWatermarks(Supplier<List<Map.Entry<TopicPartition, Long>>> offsets)
            throws IOException {
        highWatermarks.write(offsets.get());
    }

    /** After a crash, a later log of the same name would otherwise count unreplicated records as committed. */
    public synchronized void removeHighWatermarks(Set<TopicPartition> deleted) throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>(readHighWatermarks());
        if (offsets.keySet().removeAll(deleted)) {
            highWatermarks.write(offsets);
        }
    }

    public void checkpointRecoveryPoints(Collection<PartitionLog> logs) throws IOException {
        Map<TopicPartition, Long> points = new HashMap<>();
        unopened.forEach((topicPartition, origin) -> points.put(topicPartition, origin.recoveryPoint()));
        for (PartitionLog log : logs) {
            points.put(log.topicPartition(), log.store().flushes().recoveryPoint());
        }
        recoveryPoints.write(points);
    }

    /**
     * Writes the log start offsets, also those at the first segment: a power cut can undo the deletion of earlier ones.
     */
    public void checkpointLogStarts(Collection<PartitionLog> logs) throws IOException {
        Map<TopicPartition, Long> starts = new HashMap<>();
        unopened.forEach((topicPartition, origin) -> starts.put(topicPartition, origin.logStartOffset()));
        for (PartitionLog log : logs) {

            long start = log.logStartOffset();
            // A start beyond the high watermark violates an invariant. After a restart it would delete records.
            if (start > 0 && start <= log.highWatermark()) {
                starts.put(log.topicPartition(), start);
            }
        }
        if (logStarts.write(starts.entrySet())) {
            logs.forEach(log -> log.markLogStartSaved(starts.getOrDefault(log.topicPartition(), 0L)));
        }
    }

    void unlock() {
        Utils.closeQuietly(lock::unlockAndClose, "lock of " + dir);
    }
}
