package io.regent.broker.log.tail;

import io.regent.broker.log.segment.LastBatch;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Finds the newest batches of a log's active segment, as far as the {@link TailCache} still has them. Appends come
 * under the log's lock; any thread may read. A roll or a truncation starts a new tail, so the batch that a tail has at
 * a position never changes.
 */
public final class ActiveSegmentCache {
    /** The largest append whose bytes are cached. Copying a larger append costs more than its readers save. */
    public static final int MAX_KEPT_BYTES = 32 * 1024;

    /** How many batches a reader searches backward. Beyond that, the offset index and the file are faster. */
    public static final int MAX_BATCHES = 256;

    private final TailCache cache;
    private final LogSegment segment;

    private volatile long newest = TailCache.NONE;

    public ActiveSegmentCache(TailCache cache, LogSegment segment) {
        this.cache = cache;
        this.segment = segment;
    }

    public LogSegment segment() {
        return segment;
    }

    /**
     * Notes whole batches that were written to the segment, and copies them if they are small.
     *
     * @param fromOffset the log end before them
     * @param position where they begin in the segment
     */
    public void appended(long fromOffset, int position, ByteBuffer batches) {
        boolean keep = batches.remaining() <= MAX_KEPT_BYTES;
        long address = newest;
        long offset = fromOffset;
        int index = batches.position();
        while (index < batches.limit()) {
            int size = Records.LOG_OVERHEAD + batches.getInt(index + Records.SIZE_OFFSET);
            address = cache.add(address, offset, position + index - batches.position(), batches, index, size, keep);
            offset = LastBatch.lastOffset(batches, index) + 1;
            index += size;
        }
        newest = address;
    }

    /**
     * Finds the first batch whose last offset is at least {@code offset}, which must be below the log end. Returns null
     * if that batch is not cached.
     */
    public TailCache.Entry locate(long offset) {
        long address = newest;
        for (int i = 0; i < MAX_BATCHES; i++) {
            TailCache.Entry entry = cache.entry(address);
            if (entry == null || entry.fromOffset() <= offset) {
                return entry;
            }
            address = entry.previous();
        }
        return null;
    }

    /**
     * Fills what remains of {@code target} with the segment's bytes from a position on; they must be below the log end.
     * The target's position stays.
     *
     * @return false if some of them are not in memory; the target's content is arbitrary then
     */
    public boolean copy(int position, ByteBuffer target) {
        int end = position + target.remaining();
        long address = newest;
        for (int i = 0; i < MAX_BATCHES; i++) {
            TailCache.Entry entry = cache.entry(address);
            if (entry == null) {
                return false;
            }
            int from = Math.max(position, entry.position());
            int length = Math.min(end, entry.position() + entry.size()) - from;
            int index = target.position() + from - position;
            if (length > 0 && !(entry.kept() && cache.copy(address, from - entry.position(), target, index, length))) {
                return false;
            }
            if (entry.position() <= position) {
                return true;
            }
            address = entry.previous();
        }
        return false;
    }
}
