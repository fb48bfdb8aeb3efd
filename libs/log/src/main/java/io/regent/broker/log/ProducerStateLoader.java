package io.regent.broker.log;

import io.regent.broker.log.batch.BatchChecks;
import io.regent.broker.log.segment.SegmentChunks;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.FileRecords.LogOffsetPosition;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;

/**
 * Rebuilds the producer state at an offset by loading the newest earlier snapshot and replaying the records that
 * follow. Called while a log loads, or under the partition log's lock. It never changes the log itself, nor waits for
 * the disk: a snapshot that is incomplete after a crash is detected by its checksum, and closing the log flushes the
 * newest snapshot.
 */
final class ProducerStateLoader {
    private static final int CHUNK_BYTES = 256 * 1024;

    /** The most headers that are read to avoid a replay. That many take about as long as replaying a full segment. */
    private static final int MAX_TAIL_BATCHES = 100_000;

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
     *     a producer worth remembering, and nothing is scanned
     */
    void rebuild(ProducerStates producers, long logStartOffset, long lastOffset, boolean cleanWithoutSnapshots)
            throws IOException {
        if (cleanWithoutSnapshots && producers.snapshots().latestOffset().isEmpty()) {
            for (long offset : snapshotOffsets(lastOffset).stream().sorted().toList()) {
                producers.setEndOffset(offset);
                producers.takeSnapshot();
            }
            return;
        }
        reload(producers, logStartOffset, lastOffset, false);
    }

    /**
     * Rebuilds the state at the start of a segment that is to be recovered, and may not be among the opened ones yet.
     */
    void rebuildBefore(LogSegment segment, ProducerStates producers, long logStartOffset, boolean isCompacted)
            throws IOException {
        reload(
                producers,
                logStartOffset,
                segment.baseOffset(),
                isCompacted && !segments.contains(segment.baseOffset()));
    }

    private void reload(ProducerStates producers, long logStartOffset, long lastOffset, boolean hasUnseenGaps)
            throws IOException {
        Set<Long> snapshotOffsets = snapshotOffsets(lastOffset);
        boolean loadsSnapshot = producers.endOffset() != lastOffset;
        producers.truncateAndReload(logStartOffset, lastOffset);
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

    /** Whether any batch from this offset on has a producer id. Beyond {@link #MAX_TAIL_BATCHES}, it assumes so. */
    boolean mayHaveProducersFrom(long offset) throws IOException {
        int batches = 0;
        for (LogSegment segment : segments.values(offset, Long.MAX_VALUE)) {
            LogOffsetPosition start = segment.translateOffset(offset);
            for (RecordBatch batch : segment.log().batchesFrom(start == null ? segment.size() : start.position)) {
                if (batch.hasProducerId() || ++batches > MAX_TAIL_BATCHES) {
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
        LogOffsetPosition start = segment.translateOffset(from);
        if (start != null) {
            load(producers, segment.log(), start.position, endPosition(segment, lastOffset));
        }
    }

    /**
     * Replays a range of the file. Producers may be waiting, so the file is read in large chunks instead of batch by
     * batch.
     */
    private static void load(ProducerStates producers, FileRecords file, int start, int end) throws IOException {
        SegmentChunks chunks = new SegmentChunks(Math.clamp(end - start, 1, CHUNK_BYTES), bytes -> {});
        int position = start;
        while (position < end) {
            MemoryRecords batches = chunks.readWhole(file, position);
            int length = Math.min(batches.validBytes(), end - position);
            if (length == 0) {
                return;
            }
            load(producers, BatchChecks.trimmed(batches, length));
            position += length;
        }
    }

    private int endPosition(LogSegment segment, long lastOffset) throws IOException {
        boolean holdsLastOffset = segments.floorSegment(lastOffset)
                .filter(floor -> floor.baseOffset() == segment.baseOffset())
                .isPresent();
        LogOffsetPosition position = holdsLastOffset ? segment.translateOffset(lastOffset) : null;
        return position == null ? segment.size() : position.position;
    }

    private static void load(ProducerStates producers, Records records) {
        Map<Long, ProducerAppendInfo> loaded = new HashMap<>();
        List<CompletedTxn> completed = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            if (batch.hasProducerId()) {
                loaded.computeIfAbsent(batch.producerId(), id -> producers.prepareUpdate(id, AppendOrigin.REPLICATION))
                        .append(batch, Optional.empty())
                        .ifPresent(completed::add);
            }
        }
        loaded.values().forEach(producers::update);
        completed.forEach(producers::completeTxn);
    }
}
