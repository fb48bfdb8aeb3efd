package io.regent.broker.log;

import io.regent.broker.log.batch.BatchChecks;
import io.regent.common.ExpiryClock;
import java.io.File;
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
import org.apache.kafka.storage.internals.log.ProducerStateManager;

/**
 * Rebuilds the producer state at an offset by loading the newest earlier snapshot and replaying the records that
 * follow. Called while a log loads, or under the partition log's lock. It never changes the log itself, nor waits for
 * the disk: a snapshot that is incomplete after a crash is detected by its checksum, and closing the log flushes the
 * newest snapshot.
 */
final class ProducerStateLoader {
    private static final int CHUNK_BYTES = 256 * 1024;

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
        Set<Long> snapshotOffsets = snapshotOffsets(lastOffset);
        if (cleanWithoutSnapshots && producers.latestSnapshotOffset().isEmpty()) {
            for (long offset : snapshotOffsets.stream().sorted().toList()) {
                producers.updateMapEndOffset(offset);
                snapshot(producers);
            }
            return;
        }
        boolean nobodyToForget = producers.isEmpty() && producers.mapEndOffset() >= lastOffset;
        producers.truncateAndReload(logStartOffset, lastOffset, clock.earlierMs());
        if (lastOffset > producers.mapEndOffset() && !nobodyToForget) {
            for (LogSegment segment : List.copyOf(segments.values(producers.mapEndOffset(), lastOffset))) {
                scan(producers, segment, logStartOffset, lastOffset, snapshotOffsets.contains(segment.baseOffset()));
            }
        }
        producers.updateMapEndOffset(lastOffset);
        producers.reloaded(segments, clock.earlierMs());
        snapshot(producers);
    }

    /** Declares that the loaded producers are those as of an offset, and deletes the snapshots beyond that offset. */
    void continueAt(ProducerStateManager producers, long logStartOffset, long offset) throws IOException {
        // A state that is at the requested offset already loads no snapshot.
        producers.updateMapEndOffset(offset);
        producers.truncateAndReload(logStartOffset, offset, clock.earlierMs());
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

    private static void snapshot(ProducerStateManager producers) throws IOException {
        Optional<File> unused = producers.takeSnapshot(false);
    }

    private void scan(
            ProducerStateManager producers,
            LogSegment segment,
            long logStartOffset,
            long lastOffset,
            boolean snapshotFirst)
            throws IOException {
        long from = Math.max(Math.max(segment.baseOffset(), producers.mapEndOffset()), logStartOffset);
        producers.updateMapEndOffset(from);
        if (snapshotFirst) {
            snapshot(producers);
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
    private static void load(ProducerStateManager producers, FileRecords file, int start, int end) throws IOException {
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

    private static void load(ProducerStateManager producers, Records records) {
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
