package io.regent.broker.log.recovery;

import io.regent.broker.log.UnopenedLog;
import io.regent.broker.log.files.ResumePoint;
import io.regent.broker.log.files.RollNote;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.FileTimes;
import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentOpener;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the segments of a log that cannot be trusted, and truncates the log where they show that it ends. It keeps
 * the flushed records behind a damaged batch. Used by the thread that loads the log.
 *
 * <p>One pass from the resume point checks every batch, and rebuilds indexes, leader epochs and producer state. It
 * flushes only rolled segments and does not advance the recovery point, so a second crash only repeats it. If it
 * truncates a damaged end of the log, the broker counts as restarted after an unclean shutdown.
 */
final class LogRecovery {
    /** A smaller active segment gets no producer snapshot: replaying it is as quick as creating a file. */
    static final int SMALL_SEGMENT_BYTES = 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final UnopenedLog log;
    private final LogLoader.Checkpoints origin;
    private final Map<Long, RollNote> notes;
    private final ResumePointLoader resumePoint;

    /** The offset after each segment that is trusted or recovered, by its base offset. Each is recovered once. */
    private final Map<Long, Long> ends = new HashMap<>();

    private final List<Long> damaged = new ArrayList<>();
    private boolean lacksAbort;
    private boolean hasRebuilt;
    private boolean hasTruncated;

    LogRecovery(
            UnopenedLog log, LogLoader.Checkpoints origin, Map<Long, RollNote> notes, ResumePointLoader resumePoint) {
        this.log = log;
        this.origin = origin;
        this.notes = notes;
        this.resumePoint = resumePoint;
    }

    /** Deletes the segments behind one that has lost its last records, and finds where recovery may resume. */
    void prepareUnflushed(long firstUnflushed) throws IOException {
        Optional<LogSegment> last =
                new LostTailDetector(log.segments, log.config, origin, notes).firstFrom(firstUnflushed);
        if (last.isPresent()) {
            LOG.warn(
                    "Segment {} of {} has lost its last records, as after a power cut. Deleting the later segments;"
                            + " their records are fetched again if another replica has them",
                    last.get().baseOffset(),
                    log.topicPartition);
            discardAfter(last.get());
        }
        resumePoint.find(firstUnflushed, (segment, point) -> flushedDamage(segment, nextBase(segment), point));
    }

    void recoverUnflushed(long firstUnflushed) throws IOException {
        for (LogSegment found : List.copyOf(log.segments.values(firstUnflushed, Long.MAX_VALUE))) {
            if (log.segments.contains(found.baseOffset()) && !ends.containsKey(found.baseOffset())) {
                Optional<ResumePoint> point = resumePoint.in(found);
                if (point.isPresent()) {
                    resume(found, point.get());
                } else {
                    LogSegment segment = unmapped(found);
                    log.segments.add(segment);
                    recover(segment, nextBase(segment));
                }
            }
        }
    }

    private Optional<Long> nextBase(LogSegment segment) {
        return log.segments.higherSegment(segment.baseOffset()).map(LogSegment::baseOffset);
    }

    /**
     * Rebuilds a segment's indexes, and truncates it at the first damaged batch that is not flushed.
     *
     * @param nextBase the base offset of the next segment, which may not be open yet
     */
    void recover(LogSegment segment, Optional<Long> nextBase) throws IOException {
        List<DamagedRange> damage = flushedDamage(segment, nextBase, Optional.empty());
        if (damage.isEmpty() && log.producers.rebuildBefore(segment)) {
            recoverFrom(segment, nextBase, Optional.empty());
        } else {
            recoverAround(segment, nextBase, damage);
        }
    }

    /** Returns the object for a segment that {@link #recover} needs, since it rewrites the indexes. */
    LogSegment unmapped(LogSegment segment) {
        return SegmentOpener.withUnmappedIndexes(segment, segment.txnIndex(), log.config, log.environment.time());
    }

    private List<DamagedRange> flushedDamage(LogSegment segment, Optional<Long> nextBase, Optional<ResumePoint> from)
            throws IOException {
        var extent = new SegmentWalk.Extent(segment.baseOffset(), nextBase.orElse(Long.MAX_VALUE), segment.size());
        // The cleaner flushes what it has written, whether or not the recovery point's checkpoint has followed.
        boolean isCleaned = Math.max(extent.endOffset(), origin.logStartOffset() + 1)
                        <= origin.cleanedTo().orElse(0)
                && !notes.containsKey(segment.baseOffset());
        return FlushedDamageDetector.in(
                new OffsetLookup(segment, extent), from, isCleaned ? extent.endOffset() : origin.flushedTo());
    }

    /** Recovers a segment in or before which damage may hide a marker. Its transaction index and the snapshots stay. */
    private void recoverAround(LogSegment segment, Optional<Long> nextBase, List<DamagedRange> damage)
            throws IOException {
        for (DamagedRange range : damage) {
            damaged.add(range.firstOffset());
            // A cleaned segment may lie above the recovery point. Without its epochs, followers would truncate.
            log.keepStoredEpochsBelow(range.endOffset());
        }
        if (!damage.isEmpty() && damage.getLast().position() == segment.size()) {
            // Only the present indexes show that the file has lost its end.
            boolean _ = segment.offsetIndexFile().createNewFile();
            return;
        }
        TransactionIndexRecovery.Kept transactions = new TransactionIndexRecovery.Kept(segment);
        SegmentRecovery recovery = recoveryOf(segment, nextBase, transactions);
        recovery.skip(damage);
        SegmentRecovery.Result result = recovery.runRepeatably();
        segment.txnIndex().truncateTo(result.nextOffset());
        lacksAbort |= transactions.lacksAbort();
        apply(segment, result, Optional.empty());
    }

    private SegmentRecovery recoveryOf(
            LogSegment segment, Optional<Long> nextBase, TransactionIndexRecovery transactions) {
        hasRebuilt = true;
        return new SegmentRecovery(segment, log.config.indexInterval, transactions, log.epochs(), origin, nextBase);
    }

    /** Recovers what follows the point. A segment that is still sealed is left as it is. */
    private void resume(LogSegment found, ResumePoint point) throws IOException {
        boolean hasSnapshot = log.producers.resumeAt(point);
        if (hasSnapshot && isActive(found) && notes.isEmpty() && !hasTruncated && point.isSealedEndOf(found)) {
            log.markEpochsDurable();
            noteEnd(found, point.offset());
            return;
        }
        if (found.size() == point.last().end()) {
            resumePoint.unseal(point);
        }
        LogSegment segment = SegmentOpener.resumed(
                found,
                point.last().end(),
                Math.max(point.offsets().bytes(), point.times().bytes()),
                point.transactions().bytes(),
                log.config,
                log.environment.time());
        log.segments.add(segment);
        recoverFrom(segment, nextBase(segment), Optional.of(point));
    }

    private void recoverFrom(LogSegment segment, Optional<Long> nextBase, Optional<ResumePoint> from)
            throws IOException {
        SegmentRecovery recovery =
                recoveryOf(segment, nextBase, new TransactionIndexRecovery.Derived(segment, log.producers));
        from.ifPresent(recovery::skipTo);
        // Every start after a crash recovers the active segment, so its indexes can be overwritten in place.
        SegmentRecovery.Result result = isActive(segment) ? recovery.run() : recovery.runRepeatably();
        // The snapshot saves reading this segment again.
        log.producers.endSegment(!isActive(segment) || segment.size() >= SMALL_SEGMENT_BYTES);
        apply(segment, result, from);
    }

    /** Whether this is the last of the open segments. One that is being opened is not among them. */
    private boolean isActive(LogSegment segment) {
        return log.segments.lastSegment().filter(segment::equals).isPresent();
    }

    /** Truncates the log as a segment's recovery has found necessary, and makes a rolled segment durable. */
    private void apply(LogSegment segment, SegmentRecovery.Result result, Optional<ResumePoint> from)
            throws IOException {
        boolean isActive = isActive(segment);
        noteEnd(segment, result.nextOffset());
        if (result.truncatedBytes() > 0) {
            LOG.warn(
                    "Segment {} of {} is corrupt. Truncated {} bytes; the log end offset is now {}",
                    segment.baseOffset(),
                    log.topicPartition,
                    result.truncatedBytes(),
                    result.nextOffset());
            if (from.isPresent()) {
                resumePoint.unseal(from.get());
            }
            // The invalid bytes go last, because after another crash only they would show that the log ends here.
            discardAfter(segment);
            segment.log().truncateTo(segment.size() - result.truncatedBytes());
        }
        boolean mayHaveChanged = result.truncatedBytes() > 0
                || (!origin.clean() && (isActive || result.nextOffset() >= origin.flushedTo()));
        if (mayHaveChanged && segment.size() > 0 && (!result.hasTimestamps() || FileTimes.beginsInOldFormat(segment))) {
            new FileTimes(log.environment.time(), log.environment.clock()).afterRecovery(segment);
        }
        if (!isActive) {
            // The process may have been killed before it flushed this rolled segment.
            segment.log().flush();
        }
    }

    private void discardAfter(LogSegment last) throws IOException {
        hasTruncated = true;
        List<LogSegment> later = List.copyOf(log.segments.higherSegments(last.baseOffset()));
        if (!later.isEmpty()) {
            log.discard(later);
        }
    }

    void discardAll() throws IOException {
        hasTruncated = true;
        log.discardAll(origin.logStartOffset());
    }

    /** Notes the offset after a segment, which then needs no recovery. */
    void noteEnd(LogSegment segment, long nextOffset) {
        ends.put(segment.baseOffset(), nextOffset);
    }

    /**
     * Returns the offset after a segment's last batch. Reading it maps the offset index, so that is the last resort.
     */
    long nextOffset(LogSegment segment) throws IOException {
        Long known = segment.size() == 0 ? Long.valueOf(segment.baseOffset()) : ends.get(segment.baseOffset());
        return known != null ? known : segment.readNextOffset();
    }

    void noteDamageAt(long offset) {
        damaged.add(offset);
    }

    /** Returns the offsets at which loading has met damage. */
    List<Long> damaged() {
        return damaged;
    }

    /** Whether a transaction index lacks an abort, and damage has kept it from being derived. */
    boolean lacksAbort() {
        return lacksAbort;
    }

    /** Whether recovery has written to any file of a segment. */
    boolean hasRebuilt() {
        return hasRebuilt;
    }

    boolean hasTruncated() {
        return hasTruncated;
    }
}
