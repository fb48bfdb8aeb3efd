package io.regent.broker.log;

import io.regent.broker.log.files.KeptBytes;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up damaged ranges on an operator's request. Their segment is copied without them, and replaced as after a
 * compaction. {@link LostMarkers} says what takes their place. The caller keeps the cleaner and repairs away.
 */
public final class RangeDiscard {
    private static final Logger LOG = LoggerFactory.getLogger(RangeDiscard.class);

    private final PartitionLog log;
    private final RepairSite site;
    private final List<DamagedRange> lost;
    private final LostMarkers markers;

    private RangeDiscard(PartitionLog log, RepairSite site, List<DamagedRange> lost) throws IOException {
        this.log = log;
        this.site = site;
        this.lost = lost;
        this.markers = new LostMarkers(log, site.extent());
    }

    /** Gives up a range that is the only one of its segment. */
    public static void run(PartitionLog log, DamagedRange range) throws IOException {
        run(log, range, List.of(range));
    }

    /**
     * Gives up a known range, with the others of its segment. A batch with a wrong leader epoch only gets the right
     * one.
     *
     * @param allowed the ranges that may be given up. No damage is copied, since loading trusts a swapped segment
     * @throws IOException with the reason why nothing was given up
     */
    public static void run(PartitionLog log, DamagedRange range, List<DamagedRange> allowed) throws IOException {
        if (!range.losesRecords()) {
            new RepairSite(log, range).restamp();
            LOG.warn(
                    "Gave the offsets {} of {} the leader epoch of the checkpoint. No record is lost",
                    range.offsets(),
                    log.topicPartition());
            return;
        }
        SegmentStore store = log.store();
        RepairSite site;
        LogSegment segment;
        synchronized (store.lock()) {
            site = new RepairSite(log, range);
            segment = site.requireUnchanged();
            if (segment.equals(store.active())) {
                store.onDisk("rolling a segment", () -> log.maintenance().roll(OptionalLong.empty()));
            }
        }
        List<DamagedRange> lost = log.damage().lostIn(segment);
        for (DamagedRange other : lost) {
            if (other.endOffset() > log.logStartOffset() && !allowed.contains(other)) {
                throw new IOException(
                        "the offsets " + other.offsets() + " of the same segment must be repaired or given up too");
            }
        }
        if (!log.space().measure().fitsCleaned(0, segment.size())) {
            throw new IOException("the disk has no room for a copy of the segment");
        }
        log.maintenance().flushRolled();
        log.flush();
        new RangeDiscard(log, site, lost).replace(segment);
        lost.forEach(each -> LOG.warn(
                "Gave up the offsets {} of {}. Their records are lost on this broker",
                each.offsets(),
                log.topicPartition()));
        log.damage().requestScan(segment.baseOffset(), site.extent().endOffset());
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
            copy.setLastModified(segment.lastModified());
            copy.flush();
            for (DamagedRange range : lost) {
                KeptBytes.DISCARDED.keep(site.file(), range);
            }
            synchronized (log.store().lock()) {
                LogSegment current = site.requireUnchanged();
                log.store()
                        .onDisk(
                                "giving up damaged records",
                                () -> log.maintenance().replace(List.of(copy), List.of(current)));
            }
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
            copySound(copy, position, offset, range.position());
            for (MemoryRecords batch : markers.replacing(range)) {
                copy.append(batch.firstBatch().lastOffset(), batch);
            }
            // An interrupted repair may have extended the file behind the range.
            position = range.endOffset() == site.extent().endOffset()
                    ? site.extent().size()
                    : range.endPosition();
            offset = range.endOffset();
        }
        offset = copySound(copy, position, offset, site.extent().size());
        if (offset < site.extent().endOffset()) {
            // The new indexes would no longer show that the file has lost its end.
            log.verify(offset, 0);
        }
        if (log.damage().ranges().stream()
                .anyMatch(range ->
                        range.segment() == copy.baseOffset() && range.losesRecords() && !lost.contains(range))) {
            throw furtherDamage();
        }
    }

    /** Copies the batches between two positions, and returns the offset after them. */
    private long copySound(LogSegment copy, int position, long offset, int endPosition) throws IOException {
        var part = new SegmentWalk.Extent(copy.baseOffset(), site.extent().endOffset(), endPosition);
        SegmentWalk walk = new SegmentWalk(site.file().channel()::read, part, position, offset);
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
