package io.regent.broker.api.records;

import com.google.common.collect.Iterators;
import io.regent.broker.log.batch.StoredRecords;
import io.regent.broker.log.batch.UnreadableRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.ByteBufferOutputStream;
import org.apache.kafka.common.utils.CloseableIterator;

/**
 * Some consecutive batches of a log in an old message format.
 *
 * @param bytes empty if no batch is left that the format can express
 * @param records how many were converted; those stored in an old format need not be
 * @param endPosition where the next piece begins in the segment's file
 */
record ConvertedPiece(ByteBuffer bytes, int records, int endPosition) {
    /** The records that a fetch from {@code fetchOffset} has read, and the format that its client needs. */
    record Source(FileRecords stored, long fetchOffset, byte format) {
        /**
         * Converts whole batches until there are {@code minBytes}. The same arguments give the same bytes. Reads the
         * file, so it may block.
         *
         * @param position of the first batch in the segment's file
         * @throws UnsupportedCompressionTypeException if the piece would begin with a batch in zstd
         * @throws KafkaException if the file was closed or truncated
         */
        ConvertedPiece convert(int position, int minBytes) {
            // The stream grows in steps of a tenth, so it begins with room for the batch that passes the minimum.
            int usualBytes = Math.min(minBytes, stored.sizeInBytes());
            ByteBufferOutputStream out = new ByteBufferOutputStream(usualBytes + usualBytes / 2);
            int records = 0;
            int end = position;
            for (FileChannelRecordBatch batch : stored.batchesFrom(position)) {
                // A converted batch gets a new checksum, which must not vouch for damaged records.
                if (!batch.isValid()) {
                    if (out.position() > 0) {
                        break;
                    }
                    throw new CorruptRecordException("The batch at position " + batch.position() + " is damaged");
                }
                if (batch.compressionType() == CompressionType.ZSTD) {
                    if (out.position() > 0) {
                        break;
                    }
                    throw new UnsupportedCompressionTypeException(
                            "Message format " + format + " does not support zstd");
                }
                out.ensureRemaining(batch.sizeInBytes());
                if (batch.magic() <= format) {
                    batch.writeTo(out.buffer());
                } else if (!batch.isControlBatch()) {
                    records += convert(batch, out);
                }
                end = batch.position() + batch.sizeInBytes();
                if (out.position() >= minBytes) {
                    break;
                }
            }
            return new ConvertedPiece(out.buffer().flip(), records, end);
        }

        /** Record by record, since a batch may be a thousand times as large once it is decompressed. */
        private int convert(RecordBatch batch, ByteBufferOutputStream out) {
            try (CloseableIterator<Record> records = StoredRecords.of(batch)) {
                OldFormatWriter writer = new OldFormatWriter(format, batch.timestampType());
                return batch.isCompressed()
                        ? writer.writeCompressed(records, batch.compressionType(), out)
                        // Old clients skip earlier records only inside a compressed message.
                        : writer.write(Iterators.filter(records, record -> record.offset() >= fetchOffset), out);
            } catch (IOException e) {
                throw new KafkaException("Cannot compress the converted records", e);
            } catch (OutOfMemoryError e) {
                throw UnreadableRecords.tooLargeForMemory(e);
            }
        }
    }

    int size() {
        return bytes.remaining();
    }
}
