package io.regent.broker.log.repair;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.RepairableLog;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RangeRepairTest {
    private static final int EPOCH_BYTE = 15;
    private static final int CHECKED_BYTE = 40;

    @AutoClose
    private RepairableLog own;

    @AutoClose
    private RepairableLog other;

    @BeforeEach
    void open(@TempDir Path root) {
        own = new RepairableLog(root.resolve("own"));
        other = new RepairableLog(root.resolve("other"));
    }

    private void fillBoth(int valueBytes) {
        own.fill(offset -> pair(offset, 5, valueBytes));
        other.fill(offset -> pair(offset, 5, valueBytes));
    }

    private void assertRepaired() throws IOException {
        DamagedRange range = Iterables.getOnlyElement(own.findDamage());
        Path file = own.fileOf(range.segment());
        FileTime modified = FileTime.fromMillis(LogFixture.START_MS);
        Files.setLastModifiedTime(file, modified);
        own.log().damage().takeScanRequest();

        assertThat(RangeRepair.attempt(own.log(), range, other, () -> {})).isTrue();

        assertThat(Files.mismatch(file, other.fileOf(range.segment()))).isEqualTo(-1);
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(modified);
        assertThat(own.log().damage().takeScanRequest()).isPresent();
        assertThat(own.findDamage()).isEmpty();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    private void assertRefused(RangeRepair.Source source, String reason) throws IOException {
        DamagedRange range = Iterables.getOnlyElement(own.findDamage());
        byte[] before = Files.readAllBytes(own.fileOf(0));
        assertThatThrownBy(() -> RangeRepair.attempt(own.log(), range, source, () -> {}))
                .hasMessageContaining(reason);
        assertThat(own.fileOf(0)).hasBinaryContent(before);
        assertThat(own.log().damage().ranges()).containsExactly(range);
    }

    @ParameterizedTest
    @CsvSource({"0,40", "6,7", "6,9", "6,15", "6,16", "18,15", "18,40", "22,40"})
    void aFlippedBitIsRepairedAndTheOldBytesAreKept(long offset, int distance) throws IOException {
        fillBoth(10);
        own.flip(offset, distance);
        assertRepaired();
        byte[] old = Utils.toArray(pair(offset, 5, 10).buffer());
        old[distance] ^= 8;
        assertThat(own.fileOf(0).resolveSibling("repaired-bytes-" + offset + "-" + (offset + 1)))
                .hasBinaryContent(old);
    }

    @ParameterizedTest
    @CsvSource({"0,0,true", "2,30,true", "2,30,false", "20,30,false"})
    void aCutFileGetsItsEndBack(long offset, int distance, boolean restarts) throws IOException {
        fillBoth(70_000);
        own.cut(offset, distance);
        if (restarts) {
            own.restart();
        }
        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 1})
    void aCompressedBatchOfAnOldFormatIsRepaired(byte magic) throws IOException {
        SimpleRecord record = LogFixture.record("k", "v");
        for (RepairableLog each : List.of(own, other)) {
            each.fill(offset -> MemoryRecords.withRecords(
                    magic, offset, Compression.gzip().build(), TimestampType.CREATE_TIME, record, record));
        }
        own.flip(6, CHECKED_BYTE);
        assertRepaired();
    }

    @Test
    void aRangeAcrossTheLogStartIsRepairedFromThereOn() throws IOException {
        fillBoth(10);
        own.flip(4, CHECKED_BYTE);
        own.flip(6, CHECKED_BYTE);
        for (RepairableLog each : List.of(own, other)) {
            each.log().maybeIncrementLogStartOffset(7, LogStartOffsetIncrementReason.ClientRecordDeletion);
        }
        RangeRepair.attempt(own.log(), own.findDamage().getFirst(), other, () -> {});
        assertThat(own.findDamage()).isEmpty();
        assertThat(LogFixture.values(own.log(), 7)).hasSize(17);
    }

    @Test
    void batchesThatDoNotFitAreNotWritten() throws IOException {
        fillBoth(10);
        own.flip(6, CHECKED_BYTE);
        other.flip(6, CHECKED_BYTE + 1);
        assertRefused(other, "damaged too");
        assertRefused((offset, bytes) -> pair(6, 5, 9), "another length");
        assertRefused((offset, bytes) -> pair(6, 5, 11), "another length");
        assertRefused((offset, bytes) -> pair(8, 5, 10), "another length");
        assertRefused((offset, bytes) -> pair(7, 5, 10), "other offsets");
        assertRefused((offset, bytes) -> pair(6, 4, 10), "other leader epochs");
        assertRefused((offset, bytes) -> MemoryRecords.EMPTY, "no records");
    }

    @Test
    void aBatchThatCompactionHasRemovedDoesNotTakeThePlaceOfOneOfTheSameLength() throws IOException {
        other.fill(offset -> pair(offset, 5, 10));
        own.fill(offset -> offset == 4 ? MemoryRecords.EMPTY : pair(offset, 5, 10));
        own.flip(6, CHECKED_BYTE);
        assertRefused(other, "another length");
    }

    @Test
    void aLogThatIsNotCompactedTakesNoBatchesWithGaps() throws IOException {
        fillBoth(10);
        own.cut(6, 30);
        own.restart();
        assertRefused((offset, bytes) -> pair(offset == 18 ? 20 : offset, 5, 10), "compaction");
    }

    private RepairableLog reopenCompacted() {
        own.close();
        return new RepairableLog(Path.of(own.log().logDir() + "-compacted"), "cleanup.policy", "compact");
    }

    /** Fills both logs, each without one batch, and makes the own one lose its segment's end from offset 6 on. */
    private void loseCompactedEnd(long goneHere, long goneThere) throws IOException {
        own = reopenCompacted();
        own.fill(offset -> offset == goneHere ? MemoryRecords.EMPTY : pair(offset, 5, 3_000));
        other.fill(offset -> offset == goneThere ? MemoryRecords.EMPTY : pair(offset, 5, 3_000));
        own.cut(6, 30);
        own.restart();
    }

    @ParameterizedTest
    @CsvSource({"-1, -1", "8, -1", "-1, 8", "-1, 18"})
    void aCompactedLogIsRefilledFromAReplicaThatWasCompactedDifferently(long goneHere, long goneThere)
            throws IOException {
        loseCompactedEnd(goneHere, goneThere);
        AtomicBoolean cleansAgain = new AtomicBoolean();

        RangeRepair.attempt(own.log(), own.findDamage().getFirst(), other, () -> cleansAgain.set(true));

        assertThat(cleansAgain).isTrue();
        assertThat(own.log().damage().isSound()).isTrue();
        own.restart();
        assertThat(own.findDamage()).isEmpty();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(goneThere < 0 ? 24 : 22);
        for (long offset = 0; offset < 18; offset += 2) {
            assertThat(own.fetch(offset, 1).firstBatch().baseOffset())
                    .isEqualTo(other.fetch(offset, 1).firstBatch().baseOffset());
        }
    }

    @Test
    void aCompactedLogIsNotRefilledIfEitherReplicaMayHaveRemovedTombstones() throws IOException {
        loseCompactedEnd(-1, 8);
        assertRefused((offset, bytes) -> other.fetch(offset, bytes), "tombstones");
        other.log().tombstones().recordRemovalBelow(7);
        assertRefused(other, "tombstones");
        own.log().tombstones().recordRemovalBelow(7);
        assertRefused(other, "compaction may have changed them");
    }

    @Test
    void aRefillThatTombstonesForbidIsRefusedAfterTheFirstFetch() throws IOException {
        loseCompactedEnd(-1, -1);
        Iterator<MemoryRecords> responses = List.of(other.fetch(6, 1)).iterator();

        assertRefused((offset, bytes) -> responses.next(), "tombstones");
    }

    @Test
    void compactedBatchesOfTheSameLengthNeedNoWordAboutTombstones() throws IOException {
        own = reopenCompacted();
        fillBoth(10);
        own.flip(18, CHECKED_BYTE);

        RangeRepair.attempt(own.log(), own.findDamage().getFirst(), other, () -> {});

        assertThat(own.findDamage()).isEmpty();
    }

    @Test
    void aRefillThatHasFoundNoRoomOrWasInterruptedSucceedsLater() throws IOException {
        loseCompactedEnd(-1, 18);
        own.log().space().reserve(own.log().dir().getTotalSpace(), () -> {});
        assertRefused(other, "no room");
        own.log().space().reserve(0, () -> {});
        // An attempt with a less compacted replica has extended the file, and could then write nothing.
        try (RandomAccessFile file = new RandomAccessFile(own.fileOf(0).toFile(), "rw")) {
            file.setLength(100_000);
        }
        own.restart();

        RangeRepair.attempt(own.log(), own.findDamage().getFirst(), other, () -> {});

        assertThat(own.fileOf(0)).hasSize(Files.size(other.fileOf(0)) + DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        assertThat(own.findDamage()).isEmpty();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(22);
    }

    @Test
    void refilledTransactionsStayDoubtfulAfterACrash() throws IOException {
        own = reopenCompacted();
        SimpleRecord record = LogFixture.record("k", "v");
        own.fill(offset -> offset == 8 ? MemoryRecords.EMPTY : pair(offset, 5, 10));
        other.fill(offset -> offset == 8
                ? MemoryRecords.withTransactionalRecords(offset, Compression.NONE, 7, (short) 0, 0, 5, record, record)
                : pair(offset, 5, 10));
        own.cut(6, 30);
        own.restart();

        RangeRepair.attempt(own.log(), own.findDamage().getFirst(), other, () -> {});
        own.restart();

        assertThat(own.log().damage().doubtfulTransactions()).hasValue(6);
    }

    @Test
    void aFileIsNotExtendedIntoTheReserve() throws IOException {
        fillBoth(10);
        own.cut(6, 30);
        own.log().space().reserve(own.log().dir().getTotalSpace(), () -> {});
        assertRefused(other, "no room");
    }

    @Test
    void aFullDiskIsRepairedByFetchingTwiceUnlessTheSourceChanges() throws IOException {
        fillBoth(10);
        own.flip(6, CHECKED_BYTE);
        own.log().space().reserve(own.log().dir().getTotalSpace(), () -> {});
        Iterator<MemoryRecords> responses =
                List.of(pair(6, 5, 10), pair(8, 5, 10)).iterator();
        assertRefused((offset, bytes) -> responses.next(), "its copy has changed");
        assertRepaired();
    }

    @Test
    void nothingIsWrittenAfterATruncationOrAboveTheHighWatermark() throws IOException {
        fillBoth(10);
        own.flip(6, CHECKED_BYTE);
        assertRefused(
                (offset, bytes) -> {
                    own.log().truncateTo(22);
                    return other.fetch(offset, bytes);
                },
                "changed meanwhile");
        own.log().updateHighWatermark(6);
        assertRefused(other, "not committed");
    }

    @Test
    void anOddEpochThatTheOtherReplicaHasTooIsNotNotedAgain() throws IOException {
        fillBoth(10);
        own.flip(6, EPOCH_BYTE);
        other.flip(6, EPOCH_BYTE);
        assertThat(RangeRepair.attempt(own.log(), own.findDamage().getFirst(), other, () -> {}))
                .isFalse();
        assertThat(own.findDamage()).isEmpty();
        assertThat(own.fileOf(0)).hasSameBinaryContentAs(other.fileOf(0));
    }

    @Test
    void theOldestKeptBytesMakeRoom() throws IOException {
        fillBoth(10);
        Path full = own.fileOf(0).resolveSibling("repaired-bytes-0-1");
        try (RandomAccessFile file = new RandomAccessFile(full.toFile(), "rw")) {
            file.setLength(16 << 20);
        }
        own.flip(6, CHECKED_BYTE);
        assertRepaired();
        assertThat(full).doesNotExist();
    }
}
