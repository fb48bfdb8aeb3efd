package io.regent.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LazyIndex;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetIndex;
import org.apache.kafka.storage.internals.log.TimeIndex;

/** A log's active segment whose n-th access to a file throws, once. */
public final class FailingSegment extends LogSegment {
    private final LogSegment real;
    private Optional<Throwable> failure = Optional.empty();
    private int accessesBefore;

    private FailingSegment(LogSegment real) {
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

    public static FailingSegment takePlaceIn(PartitionLog log) {
        FailingSegment segment = new FailingSegment(log.store().active());
        log.store().segments().add(segment);
        return segment;
    }

    /** @param thrown an IOException, a RuntimeException or an Error */
    public void failAfter(int accesses, Throwable thrown) {
        accessesBefore = accesses;
        failure = Optional.of(thrown);
    }

    /** Whether it has not thrown yet. */
    boolean isArmed() {
        return failure.isPresent();
    }

    private boolean isDue() {
        return failure.isPresent() && accessesBefore-- == 0;
    }

    private void access() throws IOException {
        if (isDue()) {
            fail();
        }
    }

    private void fail() throws IOException {
        Throwable thrown = failure.orElseThrow();
        failure = Optional.empty();
        switch (thrown) {
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            default -> throw (Error) thrown;
        }
    }

    @Override
    public void append(long largestOffset, MemoryRecords records) throws IOException {
        if (isDue()) {
            ByteBuffer half = records.buffer().slice(0, records.sizeInBytes() / 2);
            log().append(MemoryRecords.readableRecords(half));
            fail();
        }
        super.append(largestOffset, records);
    }

    @Override
    public OffsetIndex offsetIndex() throws IOException {
        access();
        return real.offsetIndex();
    }

    @Override
    public TimeIndex timeIndex() throws IOException {
        access();
        return real.timeIndex();
    }

    @Override
    public void updateTxnIndex(CompletedTxn completedTxn, long lastStableOffset) throws IOException {
        access();
        super.updateTxnIndex(completedTxn, lastStableOffset);
        access();
    }
}
