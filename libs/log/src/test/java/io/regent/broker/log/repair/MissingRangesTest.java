package io.regent.broker.log.repair;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.RepairableLog;
import io.regent.broker.log.recovery.LogLoader;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of the offsets of a segment whose file was removed. */
class MissingRangesTest {
    @AutoClose
    private RepairableLog own;

    @BeforeEach
    void open(@TempDir Path root) {
        own = new RepairableLog(root);
    }

    private void addSegments(MemoryRecords... batches) {
        for (MemoryRecords batch : batches) {
            own.add(batch);
            LogFixture.roll(own.log());
        }
        own.log().maintenance().flushRolled();
    }

    private List<DamagedRange> remove(long... segments) throws IOException {
        for (long segment : segments) {
            Files.delete(own.fileOf(segment));
        }
        own.restart();
        return own.log().damage().ranges();
    }

    private void giveUp(DamagedRange range) throws IOException {
        RangeDiscard.run(own.log(), range, List.of(range), RangeDiscard.Decider.BROKER);
    }

    private static MemoryRecords transactional(long offset) {
        return MemoryRecords.withTransactionalRecords(
                offset, Compression.NONE, 7, (short) 0, (int) offset, 5, LogFixture.record("k", "v"));
    }

    private static MemoryRecords marker(long offset, ControlRecordType outcome) {
        return MemoryRecords.withEndTransactionMarker(
                offset, LogFixture.START_MS, 5, 7, (short) 0, new EndTransactionMarker(outcome, 0));
    }

    @Test
    void givenUpSegmentsLeaveNoBatchIfRecordsFollow() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10), pair(4, 5, 10));

        for (DamagedRange range : remove(0, 2)) {
            giveUp(range);
        }

        own.restart();
        assertThat(own.findDamage()).isEmpty();
        assertThat(own.log().logStartOffset()).isZero();
        assertThat(own.fetch(0, 1).firstBatch().baseOffset()).isEqualTo(4);
    }

    /** Removes the segments that begin at these offsets, from a log with segments at 0, 2 and 6. */
    private List<DamagedRange> removeOfThree(long... segments) throws IOException {
        addSegments(pair(0, 5, 10));
        own.add(pair(2, 5, 10));
        addSegments(pair(4, 5, 10), pair(6, 5, 10));
        return remove(segments);
    }

    private void refillFromOffsetFour(DamagedRange range) throws IOException {
        RangeRepair.attempt(own.log(), range, (_, _) -> pair(4, 5, 10), () -> {});
    }

    @Test
    void aSourceMayLackTheBeginningOfARangeOnceAllEarlierOffsetsAreGivenUp() throws IOException {
        List<DamagedRange> ranges = removeOfThree(0, 2);
        assertThatThrownBy(() -> refillFromOffsetFour(ranges.getLast())).isInstanceOf(UnrepairableException.class);

        giveUp(ranges.getFirst());
        refillFromOffsetFour(ranges.getLast());

        own.restart();
        assertThat(own.findDamage()).isEmpty();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(4);
    }

    @Test
    void aSourceMustHaveTheBeginningOfARangeThatFollowsRecords() throws IOException {
        DamagedRange range = removeOfThree(2).getFirst();

        assertThatThrownBy(() -> refillFromOffsetFour(range)).isInstanceOf(UnrepairableException.class);
    }

    @Test
    void aRecoveryWithoutCheckpointsKeepsTheRecordsBehindGivenUpOldestSegments() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10), pair(4, 5, 10));
        for (DamagedRange range : remove(0, 2)) {
            giveUp(range);
        }

        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(6);
    }

    @Test
    void aRecoveryWithoutCheckpointsKeepsTheRecordsBehindSegmentsThatAreStillMissing() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10), pair(4, 5, 10));
        remove(0, 2);
        own.fixture.scheduler.advance(1);

        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(6);
    }

    @Test
    void aRecoveryWithoutCheckpointsKeepsTheRecordsBehindMissingSegmentsAfterAnInterruptedStart() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10), pair(4, 5, 10));
        Files.delete(own.fileOf(0));
        Files.delete(own.fileOf(2));
        // This start ends before any of its background tasks has run.
        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(6);

        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(6);
    }

    @Test
    void aRecoveryWithoutCheckpointsKeepsTheRecordsBehindGivenUpMiddleSegments() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10), pair(4, 5, 10), pair(6, 5, 10));
        for (DamagedRange range : remove(2, 4)) {
            giveUp(range);
        }

        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(8);
    }

    @Test
    void aRecoveryWithoutCheckpointsKeepsTheRecordsBehindTheGivenUpEndOfASegment() throws IOException {
        // The time index names the first batch, so it does not show where the segment ends.
        own.add(MemoryRecords.withRecords(
                0L, Compression.NONE, 5, LogFixture.record(LogFixture.START_MS + 1, "k", "v")));
        own.add(MemoryRecords.withRecords(1L, Compression.NONE, 5, LogFixture.record(LogFixture.START_MS, "k", "v")));
        addSegments(pair(2, 5, 10), pair(4, 5, 10));
        own.cut(2, 0);
        own.restart();
        giveUp(own.findDamage().getFirst());

        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(6);
    }

    @Test
    void aRecoveryWithoutCheckpointsKeepsTheRecordsBehindARestoredMarker() throws IOException {
        addSegments(transactional(0));
        own.add(marker(1, ControlRecordType.ABORT));
        addSegments(pair(2, 5, 10), pair(4, 5, 10));
        giveUp(remove(1).getFirst());

        assertThat(logEndAfterRecoveryWithoutCheckpoints()).isEqualTo(6);
    }

    /** Recovers the whole log, as after its directory was copied to another broker. */
    private long logEndAfterRecoveryWithoutCheckpoints() throws IOException {
        own.close();
        PartitionLog log = own.fixture.open(LogFixture.config(), new LogLoader.Checkpoints(false, 0, 0));
        log.closeHandlers();
        return log.logEndOffset();
    }

    @Test
    void aGivenUpLastSegmentLeavesAnEmptyBatchSoThatReadersReachTheEnd() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10));

        giveUp(remove(2).getFirst());

        assertThat(own.fetch(2, 1).firstBatch().nextOffset()).isEqualTo(4);
    }

    @Test
    void aGivenUpSegmentExpiresWhenItsRecordsWouldHave() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10));
        giveUp(remove(0).getFirst());
        assertThat(own.log().deleteOldSegments()).isZero();

        assertThat(Files.getLastModifiedTime(own.fileOf(0)).toMillis()).isEqualTo(LogFixture.START_MS);
    }

    @Test
    void retentionPassesAFileThatWasRemovedBeneathTheBroker() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10));
        Files.delete(own.fileOf(0));
        own.pass(own.log().config().retentionMs + 1_000);

        assertThat(own.log().deleteOldSegments()).isEqualTo(2);
    }

    @Test
    void theBrokerAssumesNoCommitButAnOperatorMay() throws IOException {
        addSegments(transactional(0), marker(1, ControlRecordType.COMMIT), pair(2, 5, 10));
        DamagedRange range = remove(1).getFirst();

        assertThatThrownBy(() -> giveUp(range)).hasMessageContaining("only an operator");

        own.discard(range);
        assertThat(own.findDamage()).isEmpty();
    }

    @Test
    void theBrokerRestoresAnAbortThatAnIndexShows() throws IOException {
        addSegments(transactional(0), marker(1, ControlRecordType.ABORT), pair(2, 5, 10));

        giveUp(remove(1).getFirst());

        assertThat(own.fetch(1, 1).firstBatch().isControlBatch()).isTrue();
        assertThat(own.log().abortedTransactions(0, 4)).hasSize(1);
    }

    @Test
    void theOldestSegmentsAreGivenUpAlthoughATransactionSpansThem() throws IOException {
        addSegments(transactional(0), marker(1, ControlRecordType.COMMIT), pair(2, 5, 10));

        for (DamagedRange range : remove(0, 1)) {
            giveUp(range);
        }

        assertThat(own.fetch(0, 1).firstBatch().baseOffset()).isEqualTo(2);
    }

    @Test
    void aFileThatIsPutBackGetsAllItsAbortsAgain() throws IOException {
        addSegments(transactional(0));
        own.add(marker(1, ControlRecordType.ABORT));
        own.add(transactional(2));
        addSegments(marker(3, ControlRecordType.ABORT), pair(4, 5, 10));
        byte[] saved = Files.readAllBytes(own.fileOf(1));
        giveUp(remove(1).getFirst());

        Files.write(own.fileOf(1), saved);
        own.restart();

        assertThat(own.log().abortedTransactions(0, 6))
                .extracting(AbortedTxn::lastOffset)
                .containsExactly(1L, 3L);
    }

    @Test
    void verifyingAMissingSegmentDoesNotContinueThroughTheLaterOnes() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10), pair(4, 5, 10));
        remove(0, 2).forEach(own.log().damage()::forget);

        own.log().verify(0, 0);

        assertThat(own.log().damage().ranges())
                .extracting(DamagedRange::offsets)
                .containsExactly("0-1");
    }

    @Test
    void aFileThatIsPutBackBeneathTheBrokerIsNotGivenUp() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10));
        byte[] saved = Files.readAllBytes(own.fileOf(0));
        DamagedRange range = remove(0).getFirst();
        Files.write(own.fileOf(0), saved);

        assertThatThrownBy(() -> giveUp(range)).hasMessageContaining("has grown");

        own.restart();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(4);
    }

    @Test
    void aFileThatIsPutBackAfterItWasGivenUpIsServedAgain() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10));
        byte[] saved = Files.readAllBytes(own.fileOf(0));
        giveUp(remove(0).getFirst());

        Files.write(own.fileOf(0), saved);
        own.restart();

        assertThat(LogFixture.values(own.log(), 0)).hasSize(4);
        assertThat(own.log().fetchOffsetByTimestamp(LogFixture.START_MS).orElseThrow().offset)
                .isZero();
    }

    @Test
    void aLookupByTimeWaitsAtAMissingRangeUntilItIsGivenUp() throws IOException {
        addSegments(pair(0, 5, 10), pair(2, 5, 10));
        DamagedRange range = remove(0).getFirst();
        own.fixture.time.sleep(3_600_000);
        assertThatThrownBy(() -> own.log().fetchOffsetByTimestamp(0)).isInstanceOf(DamagedRecordsException.class);

        giveUp(range);

        assertThat(own.log().fetchOffsetByTimestamp(0).orElseThrow().offset).isEqualTo(2);
    }

    @Test
    void aMissingRangeIsFetchedOnlyOnce(@TempDir Path dir) throws IOException {
        try (RepairableLog other = new RepairableLog(dir)) {
            own.fill(offset -> pair(offset, 5, 150_000));
            other.fill(offset -> pair(offset, 5, 150_000));
            List<Long> fetched = new ArrayList<>();
            DamagedRange range = remove(0).getFirst();

            RangeRepair.Source source = (offset, maxBytes) -> {
                fetched.add(offset);
                return other.fetch(offset, maxBytes);
            };

            RangeRepair.attempt(own.log(), range, source, () -> {});

            assertThat(fetched).hasSizeGreaterThan(2).doesNotHaveDuplicates();
            assertThat(own.fileOf(0)).hasSameBinaryContentAs(other.fileOf(0));
            assertThat(own.log().dir().list()).noneMatch(name -> name.contains(".log.new"));
        }
    }
}
