package io.regent.broker.log;

import io.regent.broker.log.disk.Writeback;
import io.regent.broker.log.files.RollNote;
import io.regent.broker.log.segment.ActiveSegmentFlush;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Flushes the segments of one log, and knows how far the log is on the disk. Its changes need the log's lock.
 *
 * <p>Below the recovery point, the records are on the disk with their indexes and leader epochs. Below
 * {@link #recordsEnd}, at least the records are, and recovery rebuilds the rest from them.
 */
public final class FlushProgress implements Writeback.Log {
    private final SegmentStore store;
    private final Time time;
    private volatile long recoveryPoint;
    private volatile long lastFlushMs;
    private volatile LogOffsetMetadata recordsEnd = LogOffsetMetadata.UNKNOWN_OFFSET_METADATA;
    private final AtomicLong dirtyBytes = new AtomicLong();
    private final Writeback writeback;

    /** The rolled segments that are not flushed yet, oldest first. Guarded by the partition log's lock. */
    private final List<Rolled> rolled = new ArrayList<>();

    /**
     * A roll that awaits its flush.
     *
     * @param truncations tells two rolls of the same segment apart
     */
    record Rolled(LogSegment segment, RollNote note, long nextBaseOffset, int truncations) {}

    FlushProgress(SegmentStore store, Time time, long recoveryPoint, Writeback writeback) {
        this.writeback = writeback;
        this.store = store;
        this.time = time;
        this.recoveryPoint = recoveryPoint;
        this.lastFlushMs = time.hiResClockMs();
    }

    /** The offset up to which the log is known to be on disk. */
    public long recoveryPoint() {
        return recoveryPoint;
    }

    /** Whether flush.messages asks for a flush. */
    boolean isFlushDue() {
        return store.endOffset() - recoveryPoint >= store.config().flushInterval;
    }

    /** Milliseconds since the log was flushed or opened, by a clock that does not jump. */
    public long msSinceFlush() {
        return time.hiResClockMs() - lastFlushMs;
    }

    /** Keeps the recovery point from lying beyond a log end that has moved back. */
    void limitTo(long endOffset) {
        if (recoveryPoint > endOffset) {
            recoveryPoint = endOffset;
        }
    }

    /**
     * Returns where the last {@link #flushRecords} has ended. The offset is -1 if there was none since a truncation.
     */
    public LogOffsetMetadata recordsEnd() {
        return recordsEnd;
    }

    @Override
    public long dirtyBytes() {
        return dirtyBytes.get();
    }

    void appended(int bytes) {
        dirtyBytes.addAndGet(bytes);
        writeback.appended(this, bytes);
    }

    void truncated() {
        recordsEnd = LogOffsetMetadata.UNKNOWN_OFFSET_METADATA;
    }

    void closed() {
        writeback.remove(this);
    }

    /**
     * Flushes all records, but no indexes or leader epochs, which would take twice as long. The lock is not held while
     * the disk writes.
     */
    @Override
    public void flushRecords() {
        LogOffsetMetadata end;
        long from;
        int truncations;
        synchronized (store.lock()) {
            store.status().requireOpen();
            end = store.end();
            from = Math.min(Math.max(recordsEnd.messageOffset, recoveryPoint), end.messageOffset);
            truncations = store.changes().truncations();
            dirtyBytes.set(0);
        }
        if (from < end.messageOffset) {
            store.status()
                    .onDisk(
                            "flushing",
                            () -> flush(
                                    from,
                                    end.messageOffset,
                                    segment -> segment.log().flush()));
        }
        synchronized (store.lock()) {
            if (store.changes().truncations() == truncations && end.messageOffset > recordsEnd.messageOffset) {
                recordsEnd = end;
            }
        }
    }

    void addRoll(Rolled roll) {
        rolled.add(roll);
    }

    /** Flushes all records below {@code offset}. Needs no lock; call {@link #markFlushed} under it afterwards. */
    void flush(long offset) throws IOException {
        long from = recoveryPoint;
        if (from <= offset) {
            flush(from, offset, segment -> flushWithIndexes(segment, from));
        }
    }

    private interface SegmentFlush {
        void run(LogSegment segment) throws IOException;
    }

    private void flush(long from, long to, SegmentFlush flush) throws IOException {
        List<LogSegment> dirty = List.copyOf(store.segments().values(from, to));
        for (LogSegment segment : dirty) {
            flushUnlessRemoved(segment, flush);
        }
        if (dirty.stream().anyMatch(segment -> segment.baseOffset() >= from)) {
            // A new file is durable only once its directory is flushed.
            flushDirectory();
        }
    }

    /** Needs no lock. A deletion may have renamed the directory meanwhile. */
    void flushDirectory() throws IOException {
        Utils.flushDirIfExists(store.dir().toPath());
    }

    List<Rolled> unflushedRolls() {
        return List.copyOf(rolled);
    }

    /** Removes the notes of rolled segments that are flushed or truncated. */
    void removeNotes(Predicate<Rolled> settled) throws IOException {
        assert store.isLocked();
        for (Rolled roll : rolled) {
            if (settled.test(roll)) {
                roll.note().deleteIn(store.dir());
            }
        }
        rolled.removeIf(settled);
    }

    void flushUnlessRemoved(LogSegment segment) throws IOException {
        flushUnlessRemoved(segment, each -> flushWithIndexes(each, 0));
    }

    private void flushWithIndexes(LogSegment segment, long flushedEnd) throws IOException {
        if (segment.equals(store.active())) {
            ActiveSegmentFlush.run(segment, flushedEnd);
        } else {
            segment.flush();
        }
    }

    private void flushUnlessRemoved(LogSegment segment, SegmentFlush flush) throws IOException {
        try {
            flush.run(segment);
        } catch (IOException | RuntimeException e) {
            // Retention or the cleaner may have closed the segment meanwhile. That is harmless, because the cleaner
            // flushes the replacement.
            if (store.holds(segment) || segment.log().channel().isOpen()) {
                throw e;
            }
        }
    }

    void markFlushed(long offset) {
        assert store.isLocked();
        if (offset > store.endOffset()) {
            throw store.status().violation("recovery point " + offset + " would pass the log end " + store.endOffset());
        }
        if (!store.status().isClosed() && offset > recoveryPoint) {
            recoveryPoint = offset;
            if (offset == store.endOffset()) {
                dirtyBytes.set(0);
            }
            lastFlushMs = time.hiResClockMs();
        }
    }
}
