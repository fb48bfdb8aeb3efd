package io.regent.broker.standby;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.FetchIsolation;

/**
 * A follower of a coordinator's log, with its standby. A seed decides how batches are grouped into fetches and
 * segments, how the high watermark advances, and when the standby reads, the cleaner runs and the log is truncated.
 */
public final class RandomReplica implements AutoCloseable {
    private final PartitionLog leader;
    private final Random random;
    private final StandbyFixture replica;

    /** The cleaner has relied on the records below this offset, so a truncation of them would lose older ones too. */
    private long cleanedBelow;

    public RandomReplica(Path dir, PartitionLog leader, Random random) {
        this.leader = leader;
        this.random = random;
        this.replica = new StandbyFixture(dir, leader.topicPartition().topic(), Long.MAX_VALUE);
    }

    public StandbyLogs standby() {
        return replica.standby;
    }

    public long endOffset() {
        return replica.log().logEndOffset();
    }

    /** Returns the log to a reader that asks for it before each read, and sometimes lets the cleaner overtake it. */
    public PartitionLog logWhileCleaning() {
        if (random.nextInt(40) == 0) {
            cleanSegmentBySegment();
        }
        return replica.log();
    }

    /** Draws the size of a read, from less than a batch to about a hundred batches. */
    public int drawBytes() {
        return 1 << random.nextInt(5, 15);
    }

    /** Does one of the things that happen to a follower, or nothing. */
    public void step() throws IOException {
        replica.time.sleep(500);
        switch (random.nextInt(40)) {
            case 0, 1, 2 -> fetch();
            case 3, 4, 5, 6, 7, 8 ->
                replica.log().updateHighWatermark(drawBatchEnd(replica.log().highWatermark(), endOffset()));
            case 9, 10, 11, 12 -> replica.read();
            case 13 -> clean();
            default -> {}
        }
    }

    /** Appends the batches of one fetch, and sometimes begins a new segment. */
    public void fetch() throws IOException {
        if (leader.read(endOffset(), drawBytes(), FetchIsolation.LOG_END, true).records instanceof LogSlice slice) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            slice.copy(0, bytes);
            replica.log().appendAsFollower(MemoryRecords.readableRecords(bytes), Integer.MAX_VALUE);
        }
        if (random.nextBoolean()) {
            LogFixture.roll(replica.log());
        }
    }

    private void clean() {
        cleanedBelow = Math.max(cleanedBelow, replica.log().highWatermark());
        replica.clean();
    }

    /** Runs a pass for each dirty segment, since only a later pass removes a tombstone or a marker. */
    private void cleanSegmentBySegment() {
        PartitionLog log = replica.log();
        LogFixture.roll(log);
        for (long baseOffset : List.copyOf(log.store().segments().baseOffsets())) {
            log.updateHighWatermark(Math.max(log.highWatermark(), baseOffset));
            clean();
        }
    }

    /** Removes the last batches from both logs, as an election does that may be unclean, and returns the new end. */
    public long loseLastBatches() {
        long end = drawBatchEnd(Math.max(cleanedBelow, endOffset() - 10), leader.logEndOffset());
        leader.truncateTo(end);
        replica.truncateTo(end);
        return end;
    }

    /** Both bounds are included, and the upper one is the end of a batch. */
    private long drawBatchEnd(long least, long most) {
        long offset = random.nextLong(least, most + 1);
        return offset == 0
                ? 0
                : leader.read(offset - 1, 1, FetchIsolation.LOG_END, true)
                        .records
                        .batchIterator()
                        .next()
                        .nextOffset();
    }

    @Override
    public void close() throws InterruptedException {
        replica.close();
    }
}
