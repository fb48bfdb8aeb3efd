package io.regent.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.Costs;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery ends a log where {@link SegmentWalk} finds damage. Each batch has three records. */
class ValidBatchRuleTest {
    private static final SimpleRecord RECORD = LogFixture.record("k", "v");
    private static final int BATCH_BYTES = batchAt(0).sizeInBytes();

    private LogFixture fixture;
    private Path file;
    private PartitionLog log;

    @BeforeEach
    void createDirectory(@TempDir Path root) throws IOException {
        fixture = new LogFixture(root);
        file = LogFileUtils.logFile(Files.createDirectory(fixture.dir.toPath()).toFile(), 0)
                .toPath();
    }

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    private static MemoryRecords batchAt(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, LogFixture.EPOCH, RECORD, RECORD, RECORD);
    }

    private void write(long... offsets) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            for (long offset : offsets) {
                out.getChannel().write(batchAt(0).buffer().putLong(0, offset));
            }
        }
    }

    private void recover(boolean isClean, long recoveryPoint) {
        log = fixture.open(LogFixture.config(), new LogLoader.Checkpoints(isClean, 0, recoveryPoint));
    }

    static IntStream bits() {
        return IntStream.range(0, Long.SIZE);
    }

    @ParameterizedTest
    @MethodSource("bits")
    void anUnflushedCompactedSegmentKeepsWhatTheWalkFindsSound(int bit) throws IOException {
        write(LongStream.range(0, 10)
                .map(i -> i == 5 ? 35 ^ (1L << bit) : 7 * i)
                .toArray());
        int soundBytes = 0;
        try (FileChannel channel = FileChannel.open(file)) {
            var walk = new SegmentWalk(channel::read, new SegmentWalk.Extent(0, Long.MAX_VALUE, 10 * BATCH_BYTES));
            while (walk.hasNext() && walk.next() instanceof SegmentWalk.Sound) {
                soundBytes = walk.position();
            }
        }

        recover(false, 0);

        assertThat(log.sizeInBytes()).isEqualTo(soundBytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFlushedBatchStaysAlthoughTheLastOneHasMovedBeforeIt(boolean isClean) throws IOException {
        write(0, 20, 24 ^ 16);

        recover(isClean, 27);

        assertThat(log.logEndOffset()).isEqualTo(23);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "1, false", "1, true"})
    void aMovedFlushedBatchCostsNoLaterSegment(int moved, boolean hasRollNote) throws IOException {
        write(LongStream.range(0, 4).map(i -> i == moved ? (3 * i) ^ 64 : 3 * i).toArray());
        if (hasRollNote) {
            Files.createFile(file.resolveSibling("%020d.rolled-v1-%d.deleted".formatted(0, 4 * BATCH_BYTES)));
        }
        file = LogFileUtils.logFile(fixture.dir, 12).toPath();
        write(12, 15);

        recover(false, 9);

        assertThat(log.logEndOffset()).isEqualTo(18);
    }

    @Test
    void recoveryReadsACompactedSegmentInLargeParts() throws IOException {
        write(LongStream.range(0, 10_000).map(i -> 7 * i).toArray());

        assertThat(Costs.reads(() -> recover(false, 0))).isLessThan(2_000);

        assertThat(log.sizeInBytes()).isEqualTo(10_000L * BATCH_BYTES);
    }

    @Test
    void aMovedBatchBeforeATornOneIsCut() throws IOException {
        write(0, 3 ^ 16, 6);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(3L * BATCH_BYTES - 5);
        }

        recover(false, 0);

        assertThat(log.logEndOffset()).isEqualTo(3);
    }

    @Test
    void recoveryDoesNotSearchThroughThePreallocatedEndOfAFile() throws IOException {
        write(0, 3);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(1 << 30);
        }

        // A search would need 4,000 reads, and loading the classes needs a few hundred.
        assertThat(Costs.reads(() -> recover(false, 0))).isLessThan(2_000);

        assertThat(log.logEndOffset()).isEqualTo(6);
    }
}
