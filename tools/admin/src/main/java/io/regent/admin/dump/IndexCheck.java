package io.regent.admin.dump;

import com.google.common.io.Closer;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Compares the three indexes of a segment with its batches in one pass. Each batch takes the entries that match it, so
 * the first wrong entry of an index is left at the end. Used once, by one thread.
 */
final class IndexCheck {
    private final Segment segment;
    private final IndexFile offsets;
    private final IndexFile times;
    private final IndexFile aborts;
    private long lastOffset = -1;
    private long indexedOffset = -1;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long indexedTimestamp;
    private OptionalLong unindexedAbort = OptionalLong.empty();
    private Optional<String> highStableOffset = Optional.empty();

    /** @param files closes the indexes */
    IndexCheck(Segment segment, Closer files) throws IOException {
        this.segment = segment;
        offsets = files.register(new IndexFile(segment, IndexFile.Kind.OFFSET));
        times = files.register(new IndexFile(segment, IndexFile.Kind.TIME));
        aborts = files.register(new IndexFile(segment, IndexFile.Kind.TRANSACTION));
    }

    void add(RecordBatch batch, long position) throws IOException {
        // An append of several batches gets one entry, with the position of its first batch and the offset of its last.
        if (indexedOffset <= lastOffset) {
            offsets.takeIf(entry -> entry.value() == position && entry.offset() > lastOffset)
                    .ifPresent(entry -> indexedOffset = entry.offset());
        }
        lastOffset = batch.lastOffset();
        maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
        // Some versions of Kafka store too low an offset, which only makes a search begin earlier.
        times.takeIf(entry -> entry.value() == maxTimestamp
                        && entry.offset() <= lastOffset
                        && entry.offset() >= segment.baseOffset().orElseThrow())
                .ifPresent(entry -> indexedTimestamp = entry.value());
    }

    /**
     * Takes the entry of an abort marker.
     *
     * @param hasRecords whether batches of the transaction were seen. Otherwise it needs no entry
     * @param maxStableOffset the highest stable offset that can be right. Too low a one only makes a search longer
     */
    void addAbort(RecordBatch marker, boolean hasRecords, long maxStableOffset) throws IOException {
        Optional<IndexFile.Entry> indexed =
                aborts.takeIf(entry -> entry.offset() == marker.lastOffset() && entry.value() == marker.producerId());
        if (highStableOffset.isEmpty()) {
            highStableOffset = indexed.map(entry -> entry.stableOffset().orElseThrow())
                    .filter(stored -> stored > maxStableOffset)
                    .map(
                            stored -> "The entry for the abort at offset " + marker.lastOffset()
                                    + " has too high a stable offset, " + stored + " instead of at most "
                                    + maxStableOffset
                                    + ". With such an index, Kafka and Regent up to 1.1.0 can serve aborted records as committed.");
        }
        if (hasRecords && indexed.isEmpty() && unindexedAbort.isEmpty()) {
            unindexedAbort = OptionalLong.of(marker.lastOffset());
        }
    }

    /** Reports at most one problem for each index. Call it after the last batch. */
    void report(DumpOutput out) throws IOException {
        if (lastOffset >= 0 && !(offsets.exists() && times.exists())) {
            out.note(segment.file(), "Its offset index or time index is missing, and was not verified.");
        }
        report(
                out,
                offsets,
                indexedOffset > lastOffset,
                "The entry for offset " + indexedOffset + " lies beyond the segment's last offset, " + lastOffset
                        + ".");
        report(
                out,
                times,
                times.exists() && !segment.isLast() && indexedTimestamp < maxTimestamp,
                "It lacks the segment's largest timestamp, " + maxTimestamp + ".");
        highStableOffset.ifPresent(note -> out.note(aborts.file(), note));
        // A running broker writes the entry after the marker.
        report(
                out,
                aborts,
                unindexedAbort.isPresent() && offsets.exists() && !segment.isActive(),
                "It lacks the transaction that was aborted at offset " + unindexedAbort.orElse(-1)
                        + ", so consumers would read its records as committed.");
    }

    private static void report(DumpOutput out, IndexFile index, boolean isWrong, String why) throws IOException {
        (isWrong ? Optional.of(why) : index.fault()).ifPresent(fault -> out.problem(index.file(), fault));
    }
}
