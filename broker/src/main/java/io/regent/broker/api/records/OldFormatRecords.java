package io.regent.broker.api.records;

import io.regent.broker.network.ResponseChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.BaseRecords;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.RecordsSend;
import org.apache.kafka.common.utils.Crc32C;

/**
 * One partition's records in a response to an old client, converted piece by piece while the client reads.
 *
 * <p>The size is announced before the records are converted. If they take more, they end with a partial message; if
 * they take less, a partial message pads them. The protocol requires clients to ignore both, but kafka-node 2.6 appears
 * to read the padding as messages, from Kafka too. Kafka's {@code LazyDownConversionRecords} works alike, but converts
 * on the network thread and keeps the first batch of every partition in the heap.
 *
 * @param startPosition of the first batch in the segment's file
 * @param converters the threads that convert
 * @param onConverted gets the number of records of each piece
 */
record OldFormatRecords(
        ConvertedPiece.Source source,
        int startPosition,
        int sizeInBytes,
        Executor converters,
        PieceCache cache,
        IntConsumer onConverted)
        implements BaseRecords {
    /** Large enough that the change of threads costs little beside the conversion. */
    static final int PIECE_BYTES = 128 * 1024;

    private static final byte[] ZEROS = new byte[16 * 1024];

    @Override
    public RecordsSend<OldFormatRecords> toSend() {
        return new PieceSend(this);
    }

    /** What identifies a piece when its bytes have left the cache. */
    private record Summary(int size, long checksum, int records, int endPosition) {
        static final Summary NO_MORE = new Summary(0, 0, 0, 0);
    }

    /** Confined to the connection's event loop, except for {@link #convert}. */
    private static final class PieceSend extends RecordsSend<OldFormatRecords> {
        private int position;

        /** Null unless a piece is being converted. */
        private CompletableFuture<Summary> conversion;

        /** The piece at {@link #position}; null before its first conversion. */
        private Summary piece;

        /** Bytes written of the piece, or of the padding. */
        private int sent;

        PieceSend(OldFormatRecords records) {
            super(records, records.sizeInBytes);
            this.position = records.startPosition;
        }

        @Override
        protected int writeTo(TransferableChannel channel, int previouslyWritten, int remaining) throws IOException {
            if (conversion != null && conversion.isDone()) {
                finishConversion();
            }
            if (piece != null && piece.size == 0) {
                return pad(channel, remaining);
            }
            Optional<ByteBuffer> bytes = conversion == null ? records().cache.get(this) : Optional.empty();
            if (bytes.isPresent()) {
                return write(channel, bytes.get(), remaining);
            }
            if (conversion == null) {
                int from = position;
                conversion = CompletableFuture.supplyAsync(() -> convert(from), records().converters);
            }
            ((ResponseChannel) channel).pauseUntil(conversion);
            return 0;
        }

        private Summary convert(int from) {
            try {
                ConvertedPiece converted = records().source.convert(from, PIECE_BYTES);
                if (converted.size() == 0) {
                    return Summary.NO_MORE;
                }
                long checksum = Crc32C.compute(converted.bytes(), 0, converted.size());
                records().cache.put(this, converted.bytes());
                return new Summary(converted.size(), checksum, converted.records(), converted.endPosition());
            } catch (UnsupportedCompressionTypeException | CorruptRecordException unconvertible) {
                // The client gets the error when its next fetch begins with this batch.
                return Summary.NO_MORE;
            }
        }

        private void finishConversion() throws IOException {
            Summary converted;
            try {
                converted = conversion.join();
            } catch (CompletionException e) {
                throw new IOException(
                        "Cannot convert the records of " + records().source.stored(), e.getCause());
            }
            conversion = null;
            if (piece == null) {
                piece = converted;
                records().onConverted.accept(converted.records);
            } else if (!piece.equals(converted)) {
                throw new IOException("The log was rewritten while the response was being sent: "
                        + records().source.stored());
            }
        }

        private int write(TransferableChannel channel, ByteBuffer bytes, int remaining) throws IOException {
            int written = channel.write(bytes.slice(sent, Math.min(piece.size - sent, remaining)));
            sent += written;
            if (sent == piece.size || written == remaining) {
                records().cache.remove(this);
                position = piece.endPosition;
                piece = null;
                sent = 0;
            }
            return written;
        }

        /** Writes the beginning of a message that is longer than the rest of the records. */
        private int pad(TransferableChannel channel, int remaining) throws IOException {
            ByteBuffer next = sent >= Records.LOG_OVERHEAD
                    ? ByteBuffer.wrap(ZEROS)
                    : ByteBuffer.allocate(Records.LOG_OVERHEAD)
                            .putLong(-1L)
                            .putInt(Math.max(sent + remaining, DefaultRecordBatch.RECORD_BATCH_OVERHEAD))
                            .position(sent);
            int written = channel.write(next.slice(next.position(), Math.min(next.remaining(), remaining)));
            sent += written;
            return written;
        }
    }
}
