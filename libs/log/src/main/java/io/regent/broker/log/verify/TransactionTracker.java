package io.regent.broker.log.verify;

import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Follows the transactions of a log through its batches, from any segment on. Used by one thread.
 *
 * <p>An index was written from batches that may be gone now, so the batches only set bounds for its entries:
 *
 * <ul>
 *   <li>A gap may have held the start or the marker of any transaction. Compaction, damage and a range that was given
 *       up leave gaps, and all offsets before the first batch are one.
 *   <li>Batches below the log start need no entry, since a broker replays its producers only from there.
 *   <li>Neither do batches that compaction has emptied.
 * </ul>
 */
public final class TransactionTracker {
    /** Bounds each table to about 10 MB. */
    private static final int MAX_PRODUCERS = 100_000;

    /**
     * A transaction whose marker has not been seen.
     *
     * @param gapEnd the end of the last gap before its first batch
     * @param lastRecords the offset of its last batch that needs an entry, or -1
     */
    private record Open(long firstOffset, long gapEnd, long lastRecords) {}

    private final long logStartOffset;

    /** By producer, oldest first. */
    private final SequencedMap<Long, Open> open = new LinkedHashMap<>();

    /** The first batch since the last gap that needs an entry, by producer, oldest first. */
    private SequencedMap<Long, Long> certain = new LinkedHashMap<>();

    private final SequencedMap<Long, Long> lastMarkers = new LinkedHashMap<>();
    private long nextOffset;
    private long gapEnd;
    private long damageEnd;

    public TransactionTracker(long logStartOffset) {
        this.logStartOffset = logStartOffset;
    }

    public TransactionTracker copy() {
        TransactionTracker copy = new TransactionTracker(logStartOffset);
        copy.open.putAll(open);
        copy.certain.putAll(certain);
        copy.lastMarkers.putAll(lastMarkers);
        copy.nextOffset = nextOffset;
        copy.gapEnd = gapEnd;
        copy.damageEnd = damageEnd;
        return copy;
    }

    /** The first offset of the oldest transaction that may be open, or {@link Long#MAX_VALUE}. */
    public long oldestOpen() {
        return open.isEmpty() ? Long.MAX_VALUE : open.firstEntry().getValue().firstOffset();
    }

    /** Whether damage above the log start may have hidden batches, so that no entry can be derived. */
    public boolean hasMetDamage() {
        return damageEnd > logStartOffset;
    }

    long nextOffset() {
        return nextOffset;
    }

    void skipTo(long offset) {
        if (offset > nextOffset) {
            certain = certain.isEmpty() ? certain : new LinkedHashMap<>();
            gapEnd = offset;
            nextOffset = offset;
        }
    }

    void damagedTo(long offset) {
        damageEnd = offset;
    }

    void add(RecordBatch batch) {
        if (batch.isTransactional() && !batch.isControlBatch()) {
            addRecords(batch);
        }
        nextOffset = batch.nextOffset();
    }

    private void addRecords(RecordBatch batch) {
        long producer = batch.producerId();
        if (open.size() >= MAX_PRODUCERS && !open.containsKey(producer)) {
            // A transaction that is not tracked is as unknown as one in a damaged range.
            skipTo(batch.nextOffset());
            damagedTo(batch.nextOffset());
            return;
        }
        Open known = open.computeIfAbsent(producer, id -> new Open(batch.baseOffset(), gapEnd, -1));
        if (batch.lastOffset() >= logStartOffset && !Objects.equals(batch.countOrNull(), 0)) {
            open.put(producer, new Open(known.firstOffset(), known.gapEnd(), batch.baseOffset()));
            certain.putIfAbsent(producer, batch.baseOffset());
        }
    }

    void end(long producer, long markerOffset) {
        open.remove(producer);
        certain.remove(producer);
        lastMarkers.putLast(producer, markerOffset);
        if (lastMarkers.size() > MAX_PRODUCERS) {
            lastMarkers.pollFirstEntry();
        }
    }

    Optional<Long> firstOffsetOf(long producer) {
        return Optional.ofNullable(open.get(producer)).map(Open::firstOffset);
    }

    /** Whether an abort of this producer would now cover records that consumers can read. */
    boolean needsEntry(long producer) {
        return open.containsKey(producer) && open.get(producer).lastRecords() >= damageEnd;
    }

    /** Whether the producer's current transaction can have been indexed with this first offset. */
    boolean mayBeginAt(long producer, long offset) {
        Open known = open.get(producer);
        if (known == null || offset < known.firstOffset()) {
            return offset > lastMarkers.getOrDefault(producer, -1L)
                    && offset < (known == null ? gapEnd : known.gapEnd());
        }
        return offset <= certain.getOrDefault(producer, nextOffset - 1);
    }

    /** The highest stable offset that hides no open transaction, or {@link Long#MAX_VALUE} if none is known. */
    long maxStableOffset() {
        return certain.isEmpty() ? Long.MAX_VALUE : certain.firstEntry().getValue();
    }
}
