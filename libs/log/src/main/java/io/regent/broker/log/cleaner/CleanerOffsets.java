package io.regent.broker.log.cleaner;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.directory.LogDirectories;
import io.regent.broker.log.directory.LogDirectory;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the offset up to which each log has been cleaned, in its directory's cleaner-offset-checkpoint. Losing that
 * file only makes the cleaner repeat work. Thread-safe.
 */
final class CleanerOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(CleanerOffsets.class);

    /**
     * The interval between writes. A checkpoint file lists all logs of its directory, so writing it after every short
     * pass would be costly.
     */
    private static final long WRITE_INTERVAL_MS = 10_000;

    private final LogDirectories directories;
    private final Function<TopicPartition, Optional<PartitionLog>> current;
    private final Time time;

    @GuardedBy("this")
    private final Map<String, Map<TopicPartition, Long>> byDir = new HashMap<>();

    @GuardedBy("this")
    private final Set<String> changedDirs = new HashSet<>();

    @GuardedBy("this")
    private long lastWriteMs;

    /** @param current looks up a partition's current log; the files keep entries only for current logs */
    CleanerOffsets(LogDirectories directories, Function<TopicPartition, Optional<PartitionLog>> current, Time time) {
        this.directories = directories;
        this.current = current;
        this.time = time;
        this.lastWriteMs = time.hiResClockMs();
    }

    /** The first offset that was not cleaned yet. */
    synchronized OptionalLong of(PartitionLog log) {
        Long offset = offsetsIn(log.logDir()).get(log.topicPartition());
        return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    /**
     * Sets a log's cleaned offset, which {@link #writeChanges} makes durable. A deleted log is ignored, because a new
     * log may have its name.
     */
    synchronized void set(PartitionLog log, long offset) {
        if (current.apply(log.topicPartition()).filter(log::equals).isEmpty()) {
            return;
        }
        offsetsIn(log.logDir()).put(log.topicPartition(), offset);
        changedDirs.add(log.logDir());
        if (time.hiResClockMs() - lastWriteMs >= WRITE_INTERVAL_MS) {
            writeChanges();
        }
    }

    /** Gives each log an entry on disk before its first pass, from which recovery learns that it may have gaps. */
    synchronized void register(Collection<PartitionLog> logs) {
        for (PartitionLog log : logs) {
            if (of(log).isEmpty()) {
                set(log, log.logStartOffset());
            }
        }
        writeChanges();
    }

    /** Lowers a log's cleaned offset after a truncation, and writes the change to disk before returning. */
    synchronized void lowerTo(PartitionLog log, long offset) {
        OptionalLong known = of(log);
        if (known.isPresent() && known.getAsLong() > offset) {
            set(log, offset);
            writeChanges();
        }
    }

    /** Each directory's file is written once, however many of its logs are removed. */
    synchronized void remove(Collection<PartitionLog> gone) {
        gone.forEach(log -> remove(log.topicPartition(), log.logDir()));
        writeChanges();
    }

    /** Removes an entry, which {@link #writeChanges} makes durable. */
    synchronized void remove(TopicPartition topicPartition, String logDir) {
        if (offsetsIn(logDir).remove(topicPartition) != null) {
            changedDirs.add(logDir);
        }
    }

    synchronized void writeChanges() {
        changedDirs.forEach(this::write);
        changedDirs.clear();
        lastWriteMs = time.hiResClockMs();
    }

    @GuardedBy("this")
    private Map<TopicPartition, Long> offsetsIn(String logDir) {
        return byDir.computeIfAbsent(
                logDir, path -> directories.find(path).map(CleanerOffsets::read).orElseGet(HashMap::new));
    }

    private static Map<TopicPartition, Long> read(LogDirectory dir) {
        try {
            return dir.cleanerOffsets().read();
        } catch (IOException e) {
            LOG.warn(
                    "Cannot read the cleaner checkpoint in {}; its logs will be cleaned from the beginning",
                    dir.path(),
                    e);
            return new HashMap<>();
        }
    }

    @GuardedBy("this")
    private void write(String logDir) {
        Map<TopicPartition, Long> offsets = offsetsIn(logDir);
        offsets.keySet()
                .removeIf(topicPartition -> current.apply(topicPartition)
                        .filter(log -> log.logDir().equals(logDir))
                        .isEmpty());
        directories
                .find(logDir)
                .ifPresent(dir -> directories.onDisk(
                        dir,
                        "writing cleaner offsets",
                        () -> dir.cleanerOffsets().write(offsets)));
    }
}
