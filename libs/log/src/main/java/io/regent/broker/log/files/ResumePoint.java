package io.regent.broker.log.files;

import io.regent.broker.log.segment.IndexPrefix;
import io.regent.broker.log.segment.LastBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/**
 * All that recovery would know after it had checked a segment up to a flushed batch, so that it can begin there. Other
 * brokers ignore the point's file while they change the log, so a point counts only if it {@link #matches}.
 *
 * @param sealed whether the segment's files ended at this point, and were flushed as for a clean shutdown
 * @param producers unlike a producer snapshot, these have all the batches by which a retry is recognized. They are
 *     {@linkplain ResumePointFile#encode encoded}, which takes a quarter of the memory
 */
public record ResumePoint(
        long baseOffset,
        LastBatch last,
        Indexing indexing,
        IndexPrefix offsets,
        IndexPrefix times,
        IndexPrefix transactions,
        boolean sealed,
        ByteBuffer producers) {

    /** The last entries of the offset index and the time index, and the largest timestamp, which may have none yet. */
    public record Indexing(int position, long timestamp, TimestampOffset largest) {}

    public long offset() {
        return last.nextOffset();
    }

    /** Whether the segment still has the same batch at this point, and the same index entries before it. */
    public boolean matches(LogSegment segment) throws IOException {
        return segment.baseOffset() == baseOffset
                && LastBatch.find(segment, last.start(), last.end()).equals(Optional.of(last))
                && offsets.begins(segment.offsetIndexFile())
                && times.begins(segment.timeIndexFile())
                && transactions.begins(segment.txnIndex().file());
    }

    /** Whether a matching segment is still as it was sealed. The first append would have extended its indexes. */
    public boolean isSealedEndOf(LogSegment segment) {
        return sealed
                && segment.size() == last.end()
                && segment.offsetIndexFile().length() == offsets.bytes()
                && segment.timeIndexFile().length() == times.bytes()
                && segment.txnIndex().file().length() == transactions.bytes();
    }

    ResumePoint unsealed() {
        return new ResumePoint(baseOffset, last, indexing, offsets, times, transactions, false, producers);
    }
}
