package io.regent.broker.log.recovery;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens logs with the damage that a power cut does, and logs whose gaps only look like it. */
class PowerCutDamageTest {
    private static final LogLoader.Checkpoints CRASHED = new LogLoader.Checkpoints(false, 0, 0);

    @TempDir
    Path logDir;

    private LogFixture fixture;

    @BeforeEach
    void createDirectory() throws IOException {
        fixture = new LogFixture(logDir);
        Files.createDirectories(fixture.dir.toPath());
    }

    private static MemoryRecords at(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, EPOCH, record(START_MS + offset, "k", "" + offset));
    }

    /** Writes a segment as Kafka and earlier releases do, without a note of its roll. */
    private void foreignSegment(long base, long... offsets) throws IOException {
        try (LogSegment segment = LogSegment.open(fixture.dir, base, config(), fixture.time, 0, false)) {
            for (long offset : offsets) {
                segment.append(offset, at(offset));
            }
            segment.onBecomeInactiveSegment();
        }
    }

    private void setLength(File file, long bytes) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file, "rw")) {
            open.setLength(bytes);
        }
    }

    private List<String> recovered(String policy, LogLoader.Checkpoints origin) {
        PartitionLog log = fixture.open(config("cleanup.policy", policy), origin);
        List<String> values = LogFixture.values(log, 0);
        log.closeHandlers();
        return values;
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aLogEndsWhereARolledSegmentHasLostItsTailThoughItsIndexesAgree(String policy) throws IOException {
        PartitionLog log = fixture.open(config());
        append(log, "0");
        int size = log.store().active().size();
        append(log, "1");
        LogFixture.roll(log);
        append(log, "2");
        log.closeHandlers();
        setLength(LogFileUtils.logFile(fixture.dir, 0), size);

        assertThat(recovered(policy, CRASHED)).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aLostTailIsFoundInKafkasLog(String policy) throws IOException {
        foreignSegment(0, 0, 1);
        foreignSegment(2, 2);
        setLength(LogFileUtils.logFile(fixture.dir, 0), at(0).sizeInBytes());

        assertThat(recovered(policy, CRASHED)).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aSegmentOfKafkaThatNeverReachedTheDiskEndsTheLog(String policy) throws IOException {
        foreignSegment(0);
        foreignSegment(2, 2);
        setLength(LogFileUtils.timeIndexFile(fixture.dir, 0), 12);

        assertThat(recovered(policy, CRASHED)).isEmpty();
    }

    /** The files of a copy are not preallocated, so a power cut leaves its indexes empty too. */
    @Test
    void aCopyThatNeverReachedTheDiskEndsAtItsFirstEmptySegment() throws IOException {
        foreignSegment(0, 0, 1);
        foreignSegment(2);
        foreignSegment(4);

        PartitionLog log = fixture.open(config(), CRASHED);
        log.closeHandlers();

        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aMissingSegmentEndsTheLog(String policy) throws IOException {
        PartitionLog log = fixture.open(config());
        for (String value : List.of("0", "1", "2")) {
            append(log, value);
            LogFixture.roll(log);
        }
        log.closeHandlers();
        LogSegment.deleteIfExists(fixture.dir, 1, "");

        assertThat(recovered(policy, CRASHED)).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void kafkasCompactedLogKeepsItsRecordsWithoutAnyCheckpoint(String policy) throws IOException {
        foreignSegment(0);
        foreignSegment(2, 3);
        foreignSegment(5, 5, 6);
        foreignSegment(9, 9);

        assertThat(recovered(policy, CRASHED)).containsExactly("3", "5", "6", "9");
        assertThat(recovered(policy, CRASHED)).as("after a second crash").hasSize(4);
    }

    @Test
    void aGapBelowTheCleanersCheckpointIsLegalWhateverTheIndexSays() throws IOException {
        foreignSegment(0, 0);
        foreignSegment(5, 5);
        setLength(LogFileUtils.timeIndexFile(fixture.dir, 0), 24);

        assertThat(recovered("delete", new LogLoader.Checkpoints(false, 0, 0, OptionalLong.of(5))))
                .containsExactly("0", "5");
    }

    @Test
    void aFlushedGapStaysLegalWhenTheEpochsAreDamaged() throws IOException {
        foreignSegment(0);
        foreignSegment(5, 5);
        Files.writeString(LeaderEpochCheckpointFile.newFile(fixture.dir).toPath(), "damaged");

        assertThat(recovered("delete", new LogLoader.Checkpoints(false, 0, 5))).containsExactly("5");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 12, 120})
    void timeIndexesWithoutTheirEntriesAreRebuiltDespiteACleanShutdown(int zeros) throws IOException {
        for (long base : List.of(0L, 2L)) {
            foreignSegment(base, base, base + 1);
            Files.write(LogFileUtils.timeIndexFile(fixture.dir, base).toPath(), new byte[zeros]);
        }

        PartitionLog log = fixture.open(config(), new LogLoader.Checkpoints(true, 0, 4));

        for (long offset = 0; offset < 4; offset++) {
            assertThat(log.fetchOffsetByTimestamp(START_MS + offset).map(found -> found.offset))
                    .contains(offset);
        }
        log.updateHighWatermark(4);
        assertThat(log.deleteOldSegments()).isZero();
        log.close();
    }

    private void writeEpochThatFallsAtASector() throws IOException {
        MemoryRecords wholeSector =
                MemoryRecords.withRecords(0L, Compression.NONE, EPOCH + 1, record("k", "v".repeat(441)));
        assertThat(wholeSector.sizeInBytes()).isEqualTo(512);
        try (FileRecords file = FileRecords.open(LogFileUtils.logFile(fixture.dir, 0))) {
            file.append(wholeSector);
            file.append(at(1));
        }
    }

    @Test
    void truncatedBatchesThatReturnBehindNewOnesAreRemoved() throws IOException {
        writeEpochThatFallsAtASector();

        assertThat(recovered("delete", CRASHED)).hasSize(1);
    }

    /** Leader epochs fall when a cluster starts on an older copy of ZooKeeper's data. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void flushedBatchesStayThoughTheirLeaderEpochFallsAtTheStartOfASector(boolean clean) throws IOException {
        writeEpochThatFallsAtASector();

        assertThat(recovered("delete", new LogLoader.Checkpoints(clean, 0, clean ? 0 : 2)))
                .hasSize(2);
    }
}
