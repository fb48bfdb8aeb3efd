package io.regent.broker.log.scrub;

import com.google.common.io.Closer;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SegmentLease;
import io.regent.broker.log.segment.BadSectorReader;
import io.regent.broker.log.segment.DirectSource;
import io.regent.broker.log.segment.MappingSegment;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.broker.log.verify.IndexFile;
import io.regent.broker.log.verify.SegmentIndexes;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.apache.kafka.storage.internals.log.AbstractIndex;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Reads a leased segment and its indexes as they were at one moment. It touches no mapping, because a mapped file that
 * was cut would fail the log directory. Used by one thread.
 */
final class ScrubbedSegment implements SegmentWalk.Source {
    final SegmentLease lease;
    final LogSegment segment;

    // These are set once, at one moment under the log's lock.
    SegmentWalk.Extent extent;
    SegmentIndexes indexes;
    boolean isActive;

    /** What is wrong with the indexes' files, whatever their entries are. */
    final Map<Path, String> fileFaults = new LinkedHashMap<>();

    private final SegmentWalk.Source file;
    private final IntConsumer throttle;

    /** @param files closes what is opened here */
    ScrubbedSegment(PartitionLog log, SegmentLease lease, LogScrubber.Reading reading, Closer files)
            throws IOException {
        this.lease = lease;
        this.segment = lease.segment();
        this.throttle = reading.throttle();
        // Have the kernel find the files first, so that appends do not wait for the disk.
        for (File index : List.of(
                segment.offsetIndexFile(),
                segment.timeIndexFile(),
                segment.txnIndex().file())) {
            boolean _ = index.exists();
        }
        Path path = segment.log().file().toPath();
        SegmentWalk.Source usual = segment.log().channel()::read;
        file = BadSectorReader.thorough(reading.isDirect() ? DirectSource.open(path, usual, files) : usual);
        lease.commit(() -> {
            extent = lease.extent();
            isActive = lease.isActive();
            indexes = SegmentIndexes.open(path, segment.baseOffset(), files);
            boolean hasRoom = isActive && log.store().indexesHaveRoom();
            compareWithMapping(indexes.offsets(), hasRoom);
            compareWithMapping(indexes.times(), hasRoom);
        });
    }

    /** @param hasRoom whether the file must be as long as its mapping, and not only as its entries */
    private void compareWithMapping(IndexFile index, boolean hasRoom) {
        Optional<AbstractIndex> mapped =
                MappingSegment.mapped(segment, index.file().toFile());
        if (!index.exists()) {
            fileFaults.put(index.file(), "It is missing.");
        } else if (mapped.isPresent()) {
            int used = mapped.get().sizeInBytes();
            if (index.bytes() < (hasRoom ? mapped.get().length() : used)) {
                fileFaults.put(index.file(), "It has lost its end.");
            }
            if (isActive) {
                index.limitTo(used);
            }
        }
    }

    /** Reads the records. It waits for the throttle, so it must not be called in a commit. */
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int bytes = file.read(target, position);
        if (bytes > 0) {
            throttle.accept(bytes);
        }
        lease.requireUnchanged();
        return bytes;
    }

    @Override
    public Optional<SegmentWalk.Unreadable> unreadableIn(int position, int endPosition) {
        return file.unreadableIn(position, endPosition);
    }
}
