package io.regent.broker.log.recovery;

import io.regent.broker.log.UnopenedLog;
import io.regent.broker.log.files.DamageNotes;
import io.regent.broker.log.files.MergedSegments;
import io.regent.broker.log.files.RollNote;
import io.regent.broker.log.segment.IndexEnds;
import io.regent.broker.log.segment.SegmentOpener;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.apache.kafka.storage.internals.log.CorruptIndexException;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the segment files of a log, and checks the ends of the flushed ones against their indexes. It has a segment
 * recovered if they disagree. Used by the thread that loads the log.
 *
 * <p>Indexes that end in zeros are rebuilt. Kafka and older releases leave such files if the power fails soon after a
 * clean stop.
 */
final class SegmentLoader {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentLoader.class);

    private static final List<String> INDEX_SUFFIXES = List.of(
            LogFileUtils.INDEX_FILE_SUFFIX, LogFileUtils.TIME_INDEX_FILE_SUFFIX, LogFileUtils.TXN_INDEX_FILE_SUFFIX);

    private final UnopenedLog log;
    private final LogLoader.Checkpoints origin;
    private final NavigableMap<Long, RollNote> notes;
    private final LogRecovery recovery;
    private final HoleDetector holes;
    private NavigableSet<Long> baseOffsets = new TreeSet<>();
    private long firstUnflushed = Long.MAX_VALUE;

    SegmentLoader(
            UnopenedLog log, LogLoader.Checkpoints origin, NavigableMap<Long, RollNote> notes, LogRecovery recovery) {
        this.log = log;
        this.origin = origin;
        this.notes = notes;
        this.recovery = recovery;
        this.holes = new HoleDetector(log, origin);
    }

    /** Returns the base offset of the first segment that may not have been flushed. */
    long firstUnflushed() {
        return firstUnflushed;
    }

    /** Opens the segments in ascending order, because a segment's transactions may depend on earlier segments. */
    void openAll(MergedSegments merged) throws IOException {
        list();
        var overlaps = new SegmentOverlapResolver(
                log.dir,
                DamageNotes.read(log.listing()).offsets(),
                merged,
                log.environment.spaceIn(log.dir.getParent()));
        for (Long base = baseOffsets.ceiling(0L); base != null; base = baseOffsets.higher(base)) {
            log.segments.add(open(base, overlaps));
        }
    }

    /** Takes the segments from the listing, and deletes the indexes that have none. */
    private void list() throws IOException {
        baseOffsets = log.listing().baseOffsets();
        for (File file : log.listing().endingIn("index")) {
            if (INDEX_SUFFIXES.stream().anyMatch(file.getName()::endsWith)
                    && !baseOffsets.contains(LogFileUtils.offsetFromFile(file))
                    && file.isFile()) {
                LOG.warn("Deleting index file {}, which has no log file", file);
                Files.deleteIfExists(file.toPath());
            }
        }
        if (!origin.clean()) {
            long from = notes.isEmpty() ? origin.recoveryPoint() : Math.min(origin.recoveryPoint(), notes.firstKey());
            firstUnflushed = Objects.requireNonNullElse(baseOffsets.floor(from), from);
        }
    }

    private LogSegment open(long baseOffset, SegmentOverlapResolver overlaps) throws IOException {
        LogSegment segment = SegmentOpener.existing(log.dir, baseOffset, log.config, log.environment.time());
        // Recovery alone judges the active segment after a crash, and one whose roll was not flushed.
        if (baseOffset >= firstUnflushed && (baseOffset == baseOffsets.last() || notes.containsKey(baseOffset))) {
            return segment;
        }
        IndexEnds ends = log.listing().has(segment.offsetIndexFile()) ? IndexEnds.of(segment) : IndexEnds.NONE;
        if (overlaps.resolve(segment, ends, baseOffsets)) {
            log.relist();
            list();
        }
        Long next = baseOffsets.higher(baseOffset);
        if (next != null && holes.markBehind(segment, ends, next)) {
            log.relist();
            list();
        }
        // An unflushed segment is recovered later in any case, and its epochs must follow those of the earlier ones.
        if (baseOffset < firstUnflushed && !isTrusted(segment, ends)) {
            segment = recovery.unmapped(segment);
            recovery.recover(segment, Optional.ofNullable(baseOffsets.higher(baseOffset)));
        }
        return segment;
    }

    private boolean isTrusted(LogSegment segment, IndexEnds ends) throws IOException {
        long baseOffset = segment.baseOffset();
        try {
            segment.sanityCheck(!log.listing().has(segment.timeIndexFile()));
            ends.requireWritten(segment);
            if (segment.size() == 0 && !ends.lieBelow(baseOffset)) {
                recovery.noteDamageAt(baseOffset);
            }
            if (baseOffset != baseOffsets.last() || trustEnd(segment, ends)) {
                return true;
            }
            LOG.warn(
                    "The end of {} disagrees with its indexes or its checkpoint; recovering that segment",
                    segment.log().file());
        } catch (NoSuchFileException e) {
            LOG.warn("{}. Rebuilding the index from the log file.", e.getMessage());
        } catch (CorruptIndexException e) {
            LOG.warn("An index of segment {} is corrupt; rebuilding it: {}", segment, e.getMessage());
        }
        return false;
    }

    /** After a clean shutdown, the log ends at its recovery point, unless that checkpoint is missing. */
    private boolean trustEnd(LogSegment last, IndexEnds ends) throws IOException {
        OptionalLong trusted = ends.nextOffsetOf(last).stream()
                .filter(end -> end == origin.recoveryPoint() || origin.recoveryPoint() <= last.baseOffset())
                .findFirst();
        trusted.ifPresent(end -> recovery.noteEnd(last, end));
        return trusted.isPresent();
    }
}
