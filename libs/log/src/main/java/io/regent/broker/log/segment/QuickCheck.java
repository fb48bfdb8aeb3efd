package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/**
 * Confirms that ordinary batches are sound, without the objects that a {@link SegmentWalk} creates for each. It never
 * finds damage: a walk has to judge whatever it does not confirm. Any thread may call it.
 *
 * <p>It reads the file instead of mapping it. A mapping is no cheaper, and the JVM crashes if a mapped page turns out
 * to be truncated or unreadable while a checksum is computed.
 *
 * @param allowsGaps whether offsets may be missing between batches
 * @param epochAt the leader epoch of an offset according to the log's checkpoint
 */
public record QuickCheck(OffsetLookup lookup, boolean allowsGaps, LongFunction<OptionalInt> epochAt) {
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final int CHECKSUM_AT = Records.HEADER_SIZE_UP_TO_MAGIC;
    private static final int COVERED_AT = CHECKSUM_AT + Integer.BYTES;

    /** The kernel copies much faster if the file's position and the buffer's address are multiples of this. */
    private static final int ALIGNMENT = 64;

    /** A direct buffer for each thread, which spares a second copy of the bytes. */
    private static final ThreadLocal<ByteBuffer> BUFFERS = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(FileWindow.USUAL_BYTES + ALIGNMENT).alignedSlice(ALIGNMENT));

    /**
     * Whether the whole batches between two positions have the current format, right checksums and known epochs, and
     * whether each is continued by what follows it. There must be at least one.
     */
    public boolean confirms(int position, int endPosition) throws IOException {
        int segmentBytes = lookup.extent().size();
        int readTo = (int) Math.min(segmentBytes, (long) endPosition + HEADER_BYTES);
        ByteBuffer bytes = BUFFERS.get();
        ByteBuffer covered = bytes.duplicate();
        FileWindow file = new FileWindow(lookup.source(), readTo, bytes);
        CRC32C checksum = new CRC32C();
        long followingOffset = lookup.extent().endOffset();
        long nextOffset = 0;
        int knownEpoch = 0;
        int at = position;
        while (at < segmentBytes) {
            if (segmentBytes - at < HEADER_BYTES) {
                return false;
            }
            int skew = at % ALIGNMENT;
            int index = file.load(at - skew, skew + HEADER_BYTES) + skew;
            long firstOffset = bytes.getLong(index);
            int size = Records.LOG_OVERHEAD + bytes.getInt(index + Records.SIZE_OFFSET);
            if (bytes.get(index + Records.MAGIC_OFFSET) != RecordBatch.MAGIC_VALUE_V2
                    || size < HEADER_BYTES
                    || size > segmentBytes - at
                    || (at > position && !continues(nextOffset, firstOffset))) {
                return false;
            }
            if (size > endPosition - at) {
                followingOffset = firstOffset;
                break;
            }
            nextOffset = firstOffset + bytes.getInt(index + DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET) + 1;
            int epoch = bytes.getInt(index + Records.LOG_OVERHEAD);
            int stored = bytes.getInt(index + CHECKSUM_AT);
            checksum.reset();
            if (size <= bytes.limit() - index) {
                checksum.update(covered.limit(index + size).position(index + COVERED_AT));
            } else {
                var _ = file.checksum(checksum, at + COVERED_AT, at + size);
            }
            if (stored != (int) checksum.getValue()
                    || ((at == position || epoch != knownEpoch)
                            && epochAt.apply(nextOffset - 1).orElse(epoch) != epoch)) {
                return false;
            }
            knownEpoch = epoch;
            at += size;
        }
        return at > position
                && continues(nextOffset, followingOffset)
                && lookup.source().unreadableIn(position, endPosition).isEmpty();
    }

    private boolean continues(long nextOffset, long followingOffset) {
        return followingOffset == nextOffset || (allowsGaps && followingOffset > nextOffset);
    }
}
