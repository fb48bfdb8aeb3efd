package io.regent.broker.log;

import static io.regent.broker.log.FalseSizes.DECLARED_BYTES;
import static io.regent.broker.log.FalseSizes.allocatedBy;
import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static org.apache.kafka.common.record.RecordBatch.MAGIC_VALUE_V1;
import static org.apache.kafka.common.record.RecordBatch.MAGIC_VALUE_V2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.batch.BatchChecks;
import io.regent.broker.log.batch.RecordHeapLimit;
import io.regent.broker.log.reader.SequentialLogReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A compressed record takes memory by its real bytes, and a producer's record only up to a limit. */
class DecompressedRecordsTest {
    private static final int LIMIT = 4 << 20;
    private static final long LITTLE = DECLARED_BYTES / 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path logDir;

    private RecordHeapLimit limit;
    private PartitionLog log;

    @BeforeEach
    void openLog() {
        LogFixture fixture = new LogFixture(logDir);
        limit = fixture.environment.recordHeapLimit();
        log = fixture.open(config());
    }

    @ParameterizedTest
    @CsvSource({
        "0, GZIP, producer",
        "1, SNAPPY, producer",
        "1, LZ4, producer",
        "2, GZIP, producer",
        "2, SNAPPY, uncompressed",
        "2, LZ4, zstd",
        "2, ZSTD, producer"
    })
    void aRecordThatLacksItsDeclaredBytesIsRefusedWithoutAllocatingThem(
            byte magic, CompressionType codec, String stored) {
        log.updateConfig(config("compression.type", stored));
        MemoryRecords records = FalseSizes.batch(magic, codec, DECLARED_BYTES);

        assertThat(allocatedBy(() -> assertThatThrownBy(() -> append(log, records))
                        .isInstanceOf(InvalidRecordException.class)
                        .hasMessageContaining(DECLARED_BYTES + " bytes")))
                .isLessThan(LITTLE);
        assertThat(log.logEndOffset()).isZero();
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aSmallRecordIsAcceptedOnlyWithItsExactLength(CompressionType codec) {
        for (int declared : List.of(-1, 0, FalseSizes.TRUE_BYTES - 1, FalseSizes.TRUE_BYTES + 1, 1_000)) {
            assertThatThrownBy(() -> append(log, FalseSizes.batch(MAGIC_VALUE_V2, codec, declared)))
                    .as("a length of %d", declared)
                    .isInstanceOf(InvalidRecordException.class);
        }

        append(log, FalseSizes.batch(MAGIC_VALUE_V2, codec, FalseSizes.TRUE_BYTES));

        assertThat(LogFixture.values(log, 0)).containsExactly("v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"producer", "uncompressed"})
    void aDeclaredSizeThatNoHeapHoldsIsTooLarge(String stored) {
        log.updateConfig(config("compression.type", stored));

        assertTooLarge(FalseSizes.batch(MAGIC_VALUE_V2, CompressionType.GZIP, Integer.MAX_VALUE));
    }

    @ParameterizedTest
    @CsvSource({"1, producer", "2, producer", "2, lz4"})
    void aRecordIsAcceptedUpToTheLimitAndRefusedAboveIt(byte magic, String stored) {
        log.updateConfig(config("compression.type", stored));
        limit.setBytes(LIMIT);

        assertTooLarge(zeros(magic, 1, LIMIT));
        append(log, zeros(magic, 1, LIMIT - 100));

        assertThat(log.logEndOffset()).isOne();
    }

    @Test
    void aBlockOfSnappyThatExceedsTheHeapIsTooLargeAndNoErrorEscapes() {
        assumeThat(Runtime.getRuntime().maxMemory()).isLessThan(Integer.MAX_VALUE);
        log.updateConfig(config("max.message.bytes", Integer.toString(Integer.MAX_VALUE)));

        assertThatThrownBy(() -> append(log, FalseSizes.snappyBlockBeyondTheHeap()))
                .isInstanceOf(RecordTooLargeException.class)
                .hasNoCause();
    }

    @Test
    void aLargeAppendWaitsForAnotherLargeOneAndASmallOneDoesNot() {
        limit.setBytes(LIMIT);
        var small = new FutureTask<>(() -> admit(LIMIT / 100, () -> {}));
        var large = new FutureTask<>(() -> admit(LIMIT / 2, () -> {}));

        admit(LIMIT / 2, () -> {
            Thread.ofPlatform().start(small);
            assertThat(small).succeedsWithin(TIMEOUT);
            Thread waiting = Thread.ofPlatform().start(large);
            await().atMost(TIMEOUT).until(() -> waiting.getState() == Thread.State.BLOCKED);
        });

        assertThat(large).succeedsWithin(TIMEOUT);
    }

    private boolean admit(int valueBytes, Runnable append) {
        return limit.admit(BatchChecks.summarize(zeros(MAGIC_VALUE_V2, 1, valueBytes), 0), config(), () -> {
            append.run();
            return true;
        });
    }

    @Test
    void theLimitCanBeTurnedOff() {
        limit.setBytes(LIMIT);
        limit.setPercent(0);

        assertThat(append(log, zeros(MAGIC_VALUE_V2, 1, LIMIT)).lastOffset()).isZero();
    }

    @Test
    void theRecordsOfABatchCountTogetherOnlyIfTheyAreConvertedOrCompacted() {
        limit.setBytes(LIMIT);
        assertTooLarge(zeros(MAGIC_VALUE_V1, 3, LIMIT / 2));
        log.updateConfig(config("compression.type", "lz4"));
        assertTooLarge(zeros(MAGIC_VALUE_V2, 3, LIMIT / 2));
        log.updateConfig(config("cleanup.policy", "compact"));
        assertTooLarge(zeros(MAGIC_VALUE_V2, 3, LIMIT / 2));

        log.updateConfig(config());
        append(log, zeros(MAGIC_VALUE_V2, 3, LIMIT / 2));

        assertThat(log.logEndOffset()).isEqualTo(3);
    }

    @Test
    void emptyHeadersCountWithTheObjectsThatTheyBecome() {
        limit.setBytes(LIMIT);
        log.updateConfig(config("compression.type", "lz4"));
        Header[] headers = Collections.nCopies(LIMIT / 100, new RecordHeader("", (byte[]) null))
                .toArray(Header[]::new);

        assertTooLarge(MemoryRecords.withRecords(
                Compression.gzip().build(), new SimpleRecord(START_MS, new byte[1], new byte[1], headers)));
    }

    @Test
    void recordsOfALeaderOrACoordinatorAreExemptAndCanBeRead() {
        limit.setBytes(LIMIT);
        MemoryRecords large = zeros(MAGIC_VALUE_V2, 1, LIMIT);

        replicate(large);
        log.appendAsLeader(
                zeros(MAGIC_VALUE_V2, 1, LIMIT), EPOCH, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL);

        assertThat(log.logEndOffset()).isEqualTo(2);
        assertThat(SequentialLogReader.forEachRecord(
                        large.firstBatch(),
                        record -> assertThat(record.valueSize()).isEqualTo(LIMIT)))
                .isOne();
    }

    @Test
    void aStoredRecordWithAFalseSizeIsFoundByTimeWithoutAllocatingThatSize() {
        replicate(FalseSizes.batch(MAGIC_VALUE_V2, CompressionType.GZIP, DECLARED_BYTES));

        assertThat(allocatedBy(() -> assertThat(log.fetchOffsetByTimestamp(START_MS))
                        .hasValueSatisfying(found -> assertThat(found.offset).isZero())))
                .isLessThan(LITTLE);
    }

    @ParameterizedTest
    @ValueSource(bytes = {MAGIC_VALUE_V1, MAGIC_VALUE_V2})
    void aScanFailsAtAStoredRecordWithAFalseSizeWithoutAllocatingIt(byte magic) {
        MemoryRecords stored = FalseSizes.batch(magic, CompressionType.GZIP, DECLARED_BYTES);

        assertThat(allocatedBy(() -> assertThatThrownBy(
                                () -> SequentialLogReader.forEachRecord(stored.firstBatch(), record -> {}))
                        .isInstanceOf(InvalidRecordException.class)))
                .isLessThan(LITTLE);
    }

    private void replicate(MemoryRecords records) {
        records.batches().forEach(batch -> batch.setPartitionLeaderEpoch(EPOCH));
        log.appendAsFollower(records, EPOCH);
    }

    private void assertTooLarge(MemoryRecords records) {
        assertThatThrownBy(() -> append(log, records))
                .isInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining(RecordHeapLimit.KEY);
        assertThat(log.logEndOffset()).isZero();
    }

    private static MemoryRecords zeros(byte magic, int records, int valueBytes) {
        return MemoryRecords.withRecords(
                magic,
                Compression.gzip().build(),
                Collections.nCopies(records, new SimpleRecord(START_MS, new byte[1], new byte[valueBytes]))
                        .toArray(SimpleRecord[]::new));
    }
}
