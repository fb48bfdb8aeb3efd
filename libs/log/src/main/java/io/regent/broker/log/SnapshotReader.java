package io.regent.broker.log;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.CorruptSnapshotException;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;

/** Reads a producer snapshot of any size. Kafka's reader needs ten times the file's size in the heap. Stateless. */
public final class SnapshotReader {
    private static final int SMALL_FILE_BYTES = 32 * 1024;
    private static final short VERSION = 1;

    /** The header has the version, a checksum of the rest, and the number of entries. */
    private static final int HEADER_BYTES = 10;

    private static final int ENTRY_BYTES = 46;

    private SnapshotReader() {}

    /**
     * Passes each producer of the file to the consumer.
     *
     * @throws CorruptSnapshotException before the first producer is passed
     */
    public static void read(File file, Consumer<ProducerStateEntry> consumer) throws IOException {
        long bytes = file.length();
        if (bytes <= SMALL_FILE_BYTES) {
            ProducerStateManager.readSnapshot(file).forEach(consumer);
            return;
        }
        requireIntact(file);
        try (DataInputStream in = open(file)) {
            in.skipNBytes(HEADER_BYTES);
            for (long left = (bytes - HEADER_BYTES) / ENTRY_BYTES; left > 0; left--) {
                consumer.accept(readEntry(in));
            }
        }
    }

    private static void requireIntact(File file) throws IOException {
        CRC32C computed = new CRC32C();
        try (DataInputStream in = open(file);
                InputStream rest = new CheckedInputStream(in, computed)) {
            short version = in.readShort();
            int stored = in.readInt();
            rest.transferTo(OutputStream.nullOutputStream());
            if (version != VERSION || stored != (int) computed.getValue()) {
                throw new CorruptSnapshotException("The snapshot has an unknown version or a wrong checksum");
            }
        }
    }

    private static DataInputStream open(File file) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file.toPath())));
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
