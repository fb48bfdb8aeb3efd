package io.regent.broker.log.cleaner;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.metadata.znode.ClusterIdZnode;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;

/**
 * The part of one log that can be cleaned: offsets from {@code firstDirty} up to {@code firstUncleanable}. Immutable.
 *
 * @param firstDirty the first offset that was never cleaned
 * @param firstUncleanable where cleaning must stop: at the active segment, the last stable offset, or records younger
 *     than min.compaction.lag.ms
 * @param cleanBytes bytes below {@code firstDirty}
 * @param dirtyBytes bytes between the two offsets
 * @param overdueMs by how much the oldest record is older than max.compaction.lag.ms (KIP-354)
 * @param spared the segments that a pass must leave alone
 */
record CleaningCandidate(
        PartitionLog log,
        long firstDirty,
        long firstUncleanable,
        long cleanBytes,
        long dirtyBytes,
        long overdueMs,
        SparedSegments spared) {

    static CleaningCandidate of(PartitionLog log, long firstDirty, SparedSegments spared, long nowMs)
            throws IOException {
        LogConfig config = log.config();
        LogSegments segments = log.store().segments();
        Collection<LogSegment> inactive = List.copyOf(segments.nonActiveLogSegmentsFrom(firstDirty)).stream()
                .filter(segment -> !spared.contains(segment))
                .toList();
        long bound = Math.min(log.lastStableOffset(), segments.activeSegment().baseOffset());
        if (config.compactionLagMs > 0) {
            bound = Math.min(bound, firstTooYoung(log, inactive, nowMs - config.compactionLagMs));
        }
        bound = Math.max(Math.min(bound, decidedBelow(log)), firstDirty);
        long firstUncleanable = segments.nonActiveLogSegmentsFrom(bound).stream()
                .findFirst()
                .orElseGet(segments::activeSegment)
                .baseOffset();
        long dirtyFrom = Math.min(firstDirty, firstUncleanable);
        return new CleaningCandidate(
                log,
                firstDirty,
                firstUncleanable,
                LogSegments.sizeInBytes(segments.values(0, firstDirty)),
                LogSegments.sizeInBytes(segments.values(dirtyFrom, firstUncleanable)),
                overdueMs(inactive, nowMs - Math.max(config.maxCompactionLagMs, 0)),
                spared);
    }

    /** The offset from which damage hides which transactions were aborted. */
    private static long decidedBelow(PartitionLog log) {
        return log.firstDoubtfulOffset(log.logStartOffset());
    }

    /**
     * Returns where cleaning starts. If the checkpoint lies outside the log, as after damage, the whole log must be
     * cleaned.
     */
    static long firstDirty(PartitionLog log, OptionalLong cleanedTo) {
        long checkpoint = cleanedTo.orElse(log.logStartOffset());
        boolean valid = checkpoint >= log.logStartOffset() && checkpoint <= log.logEndOffset();
        return valid ? checkpoint : log.logStartOffset();
    }

    private static long firstTooYoung(PartitionLog log, Collection<LogSegment> segments, long youngestMs)
            throws IOException {
        for (LogSegment segment : segments) {
            if (!log.timeIndexes().isOlder(segment, youngestMs + 1)) {
                return segment.baseOffset();
            }
        }
        return Long.MAX_VALUE;
    }

    private static long overdueMs(Collection<LogSegment> segments, long oldestMs) {
        return segments.stream()
                .mapToLong(CleaningCandidate::firstTimestamp)
                .filter(timestamp -> timestamp > 0 && timestamp < oldestMs)
                .map(timestamp -> oldestMs - timestamp)
                .max()
                .orElse(0);
    }

    /** A damaged header has no timestamp. The next pass finds that damage. */
    private static long firstTimestamp(LogSegment segment) {
        try {
            return segment.getFirstBatchTimestamp();
        } catch (KafkaException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return RecordBatch.NO_TIMESTAMP;
        }
    }

    /** The offset below which no tombstone or marker has an older record left that depends on it. */
    long removableBelow() {
        return Math.min(firstDirty, spared.firstOffset());
    }

    /** Whether damage has been found or repaired since the log was measured. */
    boolean isOutdated() {
        return !spared.equals(SparedSegments.of(log)) || decidedBelow(log) < firstUncleanable;
    }

    double dirtyRatio() {
        long total = cleanBytes + dirtyBytes;
        return total == 0 ? 0 : (double) dirtyBytes / total;
    }

    /** Whether a pass with this removal limit would remove a tombstone or marker that the last pass had to keep. */
    boolean releasesBelow(long limit) {
        // Such a pass would also compact the log, which the hold of a restore forbids.
        boolean isRestoring = log.config().maxCompactionLagMs == ClusterIdZnode.Restore.HOLD;
        return !isRestoring
                && firstDirty <= firstUncleanable
                && firstUncleanable <= decidedBelow(log)
                && log.tombstones().heldFrom() < Math.min(limit, removableBelow());
    }

    /** Whether the log is due for a pass by min.cleanable.dirty.ratio, max.compaction.lag.ms or a shortage of space. */
    boolean isDue() {
        double minRatio = log.config().minCleanableRatio;
        // A log that refuses producers would never reach its ratio. A ratio of 1 suspends compaction, as in a restore.
        boolean needsSpace = minRatio < 1 && log.space().is(SpaceLevel.SHORT);
        return dirtyBytes > 0 && (overdueMs > 0 || dirtyRatio() > minRatio || needsSpace);
    }
}
