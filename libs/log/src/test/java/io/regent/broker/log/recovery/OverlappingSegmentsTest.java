package io.regent.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.files.DamageNotes;
import io.regent.broker.log.power.InMemory;
import io.regent.broker.log.recovery.LogLoader.Checkpoints;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentTruncation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start makes of segments that were copied from several versions of a log. Each batch has one offset. */
class OverlappingSegmentsTest {
    private static final LogConfig CONFIG =
            LogFixture.config("index.interval.bytes", "500", "segment.index.bytes", "4096");
    private static final int BATCH_BYTES = plain(0).sizeInBytes();

    /** The offsets that compaction has left in a log of 320, whose active segment begins at 300. */
    private static final LongPredicate SURVIVES = offset -> offset >= 300 || (offset % 3 == 2 && offset < 285);

    enum Stop {
        CLEAN,
        KILL,
        KILL_WITH_OLD_RECOVERY_POINT,
        KILL_WITHOUT_RECOVERY_POINT
    }

    @TempDir(factory = InMemory.class)
    Path root;

    private LogFixture fixture;
    private PartitionLog log;
    private int versions;

    @BeforeEach
    void createDirectory() throws IOException {
        fixture = new LogFixture(root.resolve("copy"));
        Files.createDirectories(fixture.dir.toPath());
    }

    @AfterEach
    void close() {
        log.closeHandlers();
        assertThat(fixture.environment.isOffline(log.logDir())).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void segmentsThatTheCleanerHasMergedAreSetAside(Stop stop) throws IOException {
        copyTwice();
        byte[] outdated = Files.readAllBytes(file(100, ".log"));
        start(stop, 320);

        assertHas(320, SURVIVES);
        assertThat(setAside()).containsExactly("outdated-bytes-100", "outdated-bytes-150");
        assertThat(path("outdated-bytes-100")).hasBinaryContent(outdated);
        assertThat(fixture.dir.list()).noneMatch(name -> name.matches("0+1[05]0\\..*"));

        log.close();
        start(Stop.CLEAN, 320);
        assertHas(320, SURVIVES);
        assertThat(setAside()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1000})
    void aSegmentThatWasCopiedDuringAnAppendIsSetAside(int copiedBytes) throws IOException {
        copyTwice();
        SegmentTruncation.truncateFile(file(150, ".log").toFile(), copiedBytes);
        Files.write(file(150, ".index"), new byte[4096]);
        Files.write(file(150, ".timeindex"), new byte[4092]);
        start(Stop.CLEAN, 320);

        assertHas(320, SURVIVES);
    }

    @Test
    void anOutdatedSegmentThatReachesFurtherStays() throws IOException {
        copy(write(300, offset -> true, 100, 150), "");
        copy(write(320, SURVIVES, 300), "");
        start(Stop.CLEAN, 320);

        assertHas(320, SURVIVES.or(offset -> offset >= 150));
        assertThat(path("outdated-bytes-150")).hasSize(45L * BATCH_BYTES);
    }

    @Test
    void aMergedSegmentWithOneBatchIsBelievedIfItsIndexNamesIt() throws IOException {
        LongPredicate survives = offset -> offset == 284 || offset >= 300;
        copy(write(150, offset -> true, 100), "");
        copy(write(320, survives, 300), "");
        start(Stop.CLEAN, 320);

        assertHas(320, survives);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0+\\.index", "0+\\..*index", "0+1[05]0\\..*index", ".*index"})
    void missingIndexesHideNoOverlap(String names) throws IOException {
        copyTwice();
        for (File index : fixture.dir.listFiles((dir, name) -> name.matches(names))) {
            Files.delete(index.toPath());
        }
        start(Stop.CLEAN, 320);

        assertHas(320, SURVIVES);
    }

    @ParameterizedTest
    @EnumSource
    void abortedTransactionsStayAborted(Stop stop) throws IOException {
        copy(write(OverlappingSegmentsTest::aborted, 200, offset -> true, 105, 155), "");
        copy(write(OverlappingSegmentsTest::aborted, 320, offset -> true, 305), "");
        start(stop, 320);

        assertAllAborted(320);
    }

    /** Release 1.2.0 notes the overlap as damage, and leaves it out of any index that it rebuilds. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOverlapThatWasTakenForDamageEnds(boolean hasRebuiltIndexes) throws IOException {
        LongPredicate survives = offset -> offset < 90 || offset >= 110;
        copy(write(OverlappingSegmentsTest::aborted, 200, offset -> true, 100), "");
        copy(write(OverlappingSegmentsTest::aborted, 320, survives, 300), "");
        if (hasRebuiltIndexes) {
            copy(write(OverlappingSegmentsTest::aborted, 90, survives), "index");
        }
        new DamageNotes(List.of(90L), OptionalLong.empty()).writeTo(fixture.dir);
        start(Stop.CLEAN, 320);

        assertThat(log.abortedTransactions(0, 320)).hasSize(30);
        assertSound();
        assertThat(setAside()).containsExactly("outdated-bytes-100");
    }

    @ParameterizedTest
    @CsvSource({"CLEAN, 200", "CLEAN, 220", "KILL, 200", "KILL, 220", "KILL_WITHOUT_RECOVERY_POINT, 220"})
    void anotherReplicasSegmentLosesOnlyItsOverlappingEnd(Stop stop, int end) throws IOException {
        copy(write(end, offset -> true, 100, 200), "");
        copy(write(150, offset -> true), "0.log", "index");
        byte[] foreign = Files.readAllBytes(file(0, ".log"));
        start(stop, end);

        assertHas(end, offset -> true);
        assertThat(path("outdated-bytes-100"))
                .hasBinaryContent(Arrays.copyOfRange(foreign, 100 * BATCH_BYTES, foreign.length));
        assertThat(appendOne()).isEqualTo(end);
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionAcrossTheCutIsIndexedOnce(Stop stop) throws IOException {
        copy(write(OverlappingSegmentsTest::aborted, 200, offset -> true, 105), "");
        copy(write(OverlappingSegmentsTest::aborted, 150, offset -> true), "");
        start(stop, 200);

        assertAllAborted(200);
    }

    @ParameterizedTest
    @EnumSource
    void theOffsetsOfASegmentThatSpansTheActiveOneAreNotGivenOutAgain(Stop stop) throws IOException {
        copy(write(130, offset -> true, 100), "");
        copy(write(150, offset -> true), "0.log", "index");
        start(stop, 130);

        assertHas(150, offset -> true);
        assertThat(appendOne()).isEqualTo(150);
    }

    @Test
    void bytesThatWereSetAsideEarlierAreNotOverwritten() throws IOException {
        copy(write(300, offset -> true, 100, 150), "");
        copy(write(320, SURVIVES, 300), "");
        Files.writeString(path("outdated-bytes-100"), "earlier");
        Files.writeString(path("outdated-bytes-150"), "earlier");
        start(Stop.CLEAN, 320);

        assertThat(path("outdated-bytes-100")).hasContent("earlier");
        assertThat(path("outdated-bytes-150")).hasContent("earlier");
        assertThat(path("outdated-bytes-100.2")).hasSize(50L * BATCH_BYTES);
        assertThat(path("outdated-bytes-150.2")).hasSize(45L * BATCH_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aFlippedOffsetRemovesNothing(boolean isIndexedByKafka, boolean isCompacted) throws IOException {
        // Only the timestamps tell where the batch belongs if compaction has left a gap, and otherwise only the
        // offsets.
        LongFunction<MemoryRecords> batchAt = offset -> isCompacted || offset < 100
                ? plain(offset)
                : MemoryRecords.withRecords(offset, Compression.NONE, 0, record(0));
        copy(write(batchAt, 220, offset -> offset != 98 || !isCompacted, 100, 150, 200), "");
        int last = (int) Files.size(file(0, ".log")) - BATCH_BYTES;
        flip(file(0, ".log"), last + 6);
        Files.delete(file(0, ".index"));
        if (isIndexedByKafka) {
            Files.delete(file(0, ".timeindex"));
            try (LogSegment segment = LogSegment.open(fixture.dir, 0, CONFIG, fixture.time, 0, false)) {
                segment.timeIndex().maybeAppend(LogFixture.START_MS + 99, 99 + 256);
                segment.offsetIndex().append(99 + 256, last);
            }
        }
        start(Stop.CLEAN, 220);

        assertThat(setAside()).isEmpty();
        assertThat(LogFixture.values(log, 100)).hasSize(120);
    }

    @ParameterizedTest
    @CsvSource({".index, 6", ".timeindex, 2"})
    void aFlippedIndexEntryRemovesNothing(String suffix, int bytesFromEnd) throws IOException {
        copy(write(220, offset -> true, 100, 150, 200), "");
        flip(file(0, suffix), (int) Files.size(file(0, suffix)) - bytesFromEnd);
        start(Stop.CLEAN, 220);

        assertThat(setAside()).isEmpty();
        assertThat(LogFixture.values(log, 0)).hasSize(220);
    }

    @Test
    void aStartDoesNotSearchTheBatchesOfASegmentWhoseIndexesShowNoOverlap() throws IOException {
        copyTwice();
        copy(write(100, SURVIVES), "index");
        start(Stop.CLEAN, 320);

        assertThat(setAside()).isEmpty();
    }

    @Test
    void aFlippedOffsetInAnOutdatedSegmentCutsNothing() throws IOException {
        copyTwice();
        flip(file(150, ".log"), 49 * BATCH_BYTES + 6);
        long bytes = Files.size(file(0, ".log"));
        start(Stop.CLEAN, 320);

        assertThat(file(0, ".log")).hasSize(bytes);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void anEmptyStandInRemovesNothingAndStaysReported(long emptied) throws IOException {
        copy(write(220, offset -> true, 100, 200), "");
        copy(write(150, offset -> true), "0.log", "index");
        Files.write(file(emptied, ".log"), new byte[0]);
        start(Stop.CLEAN, 220);

        assertThat(setAside()).isEmpty();
        assertThat(log.store().segments().baseOffsets()).containsExactly(0L, 100L, 200L);
        if (emptied == 100) {
            assertThat(log.damage().ranges()).map(DamagedRange::offsets).containsExactly("100-199");
        }
    }

    @Test
    void batchesThatReturnAfterALostTruncationDisplaceNoNewerOnes() throws IOException {
        LongFunction<MemoryRecords> newer =
                offset -> MemoryRecords.withRecords(offset, Compression.NONE, offset < 100 ? 0 : 1, record(offset));
        copy(write(newer, 130, offset -> true, 100, 120), "");
        copy(write(150, offset -> true), "0.log", "index");
        start(Stop.KILL_WITHOUT_RECOVERY_POINT, 130);

        assertThat(setAside()).isEmpty();
        assertThat(log.store().segments().baseOffsets()).containsExactly(0L, 100L, 120L);
    }

    @Test
    void aLaterSegmentOfAnOlderEpochDisplacesNoRecordsThatFollowedItsTruncation() throws IOException {
        LongFunction<MemoryRecords> newer =
                offset -> MemoryRecords.withRecords(offset, Compression.NONE, offset < 90 ? 0 : 1, record(offset));
        copy(write(200, offset -> true, 100), "");
        copy(write(newer, 150, offset -> true), "");
        start(Stop.CLEAN, 150);

        assertThat(setAside()).isEmpty();
    }

    /**
     * The first copy ends at offset 200. The cleaner then merges all below 300, and the second copy deletes nothing.
     */
    private void copyTwice() throws IOException {
        copy(write(200, offset -> true, 100, 150), "");
        copy(write(320, SURVIVES, 300), "");
    }

    private static SimpleRecord record(long offset) {
        return LogFixture.record(LogFixture.START_MS + offset, "k", "%03d".formatted(offset));
    }

    private static MemoryRecords plain(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, 0, record(offset));
    }

    /** Returns a batch of a log in which every ten offsets are an aborted transaction. */
    private static MemoryRecords aborted(long offset) {
        var abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        return offset % 10 == 9
                ? MemoryRecords.withEndTransactionMarker(offset, LogFixture.START_MS + offset, 0, 7, (short) 0, abort)
                : MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, 7, (short) 0, (int) offset, 0, record(offset));
    }

    private File write(long end, LongPredicate isKept, long... rolls) {
        return write(OverlappingSegmentsTest::plain, end, isKept, rolls);
    }

    /** Writes a version of the log into a directory of its own. */
    private File write(LongFunction<MemoryRecords> batchAt, long end, LongPredicate isKept, long... rolls) {
        LogFixture version = new LogFixture(root.resolve("version-" + versions++));
        PartitionLog written = version.open(CONFIG);
        for (long offset = 0; offset < end; offset++) {
            long next = offset;
            if (Arrays.stream(rolls).anyMatch(roll -> roll == next)) {
                LogFixture.rollAt(written, next);
            }
            if (isKept.test(offset)) {
                written.appendAsFollower(batchAt.apply(offset), Integer.MAX_VALUE);
            }
        }
        written.flush();
        written.close();
        return version.dir;
    }

    private void copy(File version, String... suffixes) throws IOException {
        for (File file :
                version.listFiles((dir, name) -> Arrays.stream(suffixes).anyMatch(name::endsWith))) {
            Files.copy(file.toPath(), path(file.getName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void start(Stop stop, long end) {
        long recoveryPoint = switch (stop) {
            case CLEAN, KILL -> end;
            case KILL_WITH_OLD_RECOVERY_POINT -> 110;
            case KILL_WITHOUT_RECOVERY_POINT -> 0;
        };
        // Only a compacted log may have gaps among its unflushed segments.
        LogConfig config = LogFixture.config("cleanup.policy", "compact", "segment.index.bytes", "4096");
        log = fixture.open(config, new Checkpoints(stop == Stop.CLEAN, 0, recoveryPoint));
        log.updateHighWatermark(log.logEndOffset());
    }

    private long appendOne() {
        return LogFixture.append(log, LogFixture.batch(record(0))).firstOffset();
    }

    private void assertHas(long end, LongPredicate isKept) {
        assertThat(LogFixture.values(log, 0))
                .isEqualTo(LongStream.range(0, end)
                        .filter(isKept)
                        .mapToObj("%03d"::formatted)
                        .toList());
        assertSound();
    }

    private void assertAllAborted(long end) {
        assertThat(log.abortedTransactions(0, end))
                .map(AbortedTxn::firstOffset)
                .isEqualTo(LongStream.range(0, end / 10).mapToObj(i -> 10 * i).toList());
        assertThat(log.lastStableOffset()).isEqualTo(end);
        assertThat(setAside()).isNotEmpty();
        assertSound();
    }

    private void assertSound() {
        log.store().segments().baseOffsets().forEach(base -> log.verify(base, Integer.MAX_VALUE));
        assertThat(log.damage().rangesAndDoubts()).isEmpty();
    }

    private List<String> setAside() {
        return Arrays.stream(fixture.dir.list())
                .filter(name -> name.startsWith("outdated-bytes-"))
                .sorted()
                .toList();
    }

    private Path path(String name) {
        return fixture.dir.toPath().resolve(name);
    }

    private Path file(long segment, String suffix) {
        return path("%020d%s".formatted(segment, suffix));
    }

    private static void flip(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 1;
        Files.write(file, bytes);
    }
}
