package io.regent.broker.log;

import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.IndexEnds;
import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.broker.log.segment.TruncatedTailDetector;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;

/**
 * Rebuilds the producer state at an offset by loading the newest earlier snapshot and replaying the records that
 * follow. Called while a log loads, or under the partition log's lock. It never changes the log itself, nor waits for
 * the disk: a snapshot that is incomplete after a crash is detected by its checksum, and closing the log flushes the
 * newest snapshot. A damaged range is skipped, which leaves the state {@linkplain ProducerStates#isComplete
 * incomplete}.
 */
final class ProducerStateLoader {

    /** The most that is read to avoid a replay, which may have to read a full segment. */
    private static final int MAX_TAIL_BYTES = 128 * 1024 * 1024;

    private final LogSegments segments;
    private final ExpiryClock clock;

    ProducerStateLoader(LogSegments segments, ExpiryClock clock) {
        this.segments = segments;
        this.clock = clock;
    }

    /**
     * Rebuilds the state as of {@code lastOffset}.
     *
     * @param cleanWithoutSnapshots the log was closed cleanly; then the absence of any snapshot means that it never had
     *     a producer worth remembering, and nothing is scanned. A log with one segment is scanned, since it may have
     *     lost its only snapshot
     */
    void rebuild(ProducerStates producers, long logStartOffset, long lastOffset, boolean cleanWithoutSnapshots)
            throws IOException {
        if (cleanWithoutSnapshots
                && producers.snapshots().latestOffset().isEmpty()
                && segments.values(logStartOffset, lastOffset).size() != 1) {
            for (long offset : snapshotOffsets(lastOffset).stream().sorted().toList()) {
                producers.setEndOffset(offset);
                producers.takeSnapshot();
            }
            return;
        }
        reload(producers, logStartOffset, lastOffset, false);
    }

    /**
     * Rebuilds the state as of {@code lastOffset} from a snapshot and the records that follow it.
     *
     * @param hasUnseenGaps whether compacted segments may follow the opened ones
     */
    void reload(ProducerStates producers, long logStartOffset, long lastOffset, boolean hasUnseenGaps)
            throws IOException {
        Set<Long> snapshotOffsets = snapshotOffsets(lastOffset);
        boolean loadsSnapshot = producers.endOffset() != lastOffset;
        producers.truncateAndReload(
                logStartOffset, lastOffset, offset -> offset == logStartOffset || segments.contains(offset));
        while (loadsSnapshot && OutdatedSnapshots.isOutdated(producers, segments, hasUnseenGaps)) {
            producers.discardSnapshot(logStartOffset);
        }
        if (lastOffset > producers.endOffset()) {
            for (LogSegment segment : List.copyOf(segments.values(producers.endOffset(), lastOffset))) {
                scan(producers, segment, logStartOffset, lastOffset, snapshotOffsets.contains(segment.baseOffset()));
            }
        }
        producers.setEndOffset(lastOffset);
        producers.reloaded(segments, clock.earlierMs());
        producers.takeSnapshot();
    }

    /**
     * Whether any batch from this offset on has a producer id. For damage, and beyond {@link #MAX_TAIL_BYTES}, it
     * assumes so.
     */
    boolean mayHaveProducersFrom(long offset) throws IOException {
        long bytes = 0;
        for (LogSegment segment : segments.values(offset, Long.MAX_VALUE)) {
            for (SegmentWalk walk = OffsetLookup.among(segments, segment).walkTo(offset); walk.hasNext(); ) {
                if (!(walk.next() instanceof SegmentWalk.Sound sound)) {
                    return true;
                }
                bytes += sound.header().size();
                if (bytes > MAX_TAIL_BYTES
                        || (walk.nextOffset() > offset && sound.batch().hasProducerId())) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * The offsets at which to take snapshots: the starts of the last two segments, and the log end. A later truncation
     * then need not scan the whole log.
     */
    private Set<Long> snapshotOffsets(long lastOffset) {
        Set<Long> offsets = new HashSet<>();
        offsets.add(lastOffset);
        segments.lastSegment().ifPresent(last -> {
            offsets.add(last.baseOffset());
            segments.lowerSegment(last.baseOffset()).ifPresent(lower -> offsets.add(lower.baseOffset()));
        });
        return offsets;
    }

    private void scan(
            ProducerStates producers, LogSegment segment, long logStartOffset, long lastOffset, boolean snapshotFirst)
            throws IOException {
        long from = Math.max(Math.max(segment.baseOffset(), producers.endOffset()), logStartOffset);
        producers.setEndOffset(from);
        if (snapshotFirst) {
            producers.takeSnapshot();
        }
        OffsetLookup lookup = OffsetLookup.among(segments, segment);
        SegmentWalk walk = lookup.walkTo(from);
        while (walk.hasNext() && walk.nextOffset() < lastOffset) {
            SegmentWalk.Step step = walk.next();
            if (step instanceof DamagedRange range && range.contains(Math.max(from, range.firstOffset()))) {
                producers.skip(range);
            } else if (step instanceof SegmentWalk.Sound sound
                    && from < walk.nextOffset()
                    && walk.nextOffset() <= lastOffset) {
                producers.replay(sound.batch()).ifPresent(producers::completeTxn);
            }
        }
        if (walk.nextOffset() < lookup.extent().endOffset() && lookup.extent().endOffset() <= lastOffset) {
            TruncatedTailDetector.find(lookup.source(), lookup.extent(), IndexEnds.of(segment), walk.nextOffset())
                    .ifPresent(producers::skip);
        }
    }
}
