package io.regent.broker.log.verify;

import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.EpochCheck;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.broker.log.segment.TruncatedTailDetector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Verifies one segment: its batches, their leader epochs, its end and its three indexes. The caller takes each step
 * from {@link #next}, passes it to {@link #add} unless it knows better, and then calls {@link #finish}. Used once, by
 * one thread.
 */
public final class SegmentVerifier {
    /** A failing disk must not exhaust the heap. Further ranges are found once these are repaired. */
    private static final int MAX_RANGES = 10_000;

    private final SegmentWalk.Source source;
    private final SegmentWalk.Extent extent;
    private final SegmentIndexes indexes;
    private final SegmentWalk walk;
    private final EpochCheck epochs;
    private final IndexCheck lookups;
    private final TransactionCheck transactions;
    private final List<DamagedRange> ranges = new ArrayList<>();
    private long nextOffset;
    private boolean hasLostRecords;

    /** @param epochAt the leader epoch of an offset according to the log's checkpoint */
    public SegmentVerifier(
            SegmentWalk.Source source,
            SegmentWalk.Extent extent,
            SegmentIndexes indexes,
            TransactionCheck transactions,
            LongFunction<OptionalInt> epochAt) {
        this.source = source;
        this.extent = extent;
        this.indexes = indexes;
        this.transactions = transactions;
        walk = new SegmentWalk(source, extent);
        epochs = new EpochCheck(extent.baseOffset(), epochAt);
        lookups = new IndexCheck(extent.baseOffset(), indexes);
        nextOffset = extent.baseOffset();
    }

    public boolean hasNext() {
        return walk.hasNext();
    }

    public SegmentWalk.Step next() throws IOException {
        return walk.next();
    }

    /** The offset after the last step that was added. */
    public long nextOffset() {
        return nextOffset;
    }

    public void add(SegmentWalk.Step step) throws IOException {
        switch (step) {
            case SegmentWalk.Sound sound -> {
                RecordBatch batch = sound.batch();
                epochs.add(sound.header()).ifPresent(this::keep);
                lookups.add(batch, sound.header().position());
                transactions.add(sound.header(), batch);
                nextOffset = sound.header().nextOffset();
            }
            case DamagedRange range -> {
                keep(range);
                if (range.firstOffset() < range.endOffset()) {
                    hasLostRecords = true;
                    transactions.skip(range);
                    nextOffset = range.endOffset();
                }
            }
        }
    }

    private void keep(DamagedRange range) {
        if (ranges.size() < MAX_RANGES) {
            ranges.add(range);
        }
    }

    /** Judges the segment's end, if the steps have reached it, and returns all damaged ranges. */
    public List<DamagedRange> finish() throws IOException {
        if (!walk.hasNext()) {
            epochs.finish().ifPresent(this::keep);
            Optional<DamagedRange> cut = TruncatedTailDetector.find(source, extent, indexes.ends(), nextOffset);
            if (cut.isPresent()) {
                add(cut.get());
            }
            transactions.skipTo(extent.endOffset() == Long.MAX_VALUE ? nextOffset : extent.endOffset());
        }
        return List.copyOf(ranges);
    }

    /** Right offset and time indexes match neither damaged batches, nor offsets that overflow them (KAFKA-6264). */
    public boolean canJudgeLookups() {
        return !hasLostRecords && nextOffset - 1 - extent.baseOffset() <= Integer.MAX_VALUE;
    }

    /** The size of the batches behind the last entry of the offset index. */
    public int unindexedBytes() {
        return lookups.unindexedBytes();
    }

    /**
     * Returns the first fault of each index, by its file. Call it once, after {@link #finish}.
     *
     * @param isClosed whether the segment has been rolled, and was read to its end
     * @param abortsDueBelow the offset from which aborts may lack their entries
     */
    public Map<Path, String> indexFaults(boolean isClosed, long abortsDueBelow) {
        Map<Path, String> faults = new LinkedHashMap<>();
        if (canJudgeLookups()) {
            lookups.offsetFault()
                    .ifPresent(fault -> faults.put(indexes.offsets().file(), fault));
            lookups.timeFault(isClosed)
                    .ifPresent(fault -> faults.put(indexes.times().file(), fault));
        }
        transactions
                .fault(abortsDueBelow)
                .ifPresent(fault -> faults.put(indexes.aborts().file(), fault));
        return faults;
    }
}
