package io.regent.broker.log;

import com.google.common.io.Closer;
import io.regent.broker.log.segment.DirectSource;
import io.regent.broker.log.segment.MappingSegment;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.broker.log.segment.TolerantSource;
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
 * A segment of an open log with its indexes, as they were at one moment. It is read without the log's lock. It touches
 * no mapping, because a mapped file that was cut would fail the log directory. Used by one thread.
 */
final class InspectedSegment implements SegmentWalk.Source {
    /** The log has changed so that what was read means nothing. */
    static final class Changed extends IOException {
        Changed() {
            super("it was truncated, compacted or repaired meanwhile");
        }
    }

    final LogSegment segment;
    final SegmentWalk.Extent extent;
    final SegmentIndexes indexes;
    final boolean isActive;

    /** What is wrong with the indexes' files, whatever their entries are. */
    final Map<Path, String> fileFaults = new LinkedHashMap<>();

    private final SegmentStore store;
    private final long changes;
    private final SegmentWalk.Source file;
    private final IntConsumer throttle;

    /**
     * @param changes the value of {@link SegmentStore#changes} that must last
     * @param files closes what is opened here
     */
    InspectedSegment(SegmentStore store, LogSegment segment, long changes, LogInspection.Reading reading, Closer files)
            throws IOException {
        this.store = store;
        this.segment = segment;
        this.changes = changes;
        this.throttle = reading.throttle();
        // Have the kernel find the files first, so that appends do not wait for the disk.
        for (File index : List.of(
                segment.offsetIndexFile(),
                segment.timeIndexFile(),
                segment.txnIndex().file())) {
            boolean unused = index.exists();
        }
        synchronized (store.lock()) {
            requireUnchanged();
            Path path = segment.log().file().toPath();
            SegmentWalk.Source usual = segment.log().channel()::read;
            file = TolerantSource.thorough(reading.isDirect() ? DirectSource.open(path, usual, files) : usual);
            extent = store.extentOf(segment);
            isActive = segment.equals(store.active());
            indexes = SegmentIndexes.open(path, segment.baseOffset(), files);
            compareWithMapping(indexes.offsets());
            compareWithMapping(indexes.times());
        }
    }

    private void compareWithMapping(IndexFile index) {
        Optional<AbstractIndex> mapped =
                MappingSegment.mapped(segment, index.file().toFile());
        if (!index.exists()) {
            fileFaults.put(index.file(), "It is missing.");
        } else if (mapped.isPresent()) {
            int used = mapped.get().sizeInBytes();
            if (index.bytes()
                    < (isActive && store.indexesHaveRoom() ? mapped.get().length() : used)) {
                fileFaults.put(index.file(), "It has lost its end.");
            }
            if (isActive) {
                index.limitTo(used);
            }
        }
    }

    /** Reads the records. The throttle never delays a holder of the log's lock. */
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int bytes = file.read(target, position);
        if (bytes > 0 && !Thread.holdsLock(store.lock())) {
            throttle.accept(bytes);
        }
        requireUnchanged();
        return bytes;
    }

    @Override
    public Optional<SegmentWalk.Unreadable> unreadableIn(int position, int endPosition) {
        return file.unreadableIn(position, endPosition);
    }

    void requireUnchanged() throws Changed {
        if (!store.isReadable() || !store.isUnchangedSince(changes) || !store.holds(segment)) {
            throw new Changed();
        }
    }
}
