package io.regent.broker.log;

import static org.apache.kafka.storage.internals.log.LogFileUtils.DELETED_FILE_SUFFIX;

import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentOpener;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.common.Invariant;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.SnapshotFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes, replaces and splits segment files so that a crash at any point leaves a directory that loads. Callers hold
 * the partition log's lock, or own the directory alone while it loads. It never decides what to delete.
 *
 * <p>A file is renamed to {@code .deleted} at once and removed later, so that a fetch in flight can finish. New files
 * are written as {@code .cleaned} and renamed to {@code .swap} when complete. They lose that suffix once the old
 * segments are marked as deleted. Loading finishes a swap that was interrupted.
 */
public final class SegmentFiles {
    public static final String CLEANED_SUFFIX = ".cleaned";
    public static final String SWAP_SUFFIX = ".swap";

    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);

    private final LogEnvironment environment;
    private final LogSegments segments;
    private final Runnable flushEpochs;

    /** @param flushEpochs writes the leader epochs if their file has outdated entries */
    SegmentFiles(LogEnvironment environment, LogSegments segments, Runnable flushEpochs) {
        this.environment = environment;
        this.segments = segments;
        this.flushEpochs = flushEpochs;
    }

    /** @param sourceBytes the size of the segments whose batches will be copied into the new segment */
    public static LogSegment createCleaned(File dir, LogConfig config, long baseOffset, long sourceBytes)
            throws IOException {
        LogSegment.deleteIfExists(dir, baseOffset, CLEANED_SUFFIX);
        return SegmentOpener.empty(dir, baseOffset, CLEANED_SUFFIX, config, sourceBytes);
    }

    /**
     * Marks the files deleted now and removes them after {@code delayMs}. The segments must have left the segment map
     * already.
     */
    void deleteLater(Collection<LogSegment> toDelete, String logDir, long delayMs) throws IOException {
        assert Invariant.holds(
                toDelete.stream()
                        .noneMatch(each -> segments.get(each.baseOffset()).equals(Optional.of(each))),
                "A deleted segment has left its log");
        List<LogSegment> files = List.copyOf(toDelete);
        markDeleted(files);
        if (!files.isEmpty()) {
            environment.removeLater("delete-file", logDir, () -> removeAfterEpochs(files, logDir), delayMs);
        }
    }

    /**
     * Writes a raised first epoch, and then removes the files. If neither showed that the log start has risen, a start
     * after a crash would take the deleted offsets for a hole.
     */
    private void removeAfterEpochs(List<LogSegment> files, String logDir) {
        try {
            flushEpochs.run();
        } finally {
            // A write may fail for lack of the file descriptors that the removal frees.
            remove(files, logDir);
        }
    }

    /** Removes the files now. */
    void deleteNow(Collection<LogSegment> toDelete, String logDir) throws IOException {
        List<LogSegment> files = List.copyOf(toDelete);
        markDeleted(files);
        remove(files, logDir);
    }

    /** Gives the files of segments the suffix of deleted ones, unless they have it. */
    static void markDeleted(List<LogSegment> files) throws IOException {
        for (LogSegment segment : files) {
            if (!segment.hasSuffix(DELETED_FILE_SUFFIX)) {
                restoreNames(segment);
                segment.changeFileSuffixes("", DELETED_FILE_SUFFIX);
            }
        }
    }

    private void remove(List<LogSegment> files, String logDir) {
        LOG.debug("Removing segment files {}", files);
        environment.onDisk(logDir, () -> "removing segment files " + files, () -> {
            for (LogSegment segment : files) {
                segment.deleteIfExists();
            }
        });
    }

    /** Removes the producer snapshots of segments that are gone. */
    void deleteSnapshotsLater(ProducerStates producers, Collection<LogSegment> gone, String logDir, long delayMs)
            throws IOException {
        List<SnapshotFile> snapshots = new ArrayList<>();
        for (LogSegment segment : gone) {
            producers.snapshots().retire(segment.baseOffset()).ifPresent(snapshots::add);
        }
        if (snapshots.isEmpty()) {
            return;
        }
        Runnable removal = () -> environment.onDisk(logDir, () -> "removing producer snapshots " + snapshots, () -> {
            for (SnapshotFile snapshot : snapshots) {
                snapshot.deleteIfExists();
            }
        });
        environment.removeLater("delete-producer-snapshot", logDir, removal, delayMs);
    }

    /**
     * Replaces old segments with complete {@code .cleaned} segments.
     *
     * @return the old segments whose base offsets no new segment reuses
     */
    List<LogSegment> replace(List<LogSegment> fresh, List<LogSegment> old, File dir, long delayMs) throws IOException {
        List<LogSegment> added = fresh.stream()
                .sorted(Comparator.comparingLong(LogSegment::baseOffset))
                .toList();
        Set<Long> addedOffsets = added.stream().map(LogSegment::baseOffset).collect(Collectors.toSet());
        // Since the caller read the old segments, retention may have removed some, or a rebuild reopened them.
        List<LogSegment> replaced = old.stream()
                .flatMap(segment -> segments.get(segment.baseOffset()).stream())
                .sorted(Comparator.comparingLong(LogSegment::baseOffset))
                .toList();
        // Rename the highest offset first, because a loader that finds a .cleaned file discards the .swap files at and
        // above it.
        for (LogSegment segment : added.reversed()) {
            segment.changeFileSuffixes(CLEANED_SUFFIX, SWAP_SUFFIX);
        }
        added.reversed().forEach(segments::add);
        for (LogSegment segment : replaced) {
            if (!addedOffsets.contains(segment.baseOffset())) {
                segments.remove(segment.baseOffset());
            }
            deleteLater(List.of(segment), dir.getParent(), delayMs);
        }
        for (LogSegment segment : added) {
            segment.changeFileSuffixes(SWAP_SUFFIX, "");
        }
        Utils.flushDir(dir.toPath());
        return replaced.stream()
                .filter(segment -> !addedOffsets.contains(segment.baseOffset()))
                .toList();
    }

    /** A file that has vanished while it was open could still be read, but its rename would fail the directory. */
    private static void restoreNames(LogSegment replaced) throws IOException {
        for (File file : List.of(replaced.log().file(), replaced.offsetIndexFile(), replaced.timeIndexFile())) {
            if (!file.exists()) {
                Files.createFile(file.toPath());
            }
        }
    }

    /**
     * Splits a segment whose offsets do not fit 32 bits relative to its base (KAFKA-6264).
     *
     * @return the removed segments, which include the original only if no new segment has its base offset
     * @throws CorruptRecordException if the segment is damaged, since a wrong offset would become the name of a file
     */
    List<LogSegment> split(LogSegment overflowed, File dir, LogConfig config) throws IOException {
        requireSound(overflowed);
        LOG.info("Splitting segment {} because its offsets overflow its index", overflowed);
        List<LogSegment> parts = new ArrayList<>();
        try {
            int position = 0;
            while (position < overflowed.log().sizeInBytes()) {
                var firstBatch =
                        overflowed.log().batchesFrom(position).iterator().next();
                LogSegment part = createCleaned(dir, config, firstBatch.baseOffset(), overflowed.size());
                parts.add(part);
                int appended = part.appendFromFile(overflowed.log(), position);
                if (appended == 0) {
                    throw new IllegalStateException("No batch at position " + position + " of " + overflowed);
                }
                position += appended;
            }
            for (LogSegment part : parts) {
                part.onBecomeInactiveSegment();
                part.flush();
                part.setLastModified(overflowed.lastModified());
            }
        } catch (IOException | RuntimeException e) {
            discard(parts, e);
            throw e;
        }
        return replace(parts, List.of(overflowed), dir, config.fileDeleteDelayMs);
    }

    private void requireSound(LogSegment segment) throws IOException {
        for (SegmentWalk walk = OffsetLookup.among(segments, segment).walkTo(segment.baseOffset()); walk.hasNext(); ) {
            if (walk.next() instanceof DamagedRange range) {
                throw new CorruptRecordException("Cannot split " + segment.log().file() + ": the batch at position "
                        + range.position() + " " + range.reason());
            }
        }
    }

    private static void discard(List<LogSegment> parts, Exception cause) {
        for (LogSegment part : parts) {
            try {
                part.close();
                part.deleteIfExists();
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
        }
    }
}
