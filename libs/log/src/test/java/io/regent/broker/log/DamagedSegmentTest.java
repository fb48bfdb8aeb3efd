package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.power.InMemory;
import io.regent.broker.log.recovery.LogLoader.Checkpoints;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentTruncation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What reads and starts make of a damaged segment. The log has three segments of ten batches with one record each. */
class DamagedSegmentTest {
    private static final int BATCH_BYTES = LogFixture.batch("v00").sizeInBytes();
    private static final int VALUE_BYTE = BATCH_BYTES - 2;
    private static final LogConfig CONFIG =
            LogFixture.config("index.interval.bytes", "150", "segment.index.bytes", "4096");
    private static final Checkpoints CLEAN = new Checkpoints(true, 0, 30);

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void writeAndClose(@TempDir(factory = InMemory.class) Path directory) {
        fixture = new LogFixture(directory);
        log = fixture.open(CONFIG);
        for (int offset = 0; offset < 30; offset++) {
            if (offset == 10 || offset == 20) {
                LogFixture.roll(log);
            }
            LogFixture.append(log, "v%02d".formatted(offset));
        }
        log.close();
    }

    @AfterEach
    void close() {
        log.closeHandlers();
        assertThat(fixture.environment.isOffline(log.logDir()))
                .as("the directory is offline")
                .isFalse();
    }

    private Path file(long segment, String suffix) {
        return fixture.dir.toPath().resolve("%020d%s".formatted(segment, suffix));
    }

    private static void flip(Path file, int position, int mask) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= (byte) mask;
        Files.write(file, bytes);
    }

    private void flipInBatch(int offset, int position, int mask) throws IOException {
        flip(file(offset - offset % 10, ".log"), offset % 10 * BATCH_BYTES + position, mask);
    }

    /** Fetches from each offset, and returns those that were refused. All others must give their own record. */
    private List<Integer> refusedOffsets() {
        List<Integer> refused = new ArrayList<>();
        for (int offset = 0; offset < 30; offset++) {
            try {
                Record first = log.read(offset, 1, FetchIsolation.LOG_END, true)
                        .records
                        .records()
                        .iterator()
                        .next();
                assertThat(first.offset()).isEqualTo(offset);
                assertThat(Utils.utf8(first.value())).isEqualTo("v%02d", offset);
            } catch (KafkaStorageException e) {
                refused.add(offset);
            }
        }
        return refused;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a higher offset, 6, 8",
        "a lower offset, 7, 4",
        "a length beyond the file, 9, 1",
        "a negative length, 8, 128",
        "the magic, 16, 4"
    })
    void aDamagedHeaderIsAnErrorAndNoGap(String what, int position, int mask) throws IOException {
        flipInBatch(14, position, mask);
        log = fixture.open(CONFIG, CLEAN);

        assertThat(refusedOffsets()).as(what).containsExactly(14);
    }

    @Test
    void anIndexEntryBeyondTheFileCostsNoRecord() throws IOException {
        flip(file(10, ".index"), 5, 1);
        log = fixture.open(CONFIG, CLEAN);

        assertThat(refusedOffsets()).isEmpty();
    }

    @Test
    void rebuildingAnIndexKeepsTheRecordsBehindDamage() throws IOException {
        rebuildAnIndexOverDamage();
    }

    private void rebuildAnIndexOverDamage() throws IOException {
        flipInBatch(3, VALUE_BYTE, 1);
        Files.delete(file(0, ".index"));
        log = fixture.open(CONFIG, CLEAN);

        assertThat(refusedOffsets()).containsExactly(3);
    }

    @Test
    void recoveryKeepsFlushedRecordsBehindDamageAndRollsTheirSegment() throws IOException {
        flipInBatch(23, VALUE_BYTE, 1);
        log = fixture.open(CONFIG, new Checkpoints(false, 0, 27));
        fixture.scheduler.advance(0);

        assertThat(refusedOffsets()).containsExactly(23);
        assertThat(log.store().active().baseOffset()).isEqualTo(30);
    }

    @Test
    void recoveryCutsAnUnflushedTail() throws IOException {
        flipInBatch(23, VALUE_BYTE, 1);
        log = fixture.open(CONFIG, new Checkpoints(false, 0, 23));

        assertThat(log.logEndOffset()).isEqualTo(23);
    }

    @Test
    void aStartKnowsTheDamageThatTheLastRunHasFound() throws IOException {
        rebuildAnIndexOverDamage();
        fixture.scheduler.advance(0);
        log.close();
        log = fixture.open(CONFIG, CLEAN);

        assertThat(refusedOffsets()).containsExactly(3);
    }

    @Test
    void anUnflushedLastBatchWithAFlippedOffsetIsCut() throws IOException {
        flipInBatch(29, 6, 8);
        log = fixture.open(CONFIG, new Checkpoints(false, 0, 20));

        assertThat(log.logEndOffset()).isEqualTo(29);
    }

    @Test
    void aMissingSegmentIsNoticedAboveTheCheckpointedRecoveryPoint() throws IOException {
        Files.delete(file(0, ".log"));
        log = fixture.open(CONFIG, new Checkpoints(false, 0, 0));

        assertThat(refusedOffsets()).hasSize(10);
    }

    @Test
    void theLeftoversOfACompactionDoNotExplainAMissingSegment() throws IOException {
        Files.createFile(file(0, ".log.deleted"));
        Files.createFile(file(0, ".index.deleted"));

        loseTheFirstSegmentAndExpectTheSameLogStart();
    }

    @Test
    void aStartNoticesEmptiedSegmentsBeforeAnyRead() throws IOException {
        Files.write(file(0, ".log"), new byte[0]);
        Files.write(file(10, ".log"), new byte[0]);
        log = fixture.open(CONFIG, CLEAN);

        assertThat(log.damage().ranges()).extracting(DamagedRange::offsets).containsExactly("0-9", "10-19");
    }

    @Test
    void aSmallGapBeforeTheLastBatchStaysUntilAFollowerTruncatesIntoIt() throws IOException {
        flipInBatch(29, 7, 32);
        log = fixture.open(CONFIG, new Checkpoints(false, 0, 20));

        assertThat(log.logEndOffset()).isEqualTo(62);
        assertThat(log.truncationPointFor(30)).isEqualTo(29);
        assertThat(log.truncationPointFor(25)).isEqualTo(25);
    }

    @Test
    void aSegmentThatEndsWithAnEarlierBatchIsNoGap() throws IOException {
        SegmentTruncation.truncateFile(file(10, ".log").toFile(), 7 * BATCH_BYTES);
        log = fixture.open(CONFIG, CLEAN);

        assertThat(refusedOffsets()).containsExactly(17, 18, 19);
    }

    @Test
    void aMissingFirstSegmentDoesNotRaiseTheLogStart() throws IOException {
        loseTheFirstSegmentAndExpectTheSameLogStart();
    }

    private void loseTheFirstSegmentAndExpectTheSameLogStart() throws IOException {
        Files.delete(file(0, ".log"));
        log = fixture.open(CONFIG, CLEAN);

        assertThat(log.logStartOffset()).isZero();
        assertThat(refusedOffsets()).hasSize(10);
    }

    @Test
    void severalMissingSegmentsDoNotRaiseTheLogStartEither() throws IOException {
        Files.delete(file(0, ".log"));
        Files.delete(file(10, ".log"));
        log = fixture.open(CONFIG, CLEAN);

        assertThat(log.logStartOffset()).isZero();
        assertThat(refusedOffsets()).hasSize(20);
    }

    @Test
    void anInterruptedDeletionIsCompleted() throws IOException {
        Files.move(file(0, ".log"), file(0, ".log.deleted"));
        log = fixture.open(CONFIG, CLEAN);

        assertThat(log.logStartOffset()).isEqualTo(10);
    }

    @Test
    void aDamagedFirstHeaderRefusesNoWrite() throws IOException {
        flipInBatch(20, 8, 128);
        log = fixture.open(CONFIG, CLEAN);

        assertThat(LogFixture.append(log, "v30").firstOffset()).isEqualTo(30);
    }
}
