package io.regent.broker.log.verify;

import com.google.common.io.Closer;
import io.regent.broker.log.segment.BatchHeader;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.EpochEntry;

/**
 * Runs the {@link SegmentVerifier} over the files of a log that this process has not opened, and puts its findings into
 * words. It must be given the segments in their order. Their broker may be running. Used once, by one thread.
 *
 * <p>The broker's scan uses the same verifier. A pass of that scan omits unflushed records, and a log that is compacted
 * or truncated six times while the scan reads one segment. Zeros between two undamaged batches make the second one
 * count as damaged. Zeros at the end of a closed segment are not reported, and are sent to consumers. An overlap of
 * segments that no index shows is reported as damage until the next start.
 */
public final class StoredLogVerifier {
    private final long logStartOffset;
    private final long flushedTo;
    private final FileFindings findings;
    private final EpochHistory epochs;
    private TransactionTracker transactions;
    private OptionalLong endOffset = OptionalLong.of(0);
    private boolean hasWrongEpoch;

    /**
     * @param flushedTo the recovery point from the checkpoint, or 0
     * @param epochs the checkpoint of the leader epochs, or none
     */
    public StoredLogVerifier(
            long logStartOffset, long flushedTo, List<EpochEntry> epochs, boolean isInUse, FileFindings findings) {
        this.logStartOffset = logStartOffset;
        this.flushedTo = flushedTo;
        this.findings = findings;
        this.epochs = new EpochHistory(epochs, isInUse ? flushedTo : Long.MAX_VALUE);
        this.transactions = new TransactionTracker(logStartOffset);
    }

    /** Verifies the next segment, and passes on its sound batches. */
    public void verify(StoredSegment segment, Consumer<SegmentWalk.Sound> batches) throws IOException {

        try (Closer files = Closer.create()) {
            FileChannel channel = files.register(FileChannel.open(segment.file()));
            // A broker writes a batch before its index entries. Count those first, so that each has its batch.
            SegmentIndexes indexes = segment.openIndexes(files);
            if (channel.size() > Integer.MAX_VALUE) {
                throw new IOException("it is larger than a segment can be");
            }
            var extent =
                    new SegmentWalk.Extent(segment.baseOffset().orElse(0L), segment.endOffset(), (int) channel.size());
            new Pass(segment, channel, extent, indexes).run(batches);
        }
    }

    /** Judges the next segment, of which only indexes are left. A deletion that was interrupted leaves them too. */
    public void verifyMissing(StoredSegment segment) throws IOException {
        boolean hadRecords;
        try (Closer files = Closer.create()) {
            hadRecords = segment.openIndexes(files).anyEndsAt(offset -> offset >= endOffset.orElse(0));
        }
        boolean isExplained = segment.endOffset() <= logStartOffset
                || Stream.of(".swap", "", ".deleted")
                        .anyMatch(suffix -> Files.exists(Path.of(segment.file() + suffix)));
        if ((segment.isLast() && !segment.isInUse()) || (hadRecords && !isExplained)) {
            findings.problem(
                    segment.file(),
                    "It is missing although its indexes remain, so "
                            + (segment.isLast() ? "the end of the log is lost." : "its records are lost."));
            skip();
        } else {
            findings.note(StoredSegment.sibling(segment.file(), ".index"), "Its segment is missing.");
        }
    }

    /** Passes a segment that could not be read, with whatever transactions it began or ended. */
    public void skip() {
        transactions = new TransactionTracker(logStartOffset);
        endOffset = OptionalLong.empty();
    }

    /** Reports what only all segments together show. Returns the log end, unless a reported fault hides it. */
    public OptionalLong finish() {
        if (!hasWrongEpoch) {
            epochs.report(findings);
        }
        return endOffset;
    }

    private final class Pass {
        private final StoredSegment segment;
        private final SegmentWalk.Source source;
        private final SegmentWalk.Extent extent;
        private final SegmentIndexes indexes;
        private final TransactionCheck aborts;
        private final SegmentVerifier verifier;

        Pass(StoredSegment segment, FileChannel channel, SegmentWalk.Extent extent, SegmentIndexes indexes) {
            this.segment = segment;
            this.extent = extent;
            this.indexes = indexes;
            source = (target, position) -> {
                int bytes = target.remaining();
                Utils.readFullyOrFail(channel, target, position, "a batch");
                return bytes;
            };
            aborts = new TransactionCheck(
                    extent.baseOffset(), indexes.aborts(), transactions, segment.isActive(), entry -> {});
            verifier = new SegmentVerifier(source, extent, indexes, aborts, epochs::epochAt);
        }

        void run(Consumer<SegmentWalk.Sound> batches) throws IOException {
            while (verifier.hasNext()) {
                SegmentWalk.Step step = verifier.next();
                if (step instanceof DamagedRange range && isUnwritten(range)) {
                    break;
                }
                step = unlessMoved(step);
                verifier.add(step);
                if (step instanceof SegmentWalk.Sound sound) {
                    epochs.add(segment.file(), sound.header());
                    batches.accept(sound);
                }
            }
            for (DamagedRange range : verifier.finish()) {
                report(range);
            }
            reportIndexes();
            if (verifier.nextOffset() < Long.MAX_VALUE) {
                endOffset = OptionalLong.of(verifier.nextOffset());
            } else {
                skip();
            }
        }

        /** Whether the log harmlessly ends before a range. What is flushed or indexed has been written in full. */
        private boolean isUnwritten(DamagedRange range) throws IOException {
            if (!segment.isLast() || range.firstOffset() < flushedTo || indexes.anyEndsAt(range::contains)) {
                return false;
            }
            Optional<String> excuse = new UnsoundBatch(source, extent, range).excuse(segment.isActive());
            excuse.ifPresent(reason -> findings.note(segment.file(), sentence(range, reason)));
            return excuse.isPresent();
        }

        /** No neighbour limits the offset of a log's last batch, but other files may say where it belongs. */
        private SegmentWalk.Step unlessMoved(SegmentWalk.Step step) {
            if (step instanceof SegmentWalk.Sound(BatchHeader batch, var bytes, var _)
                    && segment.isLast()
                    && !verifier.hasNext()) {
                long first = verifier.nextOffset();
                long end = first + batch.nextOffset() - batch.firstOffset();
                if (batch.hasCurrentFormat()
                        && batch.firstOffset() > first
                        && flushedTo != batch.nextOffset()
                        && (flushedTo == end || indexes.anyEndsAt(offset -> offset == end - 1))) {
                    return new DamagedRange(
                            DamagedRange.Kind.RECORDS,
                            extent.baseOffset(),
                            batch.position(),
                            batch.endPosition(),
                            first,
                            end,
                            "should begin at offset " + first + ", according to an index or the recovery point");
                }
            }
            return step;
        }

        private void report(DamagedRange range) throws IOException {
            if (range.losesRecords()) {
                String offsets =
                        range.endOffset() == Long.MAX_VALUE ? "from " + range.firstOffset() + " on" : range.offsets();
                findings.problem(
                        segment.file(),
                        sentence(range, new UnsoundBatch(source, extent, range).fault())
                                + (range.firstOffset() < range.endOffset()
                                        ? " The offsets " + offsets + " cannot be read."
                                        : ""));
            } else if (range.kind() == DamagedRange.Kind.EPOCH) {
                hasWrongEpoch = true;
                findings.problem(segment.file(), sentence(range, range.reason()));
            }
        }

        private void reportIndexes() {
            boolean isNamed = segment.baseOffset().isPresent();
            if (extent.size() > 0
                    && !(isNamed
                            && indexes.offsets().exists()
                            && indexes.times().exists())) {
                findings.note(segment.file(), "Its offset index or time index is missing, and was not verified.");
            }
            if (isNamed) {
                aborts.highStableOffset()
                        .ifPresent(note -> findings.note(indexes.aborts().file(), note));
                // A crash may come between the last marker and its entry. A start rebuilds all without an offset index.
                long dueBelow = segment.isActive() ? Math.max(flushedTo, verifier.nextOffset() - 1) : Long.MAX_VALUE;
                verifier.indexFaults(!segment.isLast(), indexes.offsets().exists() ? dueBelow : 0)
                        .forEach(findings::problem);
            }
        }

        private static String sentence(DamagedRange range, String predicate) {
            return "The batch at position " + range.position() + " " + predicate + ".";
        }
    }
}
