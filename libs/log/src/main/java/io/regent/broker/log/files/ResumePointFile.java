package io.regent.broker.log.files;

import io.regent.broker.log.segment.IndexPrefix;
import io.regent.broker.log.segment.LastBatch;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/** Stores a {@link ResumePoint} in its log's directory, as a version, the point's fields and a checksum. Stateless. */
public final class ResumePointFile {
    private static final String NAME = "resume-point";
    private static final short VERSION = 1;
    private static final long NO_TRANSACTION = -1;

    /** For a smaller segment, flushing the file costs more than the scan that its loss in a power cut would cause. */
    private static final int MIN_FLUSHED_POSITION = 1024 * 1024;

    private ResumePointFile() {}

    public static File in(File dir) {
        return new File(dir, NAME);
    }

    /** Returns nothing if the file is damaged or has another version. */
    public static Optional<ResumePoint> read(File dir) throws IOException {
        ByteBuffer in = MetadataFiles.readAll(in(dir));
        int length = in.limit() - Integer.BYTES;
        if (length < Short.BYTES
                || in.getInt(length) != (int) Crc32C.compute(in, 0, length)
                || in.getShort() != VERSION) {
            return Optional.empty();
        }
        return Optional.of(new ResumePoint(
                in.getLong(),
                new LastBatch(in.getInt(), in.getInt(), in.getLong(), in.getInt()),
                new ResumePoint.Indexing(in.getInt(), in.getLong(), new TimestampOffset(in.getLong(), in.getLong())),
                new IndexPrefix(in.getInt(), in.getInt()),
                new IndexPrefix(in.getInt(), in.getInt()),
                new IndexPrefix(in.getInt(), in.getInt()),
                in.get() != 0,
                in.limit(length).slice()));
    }

    /** Also returns nothing if a broker with far more memory has written the file. Recovery then reads more records. */
    public static Optional<ResumePoint> readUnlessHuge(File dir) throws IOException {
        return in(dir).length() > Runtime.getRuntime().maxMemory() / 16 ? Optional.empty() : read(dir);
    }

    public static ByteBuffer encode(Collection<ProducerStateEntry> producers) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (ProducerStateEntry producer : producers) {
            writeProducer(producer, out);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    public static void decode(ByteBuffer producers, Consumer<ProducerStateEntry> consumer) {
        ByteBuffer in = producers.duplicate();
        while (in.hasRemaining()) {
            ProducerStateEntry producer = ProducerStateEntry.empty(in.getLong());
            short epoch = in.getShort();
            for (int batches = in.get(); batches > 0; batches--) {
                producer.addBatch(epoch, in.getInt(), in.getLong(), in.getInt(), in.getLong());
            }
            producer.update(epoch, in.getInt(), in.getLong());
            long transactionStart = in.getLong();
            if (transactionStart != NO_TRANSACTION) {
                producer.setCurrentTxnFirstOffset(transactionStart);
            }
            consumer.accept(producer);
        }
    }

    /** Writes the point to a temporary file, which {@link #install} then puts in place. */
    public static Path prepare(File dir, ResumePoint point) throws IOException {
        Path temporary = writeTemporary(dir, point);
        if (point.last().end() >= MIN_FLUSHED_POSITION) {
            Utils.flushFileIfExists(temporary);
        }
        return temporary;
    }

    /** Removes the claim that the files are sealed. Only a kill leaves unflushed files, so this needs no flush. */
    public static void unseal(File dir, ResumePoint point) throws IOException {
        if (point.sealed()) {
            install(writeTemporary(dir, point.unsealed()));
        }
    }

    private static Path writeTemporary(File dir, ResumePoint point) throws IOException {
        return Files.write(dir.toPath().resolve(NAME + ".tmp"), format(point));
    }

    /** The directory needs no flush, because the previous point remains true. */
    public static void install(Path temporary) throws IOException {
        Utils.atomicMoveWithFallback(temporary, temporary.resolveSibling(NAME), false);
    }

    /** Removes the file for good. This must precede any change of the records below its point. */
    public static void withdraw(File dir) throws IOException {
        if (Files.deleteIfExists(in(dir).toPath())) {
            Utils.flushDir(dir.toPath());
        }
    }

    private static byte[] format(ResumePoint point) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(VERSION);
        out.writeLong(point.baseOffset());
        out.writeInt(point.last().start());
        out.writeInt(point.last().end());
        out.writeLong(point.last().nextOffset());
        out.writeInt(point.last().headerChecksum());
        out.writeInt(point.indexing().position());
        out.writeLong(point.indexing().timestamp());
        out.writeLong(point.indexing().largest().timestamp);
        out.writeLong(point.indexing().largest().offset);
        for (IndexPrefix index : List.of(point.offsets(), point.times(), point.transactions())) {
            out.writeInt(index.bytes());
            out.writeInt(index.checksum());
        }
        out.writeBoolean(point.sealed());
        Utils.writeTo(out, point.producers(), point.producers().remaining());
        out.writeInt((int) Crc32C.compute(bytes.toByteArray(), 0, bytes.size()));
        return bytes.toByteArray();
    }

    private static void writeProducer(ProducerStateEntry producer, DataOutputStream out) throws IOException {
        out.writeLong(producer.producerId());
        out.writeShort(producer.producerEpoch());
        out.writeByte(producer.batchMetadata().size());
        for (BatchMetadata batch : producer.batchMetadata()) {
            out.writeInt(batch.lastSeq);
            out.writeLong(batch.lastOffset);
            out.writeInt(batch.offsetDelta);
            out.writeLong(batch.timestamp);
        }
        out.writeInt(producer.coordinatorEpoch());
        out.writeLong(producer.lastTimestamp());
        out.writeLong(producer.currentTxnFirstOffset().orElse(NO_TRANSACTION));
    }
}
