package io.regent.broker.log;

import io.regent.broker.log.segment.BatchHeader;
import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Compares a list of leader epochs with a log's batches between two offsets, and derives the list from them. It reads a
 * few batches for each epoch, takes damaged ranges for gaps, and changes nothing.
 */
record RecordedEpochs(SegmentStore store, long startOffset, long endOffset, List<EpochEntry> listed) {
    /** Consecutive batches of one epoch. */
    private record Run(int epoch, long firstOffset, long endOffset, boolean isOneBatch) {}

    /**
     * Whether an epoch begins within a batch, or two batches in a row disagree with the list at either end of an epoch.
     * A single such batch may be damaged itself, since its checksum does not cover its epoch.
     */
    boolean contradictList() throws IOException {
        for (EpochEntry entry : listed) {
            Optional<BatchHeader> first = from(entry.startOffset);
            boolean splitsBatch = entry.startOffset > startOffset
                    && first.filter(batch -> batch.firstOffset() < entry.startOffset)
                            .isPresent();
            if (splitsBatch
                    || (disagrees(first) && disagrees(from(first.orElseThrow().nextOffset())))
                    || twoDisagreeBefore(entry.startOffset)) {
                return true;
            }
        }
        return twoDisagreeBefore(endOffset);
    }

    private boolean twoDisagreeBefore(long offset) throws IOException {
        Optional<BatchHeader> last = before(offset);
        return disagrees(last) && disagrees(before(last.orElseThrow().firstOffset()));
    }

    private boolean disagrees(Optional<BatchHeader> found) {
        return found.filter(batch -> batch.leaderEpoch() >= 0 && !isExplained(batch))
                .isPresent();
    }

    /** An epoch that falls, as after a restore of ZooKeeper, removes the entries of the higher epochs before it. */
    private boolean isExplained(BatchHeader batch) {
        boolean isListed = false;
        for (EpochEntry entry : listed) {
            if (entry.startOffset > batch.lastOffset()) {
                return isListed || entry.epoch < batch.leaderEpoch();
            }
            isListed = entry.epoch == batch.leaderEpoch();
        }
        return isListed;
    }

    /** Returns the list that appending the batches would give. Listed epochs stay where no batch is left to differ. */
    List<EpochEntry> derive() throws IOException {
        List<EpochEntry> derived = new ArrayList<>();
        Run previous = new Run(-1, startOffset, startOffset, false);
        for (Run run : withoutOddBatches(runs())) {
            for (EpochEntry entry : listed) {
                boolean isInGap = previous.endOffset() <= entry.startOffset && entry.startOffset <= run.firstOffset();
                if (isInGap && previous.epoch() < entry.epoch && entry.epoch <= run.epoch()) {
                    append(derived, entry);
                }
            }
            append(derived, new EpochEntry(run.epoch(), run.firstOffset()));
            previous = run;
        }
        for (EpochEntry entry : listed) {
            if (entry.startOffset >= previous.endOffset()) {
                append(derived, entry);
            }
        }
        return derived;
    }

    private static void append(List<EpochEntry> entries, EpochEntry next) {
        if (entries.isEmpty() || entries.getLast().epoch != next.epoch) {
            entries.removeIf(entry -> entry.epoch >= next.epoch || entry.startOffset >= next.startOffset);
            entries.add(next);
        }
    }

    /** Leaves out each single batch that breaks the order of its neighbours. */
    private static List<Run> withoutOddBatches(List<Run> runs) {
        List<Run> kept = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            int lower = kept.isEmpty() ? 0 : kept.getLast().epoch();
            int upper = i + 1 < runs.size() ? runs.get(i + 1).epoch() : run.epoch();
            boolean isOdd = run.isOneBatch() && lower <= upper && (run.epoch() < lower || run.epoch() > upper);
            if (!isOdd && run.epoch() >= 0) {
                kept.add(run);
            }
        }
        return kept;
    }

    /** Returns the runs behind the last batch of an old format, which ends all earlier epochs. */
    private List<Run> runs() throws IOException {
        List<Run> runs = new ArrayList<>();
        Optional<BatchHeader> last = before(endOffset);
        while (last.isPresent() && last.get().hasCurrentFormat()) {
            runs.add(runEndingWith(last.get()));
            last = before(runs.getLast().firstOffset());
        }
        return runs.reversed();
    }

    /** Searches backwards in doubling steps before it bisects, since an epoch can occur again after a fall. */
    private Run runEndingWith(BatchHeader last) throws IOException {
        long low = startOffset;
        long first = last.firstOffset();
        while (low < first) {
            long probe = Math.max(low + (first - low) / 2, first - (last.nextOffset() - first));
            Optional<BatchHeader> batch = before(probe + 1).filter(found -> found.leaderEpoch() == last.leaderEpoch());
            if (batch.isPresent()) {
                first = batch.get().firstOffset();
            } else {
                low = probe + 1;
            }
        }
        return new Run(
                last.leaderEpoch(), Math.max(first, startOffset), last.nextOffset(), first == last.firstOffset());
    }

    /** Returns the first batch that ends at or behind an offset. */
    private Optional<BatchHeader> from(long wanted) throws IOException {
        long offset = Math.clamp(wanted, startOffset, endOffset);
        for (LogSegment segment : store.segments().values(offset, endOffset)) {
            Optional<BatchHeader> batch = around(segment, offset).stream()
                    .filter(found -> offset <= found.lastOffset() && found.lastOffset() < endOffset)
                    .findFirst();
            if (batch.isPresent()) {
                return batch;
            }
        }
        return Optional.empty();
    }

    /** Returns the last batch that begins before an offset. */
    private Optional<BatchHeader> before(long wanted) throws IOException {
        long offset = Math.clamp(wanted, startOffset, endOffset);
        Optional<LogSegment> segment = store.segments().lowerSegment(offset);
        while (offset > startOffset && segment.isPresent()) {
            for (BatchHeader batch : around(segment.get(), offset - 1).reversed()) {
                if (batch.firstOffset() < offset) {
                    return Optional.of(batch).filter(found -> found.lastOffset() >= startOffset);
                }
            }
            segment = store.segments().lowerSegment(segment.get().baseOffset());
        }
        return Optional.empty();
    }

    /** Returns the segment's batch with this offset, or else the nearest sound batch on either side. */
    private List<BatchHeader> around(LogSegment segment, long offset) throws IOException {
        OffsetLookup lookup = new OffsetLookup(segment, store.extentOf(segment));
        Optional<BatchHeader> usual =
                lookup.byHeaders(segment.offsetIndex().lookup(offset), batch -> batch.lastOffset() >= offset);
        if (usual.isPresent()) {
            return List.of(usual.get());
        }
        List<BatchHeader> nearest = new ArrayList<>();
        for (SegmentWalk walk = lookup.walkTo(offset); walk.hasNext(); ) {
            if (walk.next() instanceof SegmentWalk.Sound sound) {
                if (sound.header().lastOffset() >= offset) {
                    nearest.add(sound.header());
                    break;
                }
                nearest.clear();
                nearest.add(sound.header());
            }
        }
        return List.copyOf(nearest);
    }
}
