package io.regent.broker.log;

import io.regent.broker.log.disk.DiskTask;
import io.regent.broker.log.segment.ActiveSegmentFlush;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LazyIndex;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetIndex;
import org.apache.kafka.storage.internals.log.TimeIndex;

/** Stands in for a segment, and lets a test act once at the moment when it is flushed or its index is opened. */
public final class PausingSegment extends LogSegment {
    private final LogSegment real;
    private DiskTask beforeFlush = () -> {};
    private DiskTask beforeIndex = () -> {};

    private PausingSegment(LogSegment real) {
        super(
                real.log(),
                LazyIndex.forOffset(real.offsetIndexFile(), real.baseOffset(), 0),
                LazyIndex.forTime(real.timeIndexFile(), real.baseOffset(), 0),
                real.txnIndex(),
                real.baseOffset(),
                0,
                0,
                Time.SYSTEM);
        this.real = real;
    }

    public static PausingSegment firstOf(PartitionLog log) {
        PausingSegment segment =
                new PausingSegment(log.store().segments().firstSegment().orElseThrow());
        log.store().segments().add(segment);
        return segment;
    }

    public void beforeFlush(DiskTask action) {
        beforeFlush = action;
    }

    public void beforeIndex(DiskTask action) {
        beforeIndex = action;
    }

    @Override
    public void flush() throws IOException {
        runBeforeFlush();
        real.flush();
    }

    /** An active segment is flushed file by file, beginning with this one. */
    @Override
    public FileRecords log() {
        if (StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass()
                == ActiveSegmentFlush.class) {
            try {
                runBeforeFlush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return super.log();
    }

    private void runBeforeFlush() throws IOException {
        DiskTask action = beforeFlush;
        beforeFlush = () -> {};
        action.run();
    }

    /** The real segment is no longer in the log, so it opens its index at the path that it had before any rename. */
    @Override
    public OffsetIndex offsetIndex() throws IOException {
        DiskTask action = beforeIndex;
        beforeIndex = () -> {};
        action.run();
        return real.offsetIndex();
    }

    @Override
    public TimeIndex timeIndex() throws IOException {
        return real.timeIndex();
    }
}
