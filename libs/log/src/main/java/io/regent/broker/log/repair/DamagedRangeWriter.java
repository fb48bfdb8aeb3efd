package io.regent.broker.log.repair;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SegmentLease;
import io.regent.broker.log.disk.DiskTask;
import io.regent.broker.log.files.KeptBytes;
import io.regent.broker.log.files.LogDirNames;
import io.regent.broker.log.segment.BadSectorReader;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/**
 * Writes to the place of a known damaged range, under a {@link SegmentLease}. Used by one thread for one attempt.
 *
 * <p>A failed read or write fails only the attempt, since the damage may be a bad sector. A failed flush fails the log
 * directory, because it may concern other records too.
 */
final class DamagedRangeWriter {
    final SegmentLease lease;
    final FileRecords file;
    final SegmentWalk.Extent extent;

    private final PartitionLog log;
    private final DamagedRange range;

    DamagedRangeWriter(PartitionLog log, DamagedRange range) throws IOException {
        this.log = log;
        this.range = range;
        this.lease = log.lease(range.segment());
        this.file = lease.segment().log();
        this.extent = lease.extent();
        requireKnown();
    }

    /** Returns the place of a range that is committed, so that all replicas have the same batches there. */
    static DamagedRangeWriter committed(PartitionLog log, DamagedRange range) throws IOException {
        DamagedRangeWriter site = new DamagedRangeWriter(log, range);
        if (range.endOffset() > log.highWatermark()) {
            throw new IOException("the offsets are not committed yet");
        }
        return site;
    }

    private void requireKnown() throws IOException {
        if (LogDirNames.isDeleted(log.dir()) || !log.damage().rangesAndDoubts().contains(range)) {
            throw new SegmentLease.Ended();
        }
    }

    /** Runs a task under the log's lock, provided that the segment is unchanged and the range still known. */
    void commit(DiskTask task) throws IOException {
        lease.commit(() -> {
            requireKnown();
            task.run();
        });
    }

    /** Whether the range ends a closed segment, so that it may have been longer. */
    boolean isOpenEnded() {
        return range.endOffset() == extent.endOffset() && !lease.isActive();
    }

    /** Returns the batch at one of the range's ends, if it is sound. */
    Optional<RecordBatch> batchAt(int position) throws IOException {
        return new SegmentWalk(file.channel()::read, extent, position, range.firstOffset())
                .peek()
                .map(SegmentWalk.Sound::batch);
    }

    /** Begins a walk at any range of this segment. It tries every page, and takes an unreadable one for damage. */
    SegmentWalk walkThoroughly(DamagedRange from, SegmentWalk.Extent within) {
        SegmentWalk.Source source = BadSectorReader.thorough(file.channel()::read);
        return new SegmentWalk(source, within, from.position(), from.firstOffset());
    }

    /** Throws unless the file can grow to this length without touching the disk's reserve. */
    void requireRoomUpTo(long length) throws IOException {
        long more = length - file.channel().size();
        if (more > 0 && !log.space().hasRoomFor(more)) {
            throw new IOException("the disk has no room for " + more + " more bytes");
        }
    }

    /** Keeps the old bytes if there is room, and prepares the file for writes up to a position. */
    void prepare(int endPosition) throws IOException {
        if (!log.space().last().isNearReserve()) {
            KeptBytes.REPAIRED.keep(file, range);
        }
        // The length goes first. After a crash, a file that ended with one of the new batches could pass for whole.
        if (file.channel().size() < endPosition) {
            change(() -> overwrite(endPosition - 1, ByteBuffer.allocate(1)));
            flush();
        }
    }

    /** Removes what lies behind the refilled end of a segment. It must precede the writes. */
    void shortenTo(int endPosition) throws IOException {
        if (file.channel().size() > endPosition) {
            change(() -> {
                // Only the segment's own truncation tells it its new size.
                if (file.sizeInBytes() > endPosition) {
                    file.truncateTo(endPosition);
                }
                file.channel().truncate(endPosition);
            });
            flush();
        }
    }

    void write(int position, ByteBuffer bytes) throws IOException {
        change(() -> {
            int within = Math.min(bytes.remaining(), file.sizeInBytes() - position);
            int beyond = bytes.remaining() - within;
            overwrite(position, bytes.slice(0, within));
            if (beyond > 0) {
                // Only an append tells the segment its new size.
                file.channel().position(file.sizeInBytes());
                file.append(MemoryRecords.readableRecords(bytes.slice(within, beyond)));
                log.space().appended(beyond);
            }
        });
    }

    private void overwrite(long position, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.channel().write(bytes, position + bytes.position());
        }
    }

    private void change(DiskTask write) throws IOException {
        commit(() -> lease.overwrite(() -> {
            // Records without timestamps expire by this time.
            long modifiedMs = lease.segment().lastModified();
            try {
                write.run();
            } finally {
                boolean _ = file.file().setLastModified(modifiedMs);
            }
        }));
    }

    private void flush() {
        log.store().status().onDisk("flushing a repair", file::flush);
    }

    /** Gives the range's only batch the leader epoch that the checkpoint has for it. */
    void restamp() throws IOException {
        int epoch = log.epochAt(range.endOffset() - 1).orElseThrow(() -> new IOException("its epoch is unknown"));
        prepare(range.endPosition());
        write(
                range.position() + Records.LOG_OVERHEAD,
                ByteBuffer.allocate(Integer.BYTES).putInt(0, epoch));
        finish(range.endPosition());
    }

    /** Makes the writes durable, and notes what a second reading has left of the range in its place. */
    void replaceBy(List<DamagedRange> remaining) throws IOException {
        if (!range.isUnreadable()) {
            flush();
        }
        commit(() -> {
            remaining.forEach(lease::note);
            log.damage().forget(range);
        });
        log.damage().requestScan(extent.baseOffset(), extent.endOffset());
    }

    /** Makes the writes up to a position durable, and opens the range to readers unless it is still damaged. */
    void finish(int endPosition) throws IOException {
        flush();
        log.damage().forget(range);
        // Indexes that were rebuilt around the damage lack its entries.
        log.damage().requestScan(extent.baseOffset(), extent.endOffset());
        log.verify(range.firstOffset(), endPosition - range.position());
        if (log.damage().ranges().contains(range)) {
            throw new UnrepairableException("the range is still damaged after it was written");
        }
    }
}
