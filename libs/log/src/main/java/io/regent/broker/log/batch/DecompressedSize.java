package io.regent.broker.log.batch;

import com.google.common.io.CountingInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.DataFormatException;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.ByteUtils;
import org.xerial.snappy.SnappyError;

/**
 * Measures how much heap Kafka's classes need to read a compressed batch, without keeping any record. Those classes
 * allocate the size that a record declares before they have seen its bytes, so a batch must pass this class first.
 *
 * <p>A producer's record must have exactly its declared size, or it is refused with INVALID_RECORD. Kafka's validator
 * misses that, and consumers stop at such a record. In a stored batch, only a large record must prove its bytes. Any
 * other fault just ends the measurement, because Kafka's readers stop there too. Any thread may call the static
 * methods.
 *
 * <p>For this check, the cleaner, a coordinator's load and the conversion for old consumers decompress each batch once
 * more. They read a stored record of any size that fits into the heap. Snappy decompresses a block as a whole, which
 * can take 21 times the size of the batch.
 */
public final class DecompressedSize {
    /** The largest declared size that may be allocated without proof. */
    static final int TRUSTED_BYTES = 1 << 20;

    /** Roughly what the objects of one record or one header take, beside their bytes. */
    private static final int OBJECT_BYTES = 128;

    private final boolean keepsAllRecords;
    private final long limit;
    private long kept;
    private long peak;
    /** The declared size of the record that is being read, or 0 between two records. */
    private int declared;

    /** The fields of a record do not end where its declared size does. */
    private static final class WrongSizeException extends IOException {}

    private DecompressedSize(boolean keepsAllRecords, long limit) {
        this.keepsAllRecords = keepsAllRecords;
        this.limit = limit;
    }

    /**
     * Checks that a batch has the bytes which its records declare, however many these are.
     *
     * @throws InvalidRecordException if it lacks them
     */
    public static void requireDeclaredBytes(RecordBatch batch) {
        if (batch.isCompressed() && !hasOnlyTrustedSizes(batch)) {
            var _ = new DecompressedSize(false, Long.MAX_VALUE).read(batch);
        }
    }

    /** Confirms that no record of a usual batch needs a proof. That is several times faster than streaming it. */
    private static boolean hasOnlyTrustedSizes(RecordBatch batch) {
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2 || batch.sizeInBytes() >= Decompressor.BUFFER_BYTES) {
            return false;
        }
        try {
            return Decompressor.read(
                                    batch.compressionType(),
                                    payloadOf(batch),
                                    plain -> RecordWalk.largestSize(plain, batch.countOrNull()))
                            .orElse(Long.MAX_VALUE)
                    <= TRUSTED_BYTES;
        } catch (IOException | DataFormatException | RuntimeException | Error e) {
            // The stream meets the same fault, and judges it.
            return false;
        }
    }

    /**
     * Returns the bytes of heap that a reader of a producer's batch needs at once, or 0 if it is not compressed.
     *
     * @param keepsAllRecords whether the reader holds all records together, instead of one at a time
     * @param limit ends the measurement as soon as the result exceeds it
     * @throws InvalidRecordException if a record has another size than it declares
     */
    static long measure(RecordBatch batch, boolean keepsAllRecords, long limit) {
        if (!batch.isCompressed()) {
            return 0;
        }
        DecompressedSize size = new DecompressedSize(keepsAllRecords, limit);
        if (size.read(batch).orElse(null) instanceof WrongSizeException wrong) {
            throw size.refusal(wrong);
        }
        return size.peak;
    }

    /** Reads up to the limit, and returns the fault that has ended that early. It throws for a large record. */
    private Optional<Throwable> read(RecordBatch batch) {
        try (InputStream records = decompressed(batch)) {
            readAll(records, batch);
            return Optional.empty();
        } catch (IOException | RuntimeException | SnappyError | LinkageError e) {
            if (declared > TRUSTED_BYTES) {
                throw refusal(e);
            }
            return Optional.of(e);
        }
    }

    private InvalidRecordException refusal(Throwable cause) {
        return new InvalidRecordException(
                "A compressed record does not consist of the " + declared + " bytes that it declares", cause);
    }

    private static InputStream decompressed(RecordBatch batch) {
        return Compression.of(batch.compressionType())
                .build()
                .wrapForInput(payloadOf(batch), batch.magic(), DecompressionBuffers.SHARED);
    }

    private static ByteBuffer payloadOf(RecordBatch batch) {
        ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(bytes);
        return batch.magic() < RecordBatch.MAGIC_VALUE_V2
                ? new LegacyRecord(bytes.position(Records.LOG_OVERHEAD).slice()).value()
                : bytes.position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
    }

    private void readAll(InputStream records, RecordBatch batch) throws IOException {
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            // The old formats have no count, so this loop ends with an EOFException.
            DataInputStream messages = new DataInputStream(records);
            while (peak <= limit) {
                readMessage(messages);
            }
        } else {
            for (int left = batch.countOrNull(); left > 0 && peak <= limit; left--) {
                readRecord(records);
            }
        }
    }

    private void readMessage(DataInputStream messages) throws IOException {
        messages.skipNBytes(Records.OFFSET_LENGTH);
        if (begin(messages.readInt())) {
            messages.skipNBytes(declared);
            end(0);
        }
    }

    private void readRecord(InputStream records) throws IOException {
        if (begin(ByteUtils.readVarint(records))) {
            CountingInputStream record = new CountingInputStream(records);
            // The attributes, the deltas of timestamp and offset, the key and the value precede the headers.
            record.skipNBytes(1);
            ByteUtils.readVarlong(record);
            ByteUtils.readVarint(record);
            skipField(record);
            skipField(record);
            int headers = Math.max(0, ByteUtils.readVarint(record));
            for (long field = 0; field < 2L * headers; field++) {
                skipField(record);
            }
            if (record.getCount() != declared) {
                throw new WrongSizeException();
            }
            end(headers);
        }
    }

    private void skipField(CountingInputStream record) throws IOException {
        int length = Math.max(0, ByteUtils.readVarint(record));
        if (record.getCount() + length > declared) {
            throw new WrongSizeException();
        }
        record.skipNBytes(length);
    }

    /** Counts a record's declared size, and returns whether that is within the limit. */
    private boolean begin(int size) throws IOException {
        declared = size;
        if (size < 0) {
            throw new WrongSizeException();
        }
        peak = Math.max(peak, kept + size);
        return peak <= limit;
    }

    /** Counts the objects of the record that was read. Kafka's validator keeps an object even of a skipped record. */
    private void end(long headers) {
        long bytes = declared + headers * OBJECT_BYTES;
        peak = Math.max(peak, kept + bytes);
        kept += OBJECT_BYTES + (keepsAllRecords ? bytes : 0);
        declared = 0;
    }
}
