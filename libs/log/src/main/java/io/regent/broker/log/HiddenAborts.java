package io.regent.broker.log;

import io.regent.broker.log.files.SnapshotFormat;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.CorruptSnapshotException;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Knows the transactions that may have been aborted in a segment which is missing together with its transaction index.
 * Those are the ones that were open at the segment's start. Their outcome is unknown until the segment is refilled or
 * discarded. Records behind the segment are not affected. Any thread may ask, without a lock.
 */
final class HiddenAborts {
    private final SegmentStore store;
    private final BatchSearch batches;
    private final LogDamage damage;

    /** The first offset of the oldest such transaction, by the segment's base offset. */
    private final NavigableMap<Long, Long> oldestOpen = new ConcurrentSkipListMap<>();

    HiddenAborts(SegmentStore store, BatchSearch batches, LogDamage damage) {
        this.store = store;
        this.batches = batches;
        this.damage = damage;
    }

    /** Examines the missing segments among the offsets at which loading has met damage. It reads no segment twice. */
    void load(Collection<Long> damaged) throws IOException {
        Map<Long, Long> open = new HashMap<>();
        long readTo = store.segments().firstSegmentBaseOffset().orElseThrow();
        for (long base : new TreeSet<>(damaged)) {
            if (isMissing(base)
                    && LogFileUtils.transactionIndexFile(store.dir(), base).length() == 0) {
                long from = base;
                while (from > readTo && !loadSnapshot(from, open)) {
                    from = store.segments().lowerSegment(from).orElseThrow().baseOffset();
                }
                for (LogSegment segment : store.segments().values(from, base)) {
                    replay(segment, open);
                }
                readTo = base;
                open.values().forEach(first -> oldestOpen.merge(base, first, Math::min));
            }
        }
    }

    /** Replaces the open transactions by those of the snapshot at an offset. Returns false if that cannot be read. */
    private boolean loadSnapshot(long offset, Map<Long, Long> open) {
        Map<Long, Long> found = new HashMap<>();
        try {
            SnapshotFormat.read(
                    LogFileUtils.producerSnapshotFile(store.dir(), offset),
                    entry -> entry.currentTxnFirstOffset().ifPresent(first -> found.put(entry.producerId(), first)));
        } catch (IOException | CorruptSnapshotException unusable) {
            return false;
        }
        open.clear();
        open.putAll(found);
        return true;
    }

    /** Updates the first offsets of the open transactions. Lost records count as one, since they may be restored. */
    private void replay(LogSegment segment, Map<Long, Long> open) throws IOException {
        for (SegmentWalk walk = batches.lookupOf(segment).walkFrom(0, segment.baseOffset()); walk.hasNext(); ) {
            long offset = walk.nextOffset();
            if (!(walk.next() instanceof SegmentWalk.Sound sound)) {
                open.putIfAbsent(RecordBatch.NO_PRODUCER_ID, offset);
            } else if (sound.batch().isControlBatch()) {
                open.remove(sound.batch().producerId());
            } else if (sound.batch().isTransactional()) {
                open.putIfAbsent(sound.batch().producerId(), offset);
            }
        }
        if (isMissing(segment.baseOffset())) {
            open.putIfAbsent(RecordBatch.NO_PRODUCER_ID, segment.baseOffset());
        }
    }

    private boolean isMissing(long base) {
        return store.segments()
                .get(base)
                .filter(segment -> segment.size() == 0 && damage.mayHaveLostIn(segment))
                .isPresent();
    }

    /** Returns where the oldest transaction begins that a segment behind an offset hides, or the largest long. */
    long firstOffsetFor(long offset) {
        return oldestOpen.isEmpty()
                ? Long.MAX_VALUE
                : oldestOpen.tailMap(offset, false).entrySet().stream()
                        .filter(entry -> isMissing(entry.getKey()))
                        .mapToLong(Map.Entry::getValue)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }
}
