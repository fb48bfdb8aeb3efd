package io.regent.broker.log;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.regent.broker.log.repair.RangeRecheck;
import io.regent.broker.log.scrub.LogScrubber;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What follows when the disk fails to read a segment. The first one has ten batches of about five pages each. */
class ReadErrorsTest {
    private static final int PAGE_BYTES = 4096;
    private static final int BATCH_BYTES = pair(0, 5, 10_000).sizeInBytes();

    /** The start of a page within the batch at offset 6. */
    private static final int BAD_PAGE = (3 * BATCH_BYTES / PAGE_BYTES + 2) * PAGE_BYTES;

    @AutoClose
    private RepairableLog own;

    private FailingReads disk;

    @BeforeEach
    void fill(@TempDir Path root) throws ReflectiveOperationException {
        own = new RepairableLog(root);
        own.fill(offset -> pair(offset, 5, 10_000));
        own.restart();
        disk = FailingReads.in(own.log(), 0);
    }

    private LogSlice read(long offset) {
        return (LogSlice) own.log().read(offset, 1 << 20, FetchIsolation.HIGH_WATERMARK, true).records;
    }

    private DamagedRange onlyRange() {
        return Iterables.getOnlyElement(own.log().damage().ranges());
    }

    private boolean isOffline() {
        own.fixture.scheduler.advance(0);
        return own.fixture.environment.isOffline(own.log().logDir());
    }

    @Test
    void aBadPageFailsOneResponseAndThenOnlyItsBatch() throws IOException {
        disk.fail(BAD_PAGE, BAD_PAGE + PAGE_BYTES);
        LogSlice slice = read(0);

        assertThatThrownBy(() -> slice.copy(0, ByteBuffer.allocate(slice.sizeInBytes())))
                .isInstanceOf(KafkaStorageException.class)
                .hasMessageContaining(FailingReads.ERROR);

        assertThat(read(0).verified().sizeInBytes()).isEqualTo(3 * BATCH_BYTES);
        assertThat(isOffline()).isFalse();
        assertThat(onlyRange().offsets()).isEqualTo("6-7");
        assertThat(onlyRange().reason()).contains(FailingReads.ERROR);
        int failures = disk.failures();
        assertThat(own.fetch(0, 1 << 20).records()).hasSize(6);
        assertThat(LogFixture.values(own.log(), 8)).hasSize(16);
        assertThatThrownBy(() -> read(6)).isInstanceOf(DamagedRecordsException.class);
        assertThat(disk.failures()).as("failed reads of the known range").isEqualTo(failures);
    }

    @Test
    void aPageThatFailsWhileASliceIsVerifiedLeavesTheDirectoryOnline() {
        LogSlice slice = read(0);
        disk.fail(slice.sizeInBytes() - 1, slice.sizeInBytes());

        assertThat(slice.verified().sizeInBytes()).isLessThan(slice.sizeInBytes());

        assertThat(isOffline()).isFalse();
        assertThat(onlyRange().offsets()).isEqualTo("18-19");
    }

    @Test
    void aFetchStopsSearchingAfterAFewFailedReads() {
        disk.failAll();

        assertThatThrownBy(() -> read(14)).isInstanceOf(DamagedRecordsException.class);

        assertThat(disk.failures()).isLessThanOrEqualTo(16);
        assertThat(isOffline()).isFalse();
    }

    @Test
    void aLookupByTimeAndRetentionFailNoDirectory() {
        disk.failAll();
        own.fixture.time.sleep(own.log().config().retentionMs - 1_000);

        assertThatThrownBy(() -> own.log().fetchOffsetByTimestamp(LogFixture.START_MS + 4))
                .isInstanceOf(DamagedRecordsException.class);

        assertThat(own.log().deleteOldSegments()).isZero();
        assertThat(isOffline()).isFalse();
    }

    @Test
    void aDiskThatCannotNoteTheRangeEitherGoesOffline() throws IOException {
        disk.failAll();
        Files.createDirectory(own.fileOf(0).resolveSibling("damage-notes.tmp"));

        assertThatThrownBy(() -> read(14)).isInstanceOf(DamagedRecordsException.class);

        assertThat(isOffline()).isTrue();
    }

    @Test
    void whatTheScanCouldNotReadForAMomentIsServedAfterASecondReading() throws IOException {
        disk.fail(BAD_PAGE, BAD_PAGE + 3L * BATCH_BYTES);
        LogScrubber.run(own.log(), 0, Long.MAX_VALUE, bytes -> {});
        assertThat(RangeRecheck.confirms(own.log(), onlyRange())).isTrue();
        assertThat(onlyRange().offsets()).isEqualTo("6-13");

        disk.recover();

        assertThat(RangeRecheck.confirms(own.log(), onlyRange())).isFalse();
        assertThat(own.log().damage().isSound()).isTrue();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
        assertThat(disk.writes()).isZero();
    }

    @Test
    void aSecondReadingNarrowsTheRangeOfAFetchForGood() throws IOException {
        disk.fail(BAD_PAGE, BAD_PAGE + 3L * BATCH_BYTES);
        assertThatThrownBy(() -> read(10)).isInstanceOf(DamagedRecordsException.class);
        assertThat(onlyRange().endOffset()).isEqualTo(20);

        assertThat(RangeRecheck.confirms(own.log(), onlyRange())).isFalse();

        assertThat(own.fetch(0, 1 << 20).records()).hasSize(6);
        assertThat(LogFixture.values(own.log(), 14)).hasSize(10);
        assertThat(own.findDamage()).extracting(DamagedRange::offsets).containsExactly("6-13");
    }

    @Test
    void aWrongBatchBeneathReadErrorsStaysWhenTheyEnd() throws IOException {
        own.flip(6, 40);
        disk.failAll();
        assertThat(own.findDamage()).singleElement().matches(DamagedRange::isUnreadable);

        disk.recover();
        assertThat(RangeRecheck.confirms(own.log(), onlyRange())).isFalse();

        assertThat(onlyRange().offsets()).isEqualTo("6-7");
        assertThat(onlyRange().isUnreadable()).isFalse();
        assertThat(RangeRecheck.confirms(own.log(), onlyRange())).isTrue();
    }

    @Test
    void aBatchThatWasWrongAndIsSoundNowIsWrittenBack() throws IOException {
        own.flip(6, 40);
        List<DamagedRange> found = own.findDamage();
        own.flip(6, 40);

        assertThat(RangeRecheck.confirms(own.log(), found.getFirst())).isFalse();

        assertThat(disk.writes()).isOne();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    @Test
    void givingUpReadsTheRangeAgainAndDeletesNothingSound() throws IOException {
        disk.fail(BAD_PAGE, BAD_PAGE + PAGE_BYTES);
        DamagedRange range = own.findDamage().getFirst();
        disk.recover();

        assertThatThrownBy(() -> own.discard(range)).hasMessageContaining("second reading");

        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    @Test
    void aRangeThatStaysUnreadableCanBeGivenUp() throws IOException {
        disk.fail(BAD_PAGE, BAD_PAGE + PAGE_BYTES);

        own.discard(own.findDamage().getFirst());

        assertThat(LogFixture.values(own.log(), 0)).hasSize(22);
    }

    @Test
    void anUnreadablePageOfAValueOfZerosIsNoticed() throws ReflectiveOperationException {
        LogFixture.roll(own.log());
        own.add(MemoryRecords.withRecords(24, Compression.NONE, 5, new SimpleRecord(new byte[4 * PAGE_BYTES])));
        FailingReads.in(own.log(), 24).fail(PAGE_BYTES, 2 * PAGE_BYTES);

        assertThat(own.findDamage()).extracting(DamagedRange::offsets).containsExactly("24-24");
    }
}
