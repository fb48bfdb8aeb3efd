package io.regent.broker.log.segment;

import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Keeps the time of a segment's file from being too old. Records without timestamps, and tombstones of formats before
 * v2, expire by that time. The kernel takes it from this machine's clock at each write or truncation, so they would
 * expire early once a clock that is behind has been corrected. Any thread may call it.
 *
 * <p>A file that changes before the clocks are compared gets a time in 2038 until they are. After a crash, the age of
 * such an unflushed file starts anew. The broker can correct the time of a file only if its user owns that file.
 */
public record FileTimes(Time time, ExpiryClock clock) {
    /**
     * A file has this time if it changed before the clocks were compared. It lies in 2038, and is the latest that all
     * file systems store. Unlike a flag in memory, it outlasts the restart with which an operator corrects a clock.
     */
    private static final long UNKNOWN_MS = Integer.MAX_VALUE * 1_000L;

    /** Corrects the time that the kernel has just given to the file. */
    public void correct(LogSegment segment) {
        long safeMs = safeMs();
        if (safeMs > time.milliseconds()) {
            set(segment, safeMs);
        }
    }

    /** As {@link #correct}, but only for a segment that expires by its file. */
    public void afterTruncation(LogSegment segment) throws IOException {
        if (segment.size() > 0 && (segment.maxTimestampSoFar() < 0 || beginsInOldFormat(segment))) {
            correct(segment);
        }
    }

    /** Whether the first batch is older than v2. It parses nothing, since the batch may be damaged. */
    public static boolean beginsInOldFormat(LogSegment segment) throws IOException {
        ByteBuffer magic = ByteBuffer.allocate(Records.MAGIC_LENGTH);
        return segment.log().channel().read(magic, Records.MAGIC_OFFSET) > 0
                && magic.get(0) < RecordBatch.MAGIC_VALUE_V2;
    }

    /** Removes the unused end of a preallocated file. */
    public void trim(LogSegment segment) throws IOException {
        if (segment.log().channel().size() > segment.size()) {
            segment.log().trim();
            afterTruncation(segment);
        }
    }

    /** Lets the file's age start anew, since a crash may have come between a write and its correction. */
    public void afterRecovery(LogSegment segment) {
        set(segment, Math.max(segment.lastModified(), safeMs()));
    }

    /** Replaces unknown times by the present, once the clocks have been compared. */
    public void replaceUnknown(Iterable<LogSegment> segments) {
        for (LogSegment segment : segments) {
            if (segment.lastModified() == UNKNOWN_MS) {
                set(segment, safeMs());
            }
        }
    }

    private long safeMs() {
        return clock.isCompared() ? clock.laterMs() : UNKNOWN_MS;
    }

    private static void set(LogSegment segment, long timeMs) {
        // Only a file's owner may set its time. A refusal is no reason to take the disk offline.
        boolean _ = segment.log().file().setLastModified(timeMs);
    }
}
