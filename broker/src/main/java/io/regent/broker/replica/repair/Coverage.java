package io.regent.broker.replica.repair;

import io.regent.broker.log.repair.UnrepairableException;
import java.io.IOException;
import java.util.Objects;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.record.RecordBatch;

/** How much of a missing range another replica has. */
enum Coverage {
    /** It has been read to the range's end, and has shown no record. */
    NONE,
    /** It has a record, and serves both ends of the range. */
    ALL,
    /** It has a part of the range, or cannot show what it has. */
    UNCERTAIN,
    /** It does not let this broker read the topic, so it may have all of the range. */
    DENIED;

    /** The size of a fetch. The first record ends the search, so it is small. */
    private static final int PROBE_BYTES = 64 << 10;

    /**
     * Reads a replica until it shows a record between two offsets.
     *
     * @throws IOException if the replica does not respond, or is not ready
     */
    static Coverage of(OtherReplica replica, long firstOffset, long endOffset) throws IOException {
        try {
            return search(replica, firstOffset, endOffset);
        } catch (UnrepairableException | KafkaException e) {
            return e.getCause() instanceof AuthorizationException ? DENIED : UNCERTAIN;
        }
    }

    private static Coverage search(OtherReplica replica, long firstOffset, long endOffset) throws IOException {
        // OFFSET_OUT_OF_RANGE would not say where the log starts or ends.
        long offset = Math.max(firstOffset, replica.logStartOffset());
        long limit = Math.min(endOffset, replica.logEndOffset());
        boolean mayBeWhole = offset == firstOffset && limit == endOffset;
        while (offset < limit) {
            long fetched = offset;
            try {
                for (RecordBatch batch : replica.fetch(offset, PROBE_BYTES).batches()) {
                    batch.ensureValid();
                    if (batch.baseOffset() < endOffset && hasRecords(batch)) {
                        return mayBeWhole && serves(replica, endOffset - 1) ? ALL : UNCERTAIN;
                    }
                    offset = batch.nextOffset();
                }
            } catch (UnrepairableException e) {
                if (!(e.getCause() instanceof OtherReplica.MissingToo gap)) {
                    throw e;
                }
                mayBeWhole = false;
                offset = gap.endOffset;
            }
            // An empty response proves nothing, since the replica's high watermark may lag.
            if (offset <= fetched) {
                return UNCERTAIN;
            }
        }
        return NONE;
    }

    /** A replica that has given the range up, or has compacted it, may have only markers and empty batches there. */
    private static boolean hasRecords(RecordBatch batch) {
        return !batch.isControlBatch() && !Objects.equals(batch.countOrNull(), 0);
    }

    private static boolean serves(OtherReplica replica, long offset) throws IOException {
        try {
            return replica.fetch(offset, 1).sizeInBytes() > 0;
        } catch (UnrepairableException refused) {
            return false;
        }
    }
}
