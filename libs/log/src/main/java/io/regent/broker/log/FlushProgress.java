package io.regent.broker.log;

import io.regent.broker.log.files.RollNote;
import io.regent.broker.log.segment.ActiveSegmentFlush;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogSegment;

/** Flushes the segments of one log, and knows how far the log is on the disk. Its changes need the log's lock. */
public final class FlushProgress {
    private final SegmentStore store;
    private final Time time;
    private volatile long recoveryPoint;
    private volatile long lastFlushMs;

    /** The rolled segments that are not flushed yet, oldest first. Guarded by the partition log's lock. */
    private final List<Rolled> rolled = new ArrayList<>();

    /**
     * A roll that awaits its flush.
     *
     * @param truncations tells two rolls of the same segment apart
     */
    record Rolled(LogSegment segment, RollNote note, long nextBaseOffset, int truncations) {}

    FlushProgress(SegmentStore store, Time time, long recoveryPoint) {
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

    void addRoll(Rolled roll) {
        rolled.add(roll);
    }

    /** Flushes all records below {@code offset}. Needs no lock; call {@link #markFlushed} under it afterwards. */
    void flush(long offset) throws IOException {
        long from = recoveryPoint;
        if (from > offset) {
            return;
        }
        List<LogSegment> dirty = List.copyOf(store.segments().values(from, offset));
        for (LogSegment segment : dirty) {
            flushUnlessRemoved(segment);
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
        try {
            if (segment.equals(store.active())) {
                ActiveSegmentFlush.run(segment);
            } else {
                segment.flush();
            }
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
            lastFlushMs = time.hiResClockMs();
        }
    }
}
