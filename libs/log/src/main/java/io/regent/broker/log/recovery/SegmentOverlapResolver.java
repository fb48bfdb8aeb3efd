package io.regent.broker.log.recovery;

import com.google.common.io.ByteStreams;
import io.regent.broker.log.OutdatedBytes;
import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.files.MergedSegments;
import io.regent.broker.log.segment.BatchHeader;
import io.regent.broker.log.segment.IndexEnds;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the overlap of a segment with later ones, which arises when files are copied from two versions of a log. Used by
 * the thread that loads the log, before the later segments are opened.
 *
 * <p>Only bytes whose offsets the other file spans become {@link OutdatedBytes}: a later segment that ends within the
 * earlier one, or else the end of the earlier one. Nothing else decides which file stays, since a copy resets the times
 * of files, and a checkpoint may come from either version. In a doubtful case both files stay as they are.
 *
 * <p>Each change first removes the earlier segment's offset index. The loader then rebuilds that segment's indexes and
 * the later producer snapshots, and a start after a crash examines the segment again.
 *
 * <p>Two batches, or a batch and an index, must show the overlap, so one flipped bit removes nothing. Segments that the
 * cleaner has merged into an earlier one may overlap no batch, and only {@link MergedSegments} shows them.
 *
 * @param notedDamage where the last run has found damage, which an overlap resembles
 */
record SegmentOverlapResolver(File dir, List<Long> notedDamage, MergedSegments merged, DiskSpace space) {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentOverlapResolver.class);

    /**
     * What the sound batches of a segment show, if its neighbours do not limit their offsets.
     *
     * @param firstBatches the first batch that reaches each base offset of the log
     * @param end the offset after the last batch
     * @param confirmedEnd the offset that the segment reaches even if one bit has flipped
     */
    private record Contents(
            IndexEnds indexes, NavigableMap<Long, BatchHeader> firstBatches, long end, long confirmedEnd) {}

    /** Sets aside what a segment and the later ones both have. Returns whether any file has changed. */
    boolean resolve(LogSegment segment, IndexEnds indexes, NavigableSet<Long> baseOffsets) throws IOException {
        Long next = baseOffsets.higher(segment.baseOffset());
        if (next == null) {
            return false;
        }
        long mergedEnd = merged.endOf(segment, indexes, next).orElse(-1);
        if (baseOffsets.contains(mergedEnd)) {
            for (long base : baseOffsets.subSet(next, mergedEnd)) {
                setAside(base, segment);
            }
            return true;
        }
        if (!mayReach(segment, indexes, next)) {
            return false;
        }
        Optional<Contents> earlier = read(segment.baseOffset(), baseOffsets).filter(own -> own.confirmedEnd() > next);
        if (earlier.isEmpty()) {
            return false;
        }
        long end = earlier.get().end();
        boolean changed = false;
        for (long base : baseOffsets.subSet(next, end)) {
            BatchHeader shared = earlier.get().firstBatches().ceilingEntry(base).getValue();
            Optional<Contents> later = read(base, baseOffsets).filter(found -> !isNewer(found, shared, end));
            if (later.isEmpty() || !endsBy(later.get(), end)) {
                // A later segment of an older leader epoch has records that a truncation had removed.
                boolean reachesFurther = later.filter(found -> found.confirmedEnd() > end)
                        .map(found -> found.firstBatches().firstEntry().getValue())
                        .filter(first -> first.leaderEpoch() >= shared.leaderEpoch())
                        .isPresent();
                return (reachesFurther && shared.firstOffset() >= base && setEndAside(segment, shared, base))
                        || changed;
            }
            setAside(base, segment);
            changed = true;
        }
        return changed;
    }

    /** Trusts the indexes, unless one is missing, or may have been rebuilt without what was taken for damage. */
    private boolean mayReach(LogSegment segment, IndexEnds indexes, long next) {
        boolean isDoubtful = notedDamage.stream().anyMatch(offset -> segment.baseOffset() <= offset && offset < next)
                || (indexes.position().isEmpty() && !segment.offsetIndexFile().exists());
        try {
            return !indexes.lieBelow(next)
                    || (isDoubtful && indexes.nextOffsetOf(segment).orElse(next) > next);
        } catch (IOException unreadable) {
            // The scan or a read reports these bytes.
            return false;
        }
    }

    /** Reads a whole segment. The result is empty if that fails, since the log may be usable all the same. */
    private Optional<Contents> read(long base, NavigableSet<Long> baseOffsets) {
        File file = LogFileUtils.logFile(dir, base);
        try (FileChannel channel = FileChannel.open(file.toPath())) {
            IndexEnds indexes = IndexEnds.of(dir, base);
            NavigableMap<Long, BatchHeader> firstBatches = new TreeMap<>();
            long end = base;
            long confirmedEnd = base;
            var extent = new SegmentWalk.Extent(base, Long.MAX_VALUE, (int) channel.size());
            for (SegmentWalk walk = new SegmentWalk(channel::read, extent); walk.hasNext(); ) {
                if (walk.next() instanceof SegmentWalk.Sound(BatchHeader batch, var bytes, var _)) {
                    firstBatches.putIfAbsent(baseOffsets.floor(batch.lastOffset()), batch);
                    // No checksum covers an offset, so a batch behind a gap needs an index to confirm it. Kafka may
                    // have indexed a flipped offset, but such a batch would exactly fill the gap before the next
                    // segment.
                    boolean fillsGap = Long.bitCount(batch.firstOffset() ^ end) == 1
                            && baseOffsets.contains(end + batch.nextOffset() - batch.firstOffset());
                    boolean isConfirmed =
                            batch.firstOffset() == end || (indexes.names(batch.lastOffset()) && !fillsGap);
                    confirmedEnd = isConfirmed ? batch.nextOffset() : end;
                    end = batch.nextOffset();
                }
            }
            return Optional.of(new Contents(indexes, firstBatches, end, confirmedEnd));
        } catch (IOException e) {
            LOG.warn("Cannot read {} to compare it with its neighbours: {}. The file stays.", file, e.toString());
            return Optional.empty();
        }
    }

    /**
     * Whether a segment was written after a batch that claims its offsets. A higher leader epoch shows that a power cut
     * has undone the batch's truncation. A later time counts only against a last batch, whose offset may have flipped.
     */
    private static boolean isNewer(Contents later, BatchHeader batch, long end) {
        return later.firstBatches().values().stream()
                .limit(1)
                .anyMatch(first -> first.leaderEpoch() > batch.leaderEpoch()
                        || (batch.nextOffset() == end && first.maxTimestamp() > batch.maxTimestamp()));
    }

    /** Whether a segment has no offset from {@code end} on. A file that has lost all its records may have had some. */
    private static boolean endsBy(Contents later, long end) {
        boolean isStandIn = later.firstBatches().isEmpty() && later.indexes().timestamp() > 0;
        return later.end() <= end && later.indexes().lieBelow(end) && !isStandIn;
    }

    private void setAside(long base, LogSegment earlier) throws IOException {
        Path file = LogFileUtils.logFile(dir, base).toPath();
        Path aside = OutdatedBytes.unusedFile(dir, base);
        removeOffsetIndex(earlier);
        // The indexes go first, since without their segment they would show that records are missing.
        Files.deleteIfExists(LogFileUtils.offsetIndexFile(dir, base).toPath());
        Files.deleteIfExists(LogFileUtils.timeIndexFile(dir, base).toPath());
        Files.deleteIfExists(LogFileUtils.transactionIndexFile(dir, base).toPath());
        Utils.flushDir(dir.toPath());
        Files.move(file, aside);
        Utils.flushDir(dir.toPath());
        LOG.warn("Renamed {} to {}, because the segment {} spans its offsets", file, aside, earlier.baseOffset());
    }

    /** Moves a batch and all later ones out of a segment. Returns false if the disk has no room for their copy. */
    private boolean setEndAside(LogSegment segment, BatchHeader first, long laterBase) throws IOException {
        File file = segment.log().file();
        Path aside = OutdatedBytes.unusedFile(dir, laterBase);
        if (!space.tryWrite(() -> copy(file, first.position(), aside))) {
            Files.deleteIfExists(aside);
            LOG.warn("The disk has no room to set the end of {} aside. The next start tries again.", file);
            return false;
        }
        removeOffsetIndex(segment);
        segment.log().truncateTo(first.position());
        segment.log().flush();
        LOG.warn("Moved the end of {} to {}, because the segment {} spans its offsets", file, aside, laterBase);
        return true;
    }

    private static void copy(File file, int position, Path target) throws IOException {
        try (FileChannel from = FileChannel.open(file.toPath());
                FileChannel to = FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteStreams.copy(from.position(position), to);
            to.force(true);
        }
    }

    private void removeOffsetIndex(LogSegment segment) throws IOException {
        Files.deleteIfExists(segment.offsetIndexFile().toPath());
        Utils.flushDir(dir.toPath());
    }
}
