package io.regent.admin.dump;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import io.regent.broker.log.LogScan;
import io.regent.broker.log.batch.UnreadableRecords;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;

/** Prints and verifies the segments of one log, which it must be given in their order. One thread. */
final class SegmentDump {
    private final DumpOptions options;
    private final Decoder decoder;
    private final DumpOutput out;
    private final Producers producers = new Producers();
    private final TransactionTracker transactions = new TransactionTracker();
    private long firstOffset = -1;
    private long lastOffset = -1;
    private long batches;
    private long records;
    private long skippedOffsets;

    SegmentDump(DumpOptions options, Decoder decoder, DumpOutput out) {
        this.options = options;
        this.decoder = decoder;
        this.out = out;
    }

    void dump(Segment segment) throws IOException {
        try (Closer files = Closer.create()) {
            FileChannel channel = files.register(FileChannel.open(segment.file()));
            // A broker writes a batch before its index entries. Count those first, so that each has its batch.
            IndexCheck indexes = new IndexCheck(segment, files);
            BatchReader reader = new BatchReader(segment, channel);
            out.item(
                    "segment",
                    Document.of("file", segment.file())
                            .with("baseOffset", segment.baseOffset())
                            .with("bytes", reader.size()));
            // Correct indexes do not match damaged batches.
            if (dumpBatches(segment, reader, indexes)) {
                indexes.report(out);
            }
        }
    }

    /** Returns whether all batches are sound. */
    private boolean dumpBatches(Segment segment, BatchReader reader, IndexCheck indexes) throws IOException {
        long base = segment.baseOffset().orElse(0L);
        boolean isSound = true;
        long next = 0;
        while (next < reader.size()) {
            long position = next;
            Optional<String> fault = Optional.empty();
            switch (reader.at(position)) {
                case BatchReader.Batch(RecordBatch batch) -> {
                    fault = dumpBatch(batch, position, Math.max(base, lastOffset + 1), indexes);
                    next += batch.sizeInBytes();
                }
                case BatchReader.Damage damage -> {
                    fault = Optional.of(damage.reason());
                    next = damage.next();
                }
                case BatchReader.Tail(String reason) -> {
                    out.note(segment.file(), sentence(position, reason));
                    next = reader.size();
                }
            }
            fault.ifPresent(reason -> out.problem(segment.file(), sentence(position, reason)));
            isSound &= fault.isEmpty();
        }
        return isSound;
    }

    private static String sentence(long position, String predicate) {
        return "The batch at position " + position + " " + predicate + ".";
    }

    /** Returns what is wrong with the batch despite its correct checksum, which does not cover its offset. */
    private Optional<String> dumpBatch(RecordBatch batch, long position, long lowestOffset, IndexCheck indexes)
            throws IOException {
        try {
            // For the old formats, both of these decompress the batch.
            long baseOffset = batch.baseOffset();
            int count = Objects.requireNonNullElseGet(batch.countOrNull(), () -> Iterables.size(batch));
            boolean isPrinted = options.prints(baseOffset, batch.lastOffset());
            if (isPrinted) {
                out.item("batch", describe(batch, baseOffset, count, position));
            }
            transactions.add(batch, baseOffset);
            if (batch.isControlBatch()) {
                dumpMarkers(batch, isPrinted, indexes);
            } else if (isPrinted && options.records()) {
                LogScan.forEachRecord(batch, this::print);
            }
            indexes.add(batch, position);
            producers.add(batch);
            addToTotals(baseOffset, batch.lastOffset(), count);
            return baseOffset < lowestOffset
                    ? Optional.of("begins at offset " + baseOffset
                            + ", but the segment's name and the previous batch require at least " + lowestOffset)
                    : Optional.empty();
        } catch (DumpOutput.Closed e) {
            throw e;
        } catch (RuntimeException e) {
            return Optional.of("has records that cannot be decoded: " + UnreadableRecords.rootCause(e));
        } catch (OutOfMemoryError e) {
            // Kafka's classes allocate whatever size a compressed record declares.
            return Optional.of(
                    "has a record that does not fit into this command's heap. To raise it, set REGENT_JVM_OPTS=-Xmx4g");
        }
    }

    private void print(Record record) {
        if (options.prints(record.offset(), record.offset())) {
            out.item("record", decoder.describe(record));
        }
    }

    private void dumpMarkers(RecordBatch batch, boolean isPrinted, IndexCheck indexes) throws IOException {
        for (Record record : batch) {
            ControlRecordType type = ControlRecordType.parse(record.key());
            if (type == ControlRecordType.ABORT) {
                indexes.addAbort(
                        batch, producers.openSince(batch.producerId()).isPresent(), transactions.maxStableOffset());
            }
            if (isPrinted && (type == ControlRecordType.ABORT || type == ControlRecordType.COMMIT)) {
                out.item(
                        "marker",
                        Document.of("offset", record.offset())
                                .with("outcome", type)
                                .with("producerId", batch.producerId())
                                .with(
                                        "coordinatorEpoch",
                                        EndTransactionMarker.deserialize(record).coordinatorEpoch()));
            }
        }
    }

    private static Document describe(RecordBatch batch, long baseOffset, int count, long position) {
        Document fields = Document.of("baseOffset", baseOffset)
                .with("lastOffset", batch.lastOffset())
                .with("records", count)
                .with("position", position)
                .with("bytes", batch.sizeInBytes())
                .with("leaderEpoch", batch.partitionLeaderEpoch())
                .with("maxTimestamp", batch.maxTimestamp())
                .with("timestampType", batch.timestampType())
                .with("magic", batch.magic())
                .with("compression", batch.compressionType())
                .with("crc", batch.checksum());
        if (batch.hasProducerId()) {
            fields.with("producerId", batch.producerId())
                    .with("producerEpoch", batch.producerEpoch())
                    .with("baseSequence", batch.baseSequence())
                    .with("transactional", batch.isTransactional())
                    .with("control", batch.isControlBatch());
        }
        batch.deleteHorizonMs().ifPresent(horizon -> fields.with("deleteHorizonMs", horizon));
        return fields;
    }

    private void addToTotals(long first, long last, int count) {
        if (batches++ == 0) {
            firstOffset = first;
        } else {
            skippedOffsets += Math.max(0, first - lastOffset - 1);
        }
        lastOffset = last;
        records += count;
    }

    /** Prints the producers and the totals of the segments so far. */
    void summarize(Path path) {
        producers.print(path, out);
        out.item(
                "total",
                Document.of("firstOffset", firstOffset)
                        .with("lastOffset", lastOffset)
                        .with("batches", batches)
                        .with("records", records));
        if (skippedOffsets > 0) {
            out.note(
                    path,
                    "The readable batches skip " + Units.count(skippedOffsets, "offset")
                            + ". That is normal only if the topic has been compacted.");
        }
    }
}
