package io.regent.broker.log.reader;

import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.IndexEnds;
import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.broker.log.segment.TruncatedTailDetector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Reads the batches of one segment for the cleaner, a coordinator or a move between disks. It returns only verified
 * batches, and notes the damage that it meets. Used by one thread, without a lock.
 */
public final class VerifyingBatchReader {
    private final PartitionLog log;
    private final long changes;
    private final OffsetLookup lookup;
    private final long fromOffset;
    private final boolean needsEpochs;
    private int endPosition;
    private SegmentWalk walk;
    /** A step of the walk that no read has returned yet. */
    private Optional<SegmentWalk.Step> pending = Optional.empty();
    /** Only a change of the leader epoch is compared with the checkpoint, whose search is slow. */
    private OptionalInt lastEpoch = OptionalInt.empty();

    private VerifyingBatchReader(PartitionLog log, LogSegment segment, long fromOffset, boolean needsEpochs) {
        this.log = log;
        this.changes = log.store().changes().count();
        this.lookup = new OffsetLookup(segment, log.store().extentOf(segment))
                .tolerant(log.damage().lostIn(segment));
        this.fromOffset = fromOffset;
        this.needsEpochs = needsEpochs;
        this.endPosition = lookup.extent().size();
    }

    /** Begins at the batch of a closed segment that has this offset, or at the next one. */
    public static VerifyingBatchReader of(PartitionLog log, LogSegment segment, long offset) throws IOException {
        VerifyingBatchReader batches = new VerifyingBatchReader(log, segment, offset, true);
        batches.walk = batches.lookup.walkTo(offset);
        return batches;
    }

    /**
     * Returns the whole batches of a slice, up to the first damaged one.
     *
     * @param needsEpochs whether a wrong leader epoch counts as damage, as it does for a copy
     * @throws DamagedRecordsException if the first batch is damaged
     */
    public static MemoryRecords in(PartitionLog log, LogSlice slice, ByteBuffer buffer, boolean needsEpochs)
            throws IOException {
        VerifyingBatchReader batches = new VerifyingBatchReader(log, slice.segment(), slice.startOffset(), needsEpochs);
        batches.limitTo(slice);
        return batches.read(buffer.clear().slice(0, slice.sizeInBytes()));
    }

    private void limitTo(LogSlice slice) throws IOException {
        endPosition = Math.min(endPosition, slice.position() + slice.sizeInBytes());
        walk = lookup.walkFrom(slice.position(), fromOffset);
        pending = Optional.of(withEpochChecked(walk.next()));
        if (pending.get() instanceof DamagedRange range && range.losesRecords()) {
            // The offset may lie within a batch, or behind a gap. Only the batches before it can tell.
            pending = Optional.empty();
            walk = lookup.walkTo(fromOffset);
        }
    }

    /**
     * Returns the next batches that fit into the buffer, or a single larger one. They are valid until the next call.
     * The result is empty at the segment's end.
     *
     * @throws DamagedRecordsException if the next batch is damaged or missing
     * @throws KafkaStorageException if the segment was changed meanwhile, and seemed to be damaged
     */
    public MemoryRecords read(ByteBuffer buffer) throws IOException {
        buffer.clear();
        while (pending.isPresent() || walk.position() < endPosition) {
            SegmentWalk.Step step = pending.isPresent() ? pending.get() : withEpochChecked(walk.next());
            pending = Optional.empty();
            if (!isWanted(step)) {
                continue;
            }
            if (step instanceof SegmentWalk.Sound sound && sound.header().size() <= buffer.remaining()) {
                buffer.put(sound.bytes());
            } else if (buffer.position() > 0) {
                pending = Optional.of(step);
                break;
            } else {
                return switch (step) {
                    case SegmentWalk.Sound large -> MemoryRecords.readableRecords(large.bytes());
                    case DamagedRange range -> throw noted(range);
                };
            }
        }
        if (buffer.position() == 0) {
            requireUncut();
        }
        return MemoryRecords.readableRecords(buffer.flip());
    }

    /** Damage below the log start has lost nothing. */
    private boolean isWanted(SegmentWalk.Step step) {
        return switch (step) {
            case SegmentWalk.Sound sound -> sound.header().lastOffset() >= fromOffset;
            case DamagedRange range ->
                range.endOffset() > Math.max(range.firstOffset(), Math.max(fromOffset, log.logStartOffset()));
        };
    }

    /** Replaces a batch that has a wrong leader epoch with its range. */
    private SegmentWalk.Step withEpochChecked(SegmentWalk.Step step) {
        if (!needsEpochs
                || !(step instanceof SegmentWalk.Sound sound)
                || !sound.header().hasCurrentFormat()) {
            return step;
        }
        long offset = sound.header().firstOffset();
        OptionalInt epoch = OptionalInt.of(sound.header().leaderEpoch());
        if (!epoch.equals(lastEpoch) && !epoch.equals(log.epochAt(offset))) {
            log.verify(offset, 0);
            for (DamagedRange range : log.damage().ranges()) {
                if (range.contains(offset)) {
                    return range;
                }
            }
        }
        lastEpoch = epoch;
        return step;
    }

    private void requireUncut() throws IOException {
        if (!walk.hasNext() && walk.nextOffset() < lookup.extent().endOffset()) {
            Optional<DamagedRange> cut = TruncatedTailDetector.find(
                            lookup.source(), lookup.extent(), IndexEnds.mapped(lookup.segment()), walk.nextOffset())
                    .filter(this::isWanted);
            if (cut.isPresent()) {
                throw noted(cut.get());
            }
        }
    }

    private KafkaStorageException noted(DamagedRange range) {
        return log.damage().note(lookup.segment(), changes, range)
                ? new DamagedRecordsException(log.topicPartition(), range)
                : new KafkaStorageException(log.topicPartition() + " was truncated or rewritten during a read");
    }
}
