package io.regent.broker.log.recovery;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.RepairableLog;
import io.regent.broker.log.files.MetadataFiles;
import io.regent.broker.log.repair.RangeDiscard;
import io.regent.broker.log.repair.RangeRepair;
import io.regent.broker.log.segment.DamagedRange;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which gaps between segments count as missing ranges. Kafka's own class writes the segments. */
class HoleDetectorTest {
    private static final LogConfig DELETE = LogFixture.config();
    private static final LogLoader.Checkpoints CLEAN = new LogLoader.Checkpoints(true, 0, 0);

    private LogFixture fixture;

    @AutoClose("closeHandlers")
    private PartitionLog log;

    @BeforeEach
    void create(@TempDir Path root) throws IOException {
        fixture = new LogFixture(root);
        Files.createDirectories(fixture.dir.toPath());
    }

    /** Writes a segment that begins with the first of these batches of two records. */
    private void write(long... offsets) throws IOException {
        try (LogSegment segment = LogSegment.open(fixture.dir, offsets[0], DELETE, Time.SYSTEM, 0, false)) {
            for (long offset : offsets) {
                segment.append(offset + 1, pair(offset, 5, 10));
            }
        }
    }

    private void writeWithoutFourToSeven() throws IOException {
        write(0, 2);
        write(8);
        write(10);
    }

    private List<String> rangesAfterStart(LogConfig config, LogLoader.Checkpoints origin) {
        if (log != null) {
            log.close();
        }
        log = fixture.open(config, origin);
        log.updateHighWatermark(log.logEndOffset());
        return log.damage().ranges().stream().map(DamagedRange::offsets).toList();
    }

    @Test
    void readersWaitAtAHoleAlsoAfterARestartUntilItIsRefilled(@TempDir Path otherDir) throws IOException {
        writeWithoutFourToSeven();

        assertThat(rangesAfterStart(DELETE, CLEAN)).containsExactly("4-7");
        assertThat(rangesAfterStart(DELETE, CLEAN)).containsExactly("4-7");
        assertThatThrownBy(() -> LogFixture.values(log, 0)).isInstanceOf(DamagedRecordsException.class);

        try (RepairableLog other = new RepairableLog(otherDir)) {
            other.fill(offset -> pair(offset, 5, 10));
            RangeRepair.attempt(log, log.damage().ranges().getFirst(), other, () -> {});
        }
        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(LogFixture.values(log, 0)).hasSize(12);
    }

    @Test
    void eachHoleBelowTheRecoveryPointIsFoundAfterACrash() throws IOException {
        writeWithoutFourToSeven();
        write(14);

        assertThat(rangesAfterStart(DELETE, new LogLoader.Checkpoints(false, 0, 14)))
                .containsExactly("4-7", "12-13");
        assertThat(log.logEndOffset()).isEqualTo(16);
    }

    @Test
    void aStartThatWasInterruptedWhileItMarkedAHoleIsRepeated() throws IOException {
        writeWithoutFourToSeven();
        Files.createFile(fixture.dir.toPath().resolve("%020d.timeindex".formatted(4)));

        assertThat(rangesAfterStart(DELETE, CLEAN)).containsExactly("4-7");
    }

    @Test
    void aHoleThatTheBrokerHasDiscardedRaisesNoSecondAlarm() throws IOException {
        writeWithoutFourToSeven();
        assertThat(rangesAfterStart(DELETE, CLEAN)).hasSize(1);
        List<DamagedRange> ranges = log.damage().ranges();

        RangeDiscard.run(log, ranges.getFirst(), ranges, RangeDiscard.Decider.BROKER);

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(LogFixture.values(log, 0)).hasSize(8);
    }

    @Test
    void aGapIsLegalIfTheLogIsCompactedOrHasBeenCleanedOrStartsBehindIt() throws IOException {
        writeWithoutFourToSeven();

        assertThat(rangesAfterStart(LogFixture.config("cleanup.policy", "compact,delete"), CLEAN))
                .isEmpty();
        assertThat(rangesAfterStart(DELETE, new LogLoader.Checkpoints(true, 0, 0, OptionalLong.of(8))))
                .isEmpty();
        assertThat(rangesAfterStart(DELETE, new LogLoader.Checkpoints(true, 8, 0)))
                .isEmpty();
        assertThat(fixture.dir.listFiles()).extracting(File::getName).noneMatch(name -> name.contains("04."));
    }

    @Test
    void aGapIsLegalIfTheOldestSegmentShowsCompaction() throws IOException {
        write(0, 4);
        write(6);
        write(12);

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
    }

    @Test
    void aGapIsLegalIfTheSegmentBeforeItShowsCompaction() throws IOException {
        write(0);
        write(2, 6);
        write(12);

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
    }

    @Test
    void aGapThatNoIndexCanSpanIsLegal() throws IOException {
        write(0);
        write(1L << 32);

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
    }

    private void writeWithoutTheFirstFour(long firstEpochStart) throws IOException {
        write(4, 6);
        write(8);
        MetadataFiles.writeEpochs(fixture.dir, List.of(new EpochEntry(5, firstEpochStart)));
    }

    @Test
    void theLogStartStaysBeforeOldestSegmentsThatWereRemovedWithTheirIndexes(@TempDir Path otherDir)
            throws IOException {
        writeWithoutTheFirstFour(0);

        assertThat(rangesAfterStart(DELETE, CLEAN)).containsExactly("0-3");
        assertThat(log.logStartOffset()).isZero();

        try (RepairableLog other = new RepairableLog(otherDir)) {
            other.fill(offset -> pair(offset, 5, 10));
            RangeRepair.attempt(log, log.damage().ranges().getFirst(), other, () -> {});
        }
        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(LogFixture.values(log, 0)).hasSize(10);
    }

    @Test
    void aRemovedOldestSegmentOfACompactedLogIsFoundAfterACrashWithoutCheckpoints() throws IOException {
        writeWithoutTheFirstFour(0);

        assertThat(rangesAfterStart(
                        LogFixture.config("cleanup.policy", "compact"), new LogLoader.Checkpoints(false, 0, 0)))
                .containsExactly("0-3");
        assertThat(log.logEndOffset()).isEqualTo(10);
    }

    @Test
    void aHoleAtTheStartBeginsAtTheCheckpointIfThatIsAheadOfTheEpochs() throws IOException {
        writeWithoutTheFirstFour(0);

        assertThat(rangesAfterStart(DELETE, new LogLoader.Checkpoints(true, 2, 0)))
                .containsExactly("2-3");
    }

    @Test
    void aLogThatRetentionHasShortenedSinceTheLastCheckpointHasNoHole() throws IOException {
        writeWithoutTheFirstFour(4);

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(log.logStartOffset()).isEqualTo(4);
    }

    @Test
    void aCrashJustAfterRetentionLeavesNoHoleAtEitherOfTheNextTwoStarts() throws IOException {
        writeWithoutTheFirstFour(0);
        Files.createFile(fixture.dir.toPath().resolve("%020d.log.deleted".formatted(0)));

        assertThat(rangesAfterStart(DELETE, new LogLoader.Checkpoints(false, 0, 8)))
                .isEmpty();
        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
    }

    /** The log start lies inside a segment after DeleteRecords, and on a follower that rolls at other offsets. */
    @ParameterizedTest
    @CsvSource({"2, ''", "4, 4-7"})
    void afterACrashADeletedSegmentExplainsTheHoleOnlyIfItReachesTheLogStart(long start, String missing)
            throws IOException {
        write(0, 2);
        for (File file : fixture.dir.listFiles()) {
            Files.move(file.toPath(), Path.of(file + ".deleted"));
        }
        write(missing.isEmpty() ? 4 : 8);
        MetadataFiles.writeEpochs(fixture.dir, List.of(new EpochEntry(5, start)));

        assertThat(String.join(",", rangesAfterStart(DELETE, new LogLoader.Checkpoints(false, 0, 4))))
                .isEqualTo(missing);
    }

    @ParameterizedTest
    @CsvSource({"compact, true, 0", "compact, false, 0", "'compact,delete', true, 0", "delete, false, 2"})
    void whatAFinishedCleaningOrDeletionHasLeftExplainsNoHole(String policy, boolean isClean, long start)
            throws IOException {
        writeWithoutTheFirstFour(start);
        Files.createFile(fixture.dir.toPath().resolve("%020d.log.deleted".formatted(0)));
        Files.createFile(fixture.dir.toPath().resolve("%020d.index.deleted".formatted(0)));

        assertThat(rangesAfterStart(
                        LogFixture.config("cleanup.policy", policy), new LogLoader.Checkpoints(isClean, 0, 10)))
                .containsExactly(start + "-3");
    }

    @Test
    void aTimeIndexThatWasLeftBehindDoesNotDateTheHole() throws IOException {
        writeWithoutTheFirstFour(0);
        Files.write(
                fixture.dir.toPath().resolve("%020d.timeindex".formatted(0)),
                ByteBuffer.allocate(24)
                        .putLong(1)
                        .putInt(0)
                        .putLong(2)
                        .putInt(1)
                        .array());

        assertThat(rangesAfterStart(DELETE, CLEAN)).containsExactly("0-3");
        assertThat(log.store().segments().get(0).orElseThrow().largestTimestamp())
                .isGreaterThan(2);
    }

    @Test
    void aCrashWhileTheCleanerReplacesTheOldestSegmentLeavesNoHole() throws IOException {
        write(0, 2);
        writeWithoutTheFirstFour(0);
        for (File file : fixture.dir.listFiles((_, name) -> name.startsWith("%020d.".formatted(0)))) {
            Files.move(file.toPath(), Path.of(file + ".swap"));
        }

        assertThat(rangesAfterStart(
                        LogFixture.config("cleanup.policy", "compact"), new LogLoader.Checkpoints(false, 0, 10)))
                .isEmpty();
        assertThat(LogFixture.values(log, 0)).hasSize(10);
    }

    @Test
    void segmentsThatWereRemovedByHandUnderKafkaAreNoHole() throws IOException {
        writeWithoutTheFirstFour(0);
        Files.writeString(fixture.dir.toPath().resolve("leader-epoch-checkpoint"), "0\n1\n5 0\n");

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(log.logStartOffset()).isEqualTo(4);
    }

    @Test
    void theOldestRangeIsRefilledFromAReplicaThatHasGivenUpItsBeginning(@TempDir Path otherDir) throws IOException {
        writeWithoutTheFirstFour(0);
        assertThat(rangesAfterStart(DELETE, CLEAN)).containsExactly("0-3");

        try (RepairableLog other = new RepairableLog(otherDir)) {
            other.add(pair(2, 5, 10));
            other.add(pair(4, 5, 10));
            RangeRepair.attempt(log, log.damage().ranges().getFirst(), other, () -> {});
        }

        assertThat(rangesAfterStart(DELETE, CLEAN)).isEmpty();
        assertThat(LogFixture.values(log, 0)).hasSize(8);
        assertThat(log.damage().isSound()).isTrue();
    }

    @Test
    void theRemoteSegmentsOfATieredLogAreNoHole() throws IOException {
        writeWithoutTheFirstFour(0);

        assertThat(rangesAfterStart(LogFixture.config("remote.storage.enable", "true"), CLEAN))
                .isEmpty();
    }
}
