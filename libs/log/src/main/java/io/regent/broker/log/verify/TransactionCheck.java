package io.regent.broker.log.verify;

import io.regent.broker.log.segment.BatchHeader;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.AbortedTxn;

/**
 * Compares the transaction index of a segment with its batches, within the bounds of a {@link TransactionTracker}, and
 * derives the entries that it should have. Used once, by one thread.
 *
 * <p>Each aborted transaction needs an entry with the right version, producer, first offset, marker and stable offset.
 * An abort needs no entry if its records are compacted or lie below the log start, and its transaction may have begun
 * in a gap. An abort without records may have an entry that begins at its marker, as old versions of Kafka write it.
 *
 * <p>The stable offset is the first offset of the oldest other transaction that was open at the marker, or else the
 * offset after the marker. One that hides an open transaction is damage, and one that is too low is harmless. Kafka
 * 3.9.2 and Regent up to 1.1.0 can store one beyond the marker when they copy a log. {@code regent dump} notes the
 * first such entry of an index, and the log still counts as sound. Too high a stable offset can be missed where
 * retention or compaction has removed batches.
 */
public final class TransactionCheck {
    private final IndexFile index;
    private final TransactionTracker tracker;
    private final boolean isGrowing;
    private final Consumer<AbortedTxn> derived;
    private Optional<String> fault = Optional.empty();
    private Optional<String> highStableOffset = Optional.empty();
    private OptionalLong unindexedAbort = OptionalLong.empty();
    private boolean hasAborts;
    private long lowestOffset;

    /**
     * @param isGrowing whether a broker may be adding entries for the batches that are read
     * @param derived takes the right entries, which mean nothing once the tracker has met damage
     */
    public TransactionCheck(
            long baseOffset,
            IndexFile index,
            TransactionTracker tracker,
            boolean isGrowing,
            Consumer<AbortedTxn> derived) {
        this.index = index;
        this.tracker = tracker;
        this.isGrowing = isGrowing;
        this.derived = derived;
        tracker.skipTo(baseOffset);
        lowestOffset = Math.min(baseOffset, tracker.oldestOpen());
        hasAborts = index.bytes() > 0;
    }

    public void add(BatchHeader header, RecordBatch batch) throws IOException {
        // An empty batch without a producer may stand for a range that was given up.
        boolean isFiller = !batch.hasProducerId() && Objects.equals(batch.countOrNull(), 0);
        skipTo(isFiller ? header.nextOffset() : header.firstOffset());
        switch (markerOf(batch)) {
            case ABORT -> abort(batch.producerId(), batch.lastOffset());
            case COMMIT -> tracker.end(batch.producerId(), batch.lastOffset());
            default -> {}
        }
        tracker.add(batch);
    }

    private static ControlRecordType markerOf(RecordBatch batch) {
        try {
            return batch.isControlBatch() && !Objects.equals(batch.countOrNull(), 0)
                    ? ControlRecordType.parse(batch.iterator().next().key())
                    : ControlRecordType.UNKNOWN;
        } catch (RuntimeException e) {
            // The checksum is right, so the batch was written like this, and no broker has taken it for a marker.
            return ControlRecordType.UNKNOWN;
        }
    }

    void skip(DamagedRange range) {
        skipTo(range.endOffset());
        tracker.damagedTo(range.endOffset());
    }

    /** Passes offsets without batches. An entry among them stays, since it is all that is left of a lost marker. */
    public void skipTo(long offset) {
        long gapStart = tracker.nextOffset();
        tracker.skipTo(offset);
        Predicate<IndexFile.Entry> isPassed = entry -> entry.offset() < offset;
        for (var taken = index.takeIf(isPassed); taken.isPresent(); taken = index.takeIf(isPassed)) {
            IndexFile.Entry entry = taken.get();
            if (hasRightStart(entry) && entry.offset() >= gapStart) {
                tracker.end(entry.value(), entry.offset());
                derive(entry.value(), entry.firstOffset(), entry.offset());
                checkRest(entry);
                gapStart = entry.offset() + 1;
            } else {
                reject(entry, "matches no batch of the segment");
            }
        }
    }

    private void abort(long producer, long offset) throws IOException {
        hasAborts = true;
        boolean isNeeded = tracker.needsEntry(producer);
        if (isGrowing && unindexedAbort.isEmpty()) {
            index.extend(isNeeded, offset);
        }
        Optional<Long> first = tracker.firstOffsetOf(producer);
        // An entry with too high an offset is taken too, or it would block all later ones.
        Optional<IndexFile.Entry> taken =
                index.takeIf(entry -> entry.offset() == offset || first.equals(Optional.of(entry.firstOffset())));
        Optional<IndexFile.Entry> own = taken.filter(entry -> entry.offset() == offset && entry.value() == producer);
        Optional<IndexFile.Entry> right = own.filter(this::hasRightStart);
        tracker.end(producer, offset);
        right.map(IndexFile.Entry::firstOffset).or(() -> first).ifPresent(start -> derive(producer, start, offset));
        if (right.isPresent()) {
            checkRest(right.get());
        } else if (taken.isPresent()) {
            reject(
                    taken.get(),
                    (own.isPresent() ? "has a wrong first offset for" : "does not match")
                            + " the transaction that was aborted at offset " + offset);
        } else if (isNeeded && unindexedAbort.isEmpty()) {
            unindexedAbort = OptionalLong.of(offset);
        }
    }

    private boolean hasRightStart(IndexFile.Entry entry) {
        lowestOffset = Math.min(lowestOffset, entry.firstOffset());
        if (entry.firstOffset() == entry.offset()) {
            // Old versions of Kafka index an abort without records in this way.
            return !tracker.needsEntry(entry.value());
        }
        return entry.firstOffset() < entry.offset() && tracker.mayBeginAt(entry.value(), entry.firstOffset());
    }

    /** Too low a stable offset only makes a search longer, and Regent limits one that lies beyond its marker. */
    private void checkRest(IndexFile.Entry entry) {
        long stable = entry.stableOffset();
        if (entry.version() != 0) {
            reject(entry, "has the unknown version " + entry.version());
        } else if (stable < 0) {
            reject(entry, "has a negative stable offset");
        } else if (stable > tracker.maxStableOffset()) {
            reject(
                    entry,
                    "has too high a stable offset, which hides the transaction at offset " + tracker.maxStableOffset());
        } else if (stable > entry.offset() + 1 && highStableOffset.isEmpty()) {
            highStableOffset = Optional.of("The entry for the abort at offset " + entry.offset()
                    + " has too high a stable offset, " + stable + " instead of at most " + (entry.offset() + 1)
                    + ". With such an index, Kafka can serve aborted records as committed.");
        }
    }

    private void derive(long producer, long firstOffset, long markerOffset) {
        derived.accept(
                new AbortedTxn(producer, firstOffset, markerOffset, Math.min(markerOffset + 1, tracker.oldestOpen())));
    }

    private void reject(IndexFile.Entry entry, String predicate) {
        fault = fault.or(() -> Optional.of(index.sentence(entry, predicate)));
    }

    /** Whether the segment has abort markers or entries. Only then does the verdict depend on earlier segments. */
    public boolean hasAborts() {
        return hasAborts;
    }

    /** The lowest offset that the segment's transactions or entries concern. */
    public long lowestOffset() {
        return lowestOffset;
    }

    Optional<String> highStableOffset() {
        return highStableOffset;
    }

    /** Returns the first fault, after the last batch. Aborts from {@code dueBelow} on may lack their entries. */
    Optional<String> fault(long dueBelow) {
        if (fault.isEmpty() && unindexedAbort.orElse(Long.MAX_VALUE) < dueBelow) {
            return Optional.of((index.exists() ? "It lacks" : "It is missing, and with it")
                    + " the transaction that was aborted at offset " + unindexedAbort.getAsLong()
                    + ", so consumers would read its records as committed.");
        }
        return fault.or(index::fault);
    }
}
