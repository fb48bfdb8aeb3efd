package io.regent.broker.log.files;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.CorruptSnapshotException;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;

/**
 * Reads and writes producer snapshots in Kafka's format: a version, a CRC of the rest, the number of producers, and an
 * entry for each producer with its last batch. A file of any size is read with a small buffer. Stateless.
 */
public final class SnapshotFormat {
    private static final short VERSION = 1;
    private static final int CRC_POSITION = 2;
    private static final int COUNT_POSITION = 6;
    private static final int HEADER_BYTES = 10;
    private static final int ENTRY_BYTES = 46;

    private SnapshotFormat() {}

    public static ByteBuffer encode(Collection<ProducerStateEntry> producers) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + producers.size() * ENTRY_BYTES);
        out.putShort(VERSION).position(COUNT_POSITION).putInt(producers.size());
        for (ProducerStateEntry producer : producers) {
            out.putLong(producer.producerId())
                    .putShort(producer.producerEpoch())
                    .putInt(producer.lastSeq())
                    .putLong(producer.lastDataOffset())
                    .putInt(producer.lastOffsetDelta())
                    .putLong(producer.lastTimestamp())
                    .putInt(producer.coordinatorEpoch())
                    .putLong(producer.currentTxnFirstOffset().orElse(-1));
        }
        out.flip();
        return out.putInt(CRC_POSITION, (int) Crc32C.compute(out, COUNT_POSITION, out.limit() - COUNT_POSITION));
    }

    /**
     * Passes each producer of the file to the consumer.
     *
     * @throws CorruptSnapshotException if the file is damaged. The consumer has then received no producer
     */
    public static void read(File file, Consumer<ProducerStateEntry> consumer) throws IOException {
        try (FileChannel channel = FileChannel.open(file.toPath())) {
            int count = verify(streamOf(channel), channel.size());
            DataInputStream in = streamOf(channel.position(HEADER_BYTES));
            for (int i = 0; i < count; i++) {
                consumer.accept(readEntry(in));
            }
        }
    }

    /** Checks a whole file, and returns the number of its producers. */
    private static int verify(DataInputStream in, long bytes) throws IOException {
        if (bytes < HEADER_BYTES || in.readShort() != VERSION) {
            throw new CorruptSnapshotException("The snapshot has an incomplete header or an unknown version");
        }
        int stored = in.readInt();
        CRC32C computed = new CRC32C();
        DataInputStream rest = new DataInputStream(new CheckedInputStream(in, computed));
        int count = rest.readInt();
        rest.skipNBytes(bytes - HEADER_BYTES);
        if (stored != (int) computed.getValue() || count < 0 || count > (bytes - HEADER_BYTES) / ENTRY_BYTES) {
            throw new CorruptSnapshotException("The snapshot is incomplete or has a wrong CRC");
        }
        return count;
    }

    private static DataInputStream streamOf(FileChannel channel) {
        return new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
    }

    private static ProducerStateEntry readEntry(DataInputStream in) throws IOException {
        long producerId = in.readLong();
        short epoch = in.readShort();
        BatchMetadata last = new BatchMetadata(in.readInt(), in.readLong(), in.readInt(), in.readLong());
        int coordinatorEpoch = in.readInt();
        long transactionStart = in.readLong();
        return new ProducerStateEntry(
                producerId,
                epoch,
                coordinatorEpoch,
                last.timestamp,
                transactionStart < 0 ? OptionalLong.empty() : OptionalLong.of(transactionStart),
                last.lastOffset < 0 ? Optional.empty() : Optional.of(last));
    }
}
