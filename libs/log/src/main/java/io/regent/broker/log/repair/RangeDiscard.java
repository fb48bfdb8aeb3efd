package io.regent.broker.log.repair;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SegmentFiles;
import io.regent.broker.log.disk.DiskFullException;
import io.regent.broker.log.disk.DiskTask;
import io.regent.broker.log.files.KeptBytes;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up damaged ranges, on an operator's request or because no replica has their records. Their segment is copied
 * without them, and replaced as after a compaction. {@link MarkerRestorer} says what takes their place. The caller
 * keeps the cleaner and repairs away.
 *
 * <p>The range is read once more first. It is refused if its bytes hold two or more sound batches with later offsets. A
 * single such batch may be one whose offset is damaged.
 */
public final class RangeDiscard {
    private static final Logger LOG = LoggerFactory.getLogger(RangeDiscard.class);

    /** Who has decided to give a range up. */
    public enum Decider {
        /** Accepts that a transaction counts as committed unless an index has it as aborted. */
        OPERATOR,
        /** Never assumes a commit, since a transaction index may have been removed with the records. */
        BROKER
    }

    private final PartitionLog log;
    private final DamagedRangeWriter site;
    private final List<DamagedRange> lost;
    private final MarkerRestorer markers;

    private RangeDiscard(PartitionLog log, DamagedRangeWriter site, List<DamagedRange> lost, Decider decider)
            throws IOException {
        this.log = log;
        this.site = site;
        this.lost = lost;
        this.markers = new MarkerRestorer(log, site.extent, decider);
    }

    /**
     * Gives up a known range, with the others of its segment. A batch with a wrong leader epoch only gets the right
     * one.
     *
     * @param allowed the ranges that may be given up. No damage is copied, since loading trusts a swapped segment
     * @throws IOException with the reason why nothing was given up
     */
    public static void run(PartitionLog log, DamagedRange range, List<DamagedRange> allowed, Decider decider)
            throws IOException {
        DamagedRangeWriter site = DamagedRangeWriter.committed(log, range);
        if (!range.losesRecords()) {
            site.restamp();
            LOG.warn(
                    "Gave the offsets {} of {} the leader epoch of the checkpoint. No record is lost",
                    range.offsets(),
                    log.topicPartition());
            return;
        }
        log.maintenance().rollIfActive(range.segment());
        site = DamagedRangeWriter.committed(log, range);
        LogSegment segment = site.lease.segment();
        List<DamagedRange> lost = log.damage().lostIn(segment);
        for (DamagedRange other : lost) {
            if (other.endOffset() > log.logStartOffset()) {
                requireHopeless(log, other, allowed);
            }
        }
        if (decider == Decider.BROKER && site.file.file().length() > segment.size()) {
            throw new IOException("the file has grown beneath the broker, which reads it again at its next start");
        }
        if (!log.space().measure().fitsCleaned(0, segment.size())) {
            throw new IOException("the disk has no room for a copy of the segment");
        }
        log.maintenance().flushRolled();
        log.flush();
        new RangeDiscard(log, site, lost, decider).replace(segment);
        lost.forEach(each -> LOG.warn(
                "Gave up the offsets {} of {}. {}",
                each.offsets(),
                log.topicPartition(),
                decider == Decider.BROKER
                        ? "No replica has a record there: either a file was removed, or compaction left the gap"
                        : "Their records are lost on this broker"));
        log.damage().requestScan(segment.baseOffset(), site.extent.endOffset());
    }

    /**
     * Gives up the offsets between the end of a partition's only replica and its former end. New records then get new
     * offsets, so that a consumer which has read the lost ones skips none. Nothing happens if the disk is full.
     *
     * <p>An empty batch takes their place. It has a segment of its own, which an operator can replace by the lost file.
     */
    public static void runUpTo(PartitionLog log, long formerEnd) {
        long end = log.logEndOffset();
        if (formerEnd - end > Integer.MAX_VALUE) {
            return;
        }
        try {
            if (log.store().active().size() > 0) {
                log.maintenance().rollIfActive(log.store().active().baseOffset());
            }
            int epoch = log.latestEpoch().orElse(0);
            log.appendAsFollower(MarkerRestorer.emptyBatch(end, formerEnd - 1, epoch), epoch);
            log.maintenance().rollIfActive(log.store().active().baseOffset());
            log.maintenance().flushRolled();
            LOG.warn(
                    "Gave up the offsets {}-{} of {}. Its only replica has lost them",
                    end,
                    formerEnd - 1,
                    log.topicPartition());
        } catch (DiskFullException e) {
            LOG.warn(
                    "{} has lost the offsets {}-{}, and new records may get them again: {}",
                    log.topicPartition(),
                    end,
                    formerEnd - 1,
                    e.getMessage());
        }
    }

    /** Whether any segment between the log start and the one with this base offset has a batch. */
    public static boolean hasBatchesBefore(PartitionLog log, long segment) {
        return log.store().segments().values(Math.min(log.logStartOffset(), segment), segment).stream()
                .anyMatch(earlier -> earlier.size() > 0);
    }

    private static void requireHopeless(PartitionLog log, DamagedRange range, List<DamagedRange> allowed)
            throws IOException {
        if (!allowed.contains(range)) {
            throw new IOException(
                    "the offsets " + range.offsets() + " of the same segment must be repaired or given up too");
        }
        if (!RangeRecheck.confirms(log, range)) {
            throw new IOException("a second reading of the offsets " + range.offsets() + " has had another result");
        }
    }

    private void replace(LogSegment segment) throws IOException {
        LogSegment copy = SegmentFiles.createCleaned(log.dir(), log.config(), segment.baseOffset(), segment.size());
        try {
            copyRecords(copy);
            for (AbortedTxn abort : segment.txnIndex().allAbortedTxns()) {
                // An entry without its marker would hide the producer's later transactions.
                if (markers.hasRestored(abort)
                        || lost.stream().noneMatch(range -> range.contains(abort.lastOffset()))) {
                    copy.txnIndex().append(abort);
                }
            }
            copy.onBecomeInactiveSegment();
            // The time of a new empty file would hold retention up.
            copy.setLastModified(segment.size() == 0 ? segment.largestTimestamp() : segment.lastModified());
            copy.flush();
            for (DamagedRange range : lost) {
                KeptBytes.DISCARDED.keep(site.file, range);
            }
            DiskTask swap = () -> log.maintenance().replace(List.of(copy), List.of(segment));
            site.commit(() -> log.store().status().onDisk("giving up damaged records", swap));
        } finally {
            // Once the swap has begun, the next start finishes or undoes it.
            if (copy.hasSuffix(SegmentFiles.CLEANED_SUFFIX)) {
                copy.deleteIfExists();
            }
        }
    }

    private void copyRecords(LogSegment copy) throws IOException {
        int position = 0;
        long offset = copy.baseOffset();
        for (DamagedRange range : lost) {
            requireNoLaterRecordsIn(range);
            copySound(copy, position, offset, range.position());
            for (MemoryRecords batch : markers.replacing(range)) {
                copy.append(batch.firstBatch().lastOffset(), batch);
            }
            // An interrupted repair may have extended the file behind the range.
            position = range.endOffset() == site.extent.endOffset() ? site.extent.size() : range.endPosition();
            offset = range.endOffset();
        }
        offset = copySound(copy, position, offset, site.extent.size());
        if (offset < site.extent.endOffset()) {
            // The new indexes would no longer show that the file has lost its end.
            log.verify(offset, 0);
        }
        if (log.damage().ranges().stream()
                .anyMatch(range ->
                        range.segment() == copy.baseOffset() && range.losesRecords() && !lost.contains(range))) {
            throw furtherDamage();
        }
    }

    /**
     * Throws if the range's bytes hold records that nobody has named, as those of an overlapping segment do. A single
     * such batch does not count, because it may be one whose offset is damaged.
     */
    private void requireNoLaterRecordsIn(DamagedRange range) throws IOException {
        var extent = new SegmentWalk.Extent(range.segment(), Long.MAX_VALUE, range.endPosition());
        SegmentWalk walk = site.walkThoroughly(range, extent);
        int laterBatches = 0;
        while (walk.hasNext()) {
            if (walk.next() instanceof SegmentWalk.Sound sound && sound.header().lastOffset() >= range.endOffset()) {
                laterBatches++;
            }
        }
        if (laterBatches > 1) {
            throw new IOException("its bytes hold " + laterBatches + " sound batches with later offsets");
        }
    }

    /** Copies the batches between two positions, and returns the offset after them. */
    private long copySound(LogSegment copy, int position, long offset, int endPosition) throws IOException {
        var part = new SegmentWalk.Extent(copy.baseOffset(), site.extent.endOffset(), endPosition);
        SegmentWalk walk = new SegmentWalk(site.file.channel()::read, part, position, offset);
        while (walk.hasNext()) {
            switch (walk.next()) {
                case SegmentWalk.Sound sound -> {
                    markers.pass(sound.batch());
                    copy.append(sound.header().lastOffset(), MemoryRecords.readableRecords(sound.bytes()));
                    log.space().appended(sound.header().size());
                }
                case DamagedRange further -> {
                    if (further.firstOffset() < further.endOffset()) {
                        log.verify(further.firstOffset(), 0);
                        throw furtherDamage();
                    }
                }
            }
        }
        return walk.nextOffset();
    }

    private static IOException furtherDamage() {
        return new IOException("the segment has further damage");
    }
}
