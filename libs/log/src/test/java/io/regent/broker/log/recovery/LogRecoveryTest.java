package io.regent.broker.log.recovery;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.yammer.metrics.core.Timer;
import io.regent.broker.log.Costs;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SegmentFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a log has after its broker was killed. The tests simulate a kill by closing the files without a flush. */
class LogRecoveryTest {
    private static final LogLoader.Checkpoints KILLED = new LogLoader.Checkpoints(false, 0, 0);

    @TempDir
    Path logDir;

    private final LogConfig config = config();
    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void openLog() {
        fixture = new LogFixture(logDir);
        log = fixture.open(config);
    }

    private void kill() {
        log.closeHandlers();
        // The scheduled tasks die with the process.
        fixture = new LogFixture(logDir);
    }

    private PartitionLog reopen(LogLoader.Checkpoints origin) {
        log = fixture.open(config, origin);
        return log;
    }

    private void appendBytes(File file, byte[] bytes) throws IOException {
        Files.write(file.toPath(), bytes, StandardOpenOption.APPEND);
    }

    private File logFile(long baseOffset) {
        return LogFileUtils.logFile(fixture.dir, baseOffset);
    }

    @Test
    void allRecordsAreThereAfterAKill() {
        append(log, "1", "2");
        LogFixture.roll(log);
        append(log, "3");
        kill();

        assertThat(LogFixture.values(reopen(KILLED), 0)).containsExactly("1", "2", "3");
        assertThat(append(log, "4").firstOffset()).isEqualTo(3);
    }

    @Test
    void aTornLastBatchIsCutOff() throws IOException {
        append(log, "1", "2");
        kill();
        byte[] torn = new byte[40];
        batch("torn").buffer().get(torn);
        appendBytes(logFile(0), torn);

        assertThat(LogFixture.values(reopen(KILLED), 0)).containsExactly("1", "2");
        assertThat(log.logEndOffset()).isEqualTo(2);
        append(log, "3");
        assertThat(LogFixture.values(log, 0)).containsExactly("1", "2", "3");
    }

    @Test
    void aDamagedBatchEndsTheLogAndDropsTheSegmentsBehind() throws IOException {
        append(log, "1", "2");
        int intact = log.store().active().size();
        append(log, "damaged");
        LogFixture.roll(log);
        append(log, "beyond");
        kill();
        try (FileChannel channel = FileChannel.open(logFile(0).toPath(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), intact + 65L);
        }

        assertThat(LogFixture.values(reopen(KILLED), 0)).containsExactly("1", "2");
        assertThat(log.numberOfSegments()).isEqualTo(1);
        assertThat(logFile(3)).doesNotExist();
    }

    @Test
    void whatWasFlushedBeforeTheRecoveryPointIsNotScannedAgain() throws IOException {
        append(log, "1", "2");
        LogFixture.roll(log);
        fixture.scheduler.advance(0);
        append(log, "3");
        kill();
        try (FileChannel channel = FileChannel.open(logFile(0).toPath(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 65L);
        }

        reopen(new LogLoader.Checkpoints(false, 0, 2));

        assertThat(log.logEndOffset()).isEqualTo(3);
        assertThat(log.numberOfSegments()).isEqualTo(2);
    }

    @Test
    void aMissingIndexIsRebuilt() throws IOException {
        append(log, "1", "2", "3");
        log.close();
        Files.delete(LogFileUtils.offsetIndexFile(fixture.dir, 0).toPath());
        Files.delete(LogFileUtils.timeIndexFile(fixture.dir, 0).toPath());

        reopen(new LogLoader.Checkpoints(true, 0, 3));

        assertThat(LogFileUtils.offsetIndexFile(fixture.dir, 0)).exists();
        assertThat(LogFixture.values(log, 1)).containsExactly("2", "3");
        assertThat(log.fetchOffsetByTimestamp(LogFixture.START_MS).orElseThrow().offset)
                .isZero();
    }

    @Test
    void anInterruptedRebuildOfAFlushedSegmentIsRepeated() throws IOException {
        append(log, "1", "2", "3");
        LogFixture.roll(log);
        log.close();
        Path timeIndex = LogFileUtils.timeIndexFile(fixture.dir, 0).toPath();
        byte[] entries = Files.readAllBytes(timeIndex);
        Files.delete(LogFileUtils.offsetIndexFile(fixture.dir, 0).toPath());
        Files.delete(timeIndex);
        Files.createDirectory(timeIndex);
        assertThatThrownBy(() -> reopen(new LogLoader.Checkpoints(true, 0, 3)))
                .hasMessageContaining(timeIndex.toString());
        // A kill just before the end leaves the padding, whose last entry dates the segment to 1970.
        Files.delete(timeIndex);
        Files.write(timeIndex, Arrays.copyOf(entries, 4096));

        reopen(new LogLoader.Checkpoints(false, 0, 3));

        assertThat(Files.readAllBytes(timeIndex)).isEqualTo(entries);
    }

    @Test
    void aCorruptIndexIsRebuilt() throws IOException {
        LogConfig dense = config("index.interval.bytes", "1");
        log.updateConfig(dense);
        append(log, "1", "2", "3");
        log.close();
        appendBytes(LogFileUtils.offsetIndexFile(fixture.dir, 0), new byte[] {1, 2, 3});

        reopen(new LogLoader.Checkpoints(true, 0, 3));

        assertThat(LogFixture.values(log, 2)).containsExactly("3");
    }

    @Test
    void anIndexWithoutItsLogIsRemoved() throws IOException {
        append(log, "1");
        log.close();
        File orphan = LogFileUtils.offsetIndexFile(fixture.dir, 77);
        Files.write(orphan.toPath(), new byte[8]);

        reopen(new LogLoader.Checkpoints(true, 0, 1));

        assertThat(orphan).doesNotExist();
    }

    @Test
    void leaderEpochsBeyondTheEndAreForgotten() throws IOException {
        append(log, "1", "2");
        log.appendAsLeader(batch("torn"), EPOCH + 1, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
        int size = log.store().active().size();
        log.flush();
        kill();
        try (FileChannel channel = FileChannel.open(logFile(0).toPath(), StandardOpenOption.WRITE)) {
            channel.truncate(size - 3L);
        }

        reopen(KILLED);

        assertThat(log.logEndOffset()).isEqualTo(2);
        assertThat(log.latestEpoch()).hasValue(EPOCH);
        fixture.scheduler.advance(LogFixture.EPOCH_WRITE_DELAY_MS);
        assertThat(new LeaderEpochCheckpointFile(LeaderEpochCheckpointFile.newFile(fixture.dir), fixture.failures)
                        .read())
                .containsExactly(new EpochEntry(EPOCH, 0));
    }

    @Test
    void aLeaderEpochThatNeverReachedItsCheckpointIsLearnedFromTheRecords() throws IOException {
        append(log, "1");
        log.appendAsLeader(batch("2"), EPOCH + 1, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
        kill();
        Files.delete(LeaderEpochCheckpointFile.newFile(fixture.dir).toPath());

        assertThat(reopen(KILLED).latestEpoch()).hasValue(EPOCH + 1);
        assertThat(log.endOffsetForEpoch(EPOCH).orElseThrow().offset()).isEqualTo(1);
    }

    @Test
    void aProducersSequenceSurvivesAKill() {
        append(log, idempotent(7, 0, 0, record("a", "1")));
        append(log, idempotent(7, 0, 1, record("a", "2")));
        kill();

        reopen(KILLED);

        assertThat(append(log, idempotent(7, 0, 1, record("a", "2"))).firstOffset())
                .isEqualTo(1);
        assertThat(append(log, idempotent(7, 0, 2, record("a", "3"))).firstOffset())
                .isEqualTo(2);
    }

    @Test
    void producersAndEpochsSurviveASecondKillRightAfterTheRecovery() {
        append(log, idempotent(7, 0, 0, record("a", "1")));
        log.appendAsLeader(batch("2"), EPOCH + 1, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
        kill();
        assertThat(reopen(KILLED).store().flushes().recoveryPoint()).isZero();
        kill();

        reopen(KILLED);

        assertThat(log.endOffsetForEpoch(EPOCH).orElseThrow().offset()).isEqualTo(1);
        assertThat(log.producers().active()).containsOnlyKeys(7L);
    }

    @Test
    void rebuiltIndexesAreFlushedThoughAllRecordsWereOnDisk() {
        append(log, "1");
        log.flush();
        kill();
        reopen(new LogLoader.Checkpoints(false, 0, 1));
        long before = segmentFlushes();

        log.close();

        assertThat(segmentFlushes()).isGreaterThan(before);
    }

    private static long segmentFlushes() {
        return KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                .filter(metric -> metric.getKey().getName().equals("LogFlushRateAndTimeMs"))
                .mapToLong(metric -> ((Timer) metric.getValue()).count())
                .sum();
    }

    @Test
    void recoveredIndexesGetFreeSpaceAtTheFirstAppendWithoutARoll() {
        append(log, "1");
        kill();
        reopen(KILLED);
        File index = LogFileUtils.offsetIndexFile(fixture.dir, 0);
        assertThat(index).isEmpty();

        append(log, "2");

        assertThat(index).hasSize(config.maxIndexSize);
        assertThat(log.store().segments().numberOfSegments()).isOne();
        assertThat(LogFixture.values(log, 0)).containsExactly("1", "2");
    }

    @Test
    void aLogCanBeTruncatedAfterItsIndexLimitWasRaisedBeforeTheFirstAppend() {
        kill();
        log = fixture.open(config("segment.index.bytes", "48", "index.interval.bytes", "1"), KILLED);
        log.updateConfig(config("index.interval.bytes", "1"));
        for (int i = 0; i < 20; i++) {
            append(log, "v");
        }

        log.truncateTo(19);

        assertThat(LogFixture.values(log, 0)).hasSize(19);
    }

    @Test
    void anUnflushedSegmentEndsBeforeTwoBatchesThatOverlap() throws IOException {
        kill();
        for (long offset : new long[] {0, 5, 3}) {
            MemoryRecords records = MemoryRecords.withRecords(offset, Compression.NONE, EPOCH, record("k", "v"));
            byte[] bytes = new byte[records.sizeInBytes()];
            records.buffer().get(bytes);
            appendBytes(logFile(0), bytes);
        }

        log = fixture.open(config("index.interval.bytes", "1"), KILLED);

        assertThat(log.logEndOffset()).isOne();
        append(log, "1");
        assertThat(LogFixture.values(log, 0)).containsExactly("v", "1");
    }

    @Test
    void recoveryDoesNotReviveAnExpiredProducer() throws IOException {
        append(log, idempotent(7, 0, 0, record("a", "1")));
        log.store().active().setLastModified(fixture.time.milliseconds());
        kill();
        fixture.time.sleep(fixture.environment.producerConfig().producerIdExpirationMs());

        assertThat(reopen(KILLED).producers().active()).isEmpty();
    }

    @Test
    void recoveryDoesNotReadBatchByBatch() {
        for (int i = 0; i < 5_000; i++) {
            append(log, "v");
        }
        kill();
        // The first recovery also reads classes.
        reopen(KILLED);
        kill();

        assertThat(Costs.reads(() -> reopen(KILLED))).isLessThan(1_000);
    }

    @Test
    void unfinishedDeletionsAndCompactionsAreCleared() throws IOException {
        append(log, "1");
        log.close();
        Path deleted = fixture.dir.toPath().resolve("00000000000000000000.log.deleted");
        Path cleaned = fixture.dir.toPath().resolve("00000000000000000000.log.cleaned");
        Files.write(deleted, new byte[3]);
        Files.write(cleaned, new byte[3]);

        reopen(new LogLoader.Checkpoints(true, 0, 1));

        assertThat(deleted).doesNotExist();
        assertThat(cleaned).doesNotExist();
        assertThat(LogFixture.values(log, 0)).containsExactly("1");
    }

    @Test
    void anInterruptedSwapIsFinished() throws IOException {
        append(log, "1", "2");
        LogFixture.roll(log);
        append(log, "3", "4");
        LogFixture.roll(log);
        append(log, "5");
        // The state between giving the cleaned segment its .swap suffix and removing the two it replaces.
        LogSegment cleaned = SegmentFiles.createCleaned(fixture.dir, config, 0, 1024);
        cleaned.append(1, MemoryRecords.withRecords(1L, Compression.NONE, EPOCH, record("k", "2")));
        cleaned.append(3, MemoryRecords.withRecords(3L, Compression.NONE, EPOCH, record("k", "4")));
        cleaned.onBecomeInactiveSegment();
        cleaned.flush();
        cleaned.changeFileSuffixes(SegmentFiles.CLEANED_SUFFIX, SegmentFiles.SWAP_SUFFIX);
        cleaned.close();
        kill();

        reopen(KILLED);

        assertThat(LogFixture.values(log, 0)).containsExactly("2", "4", "5");
        assertThat(log.numberOfSegments()).isEqualTo(2);
    }

    @Test
    void aDirectoryWrittenByKafkasOwnClassesOpens() throws IOException {
        kill();
        File dir = logDir.resolve("other-3").toFile();
        Files.createDirectories(dir.toPath());
        try (LogSegment first = LogSegment.open(dir, 5, config, fixture.time, config.initFileSize(), false)) {
            first.append(5, MemoryRecords.withRecords(5L, Compression.gzip().build(), 2, record("a", "five")));
            first.append(6, MemoryRecords.withRecords(6L, Compression.NONE, 3, record("b", "six")));
            first.flush();
        }
        new LeaderEpochCheckpointFile(LeaderEpochCheckpointFile.newFile(dir), fixture.failures)
                .write(List.of(new EpochEntry(2, 5), new EpochEntry(3, 6)));

        PartitionLog opened = LogLoader.open(
                dir, config, new LogLoader.Checkpoints(true, 0, 7), fixture.environment, Optional.empty());

        assertThat(opened.topicPartition()).isEqualTo(new TopicPartition("other", 3));
        assertThat(opened.logStartOffset()).isEqualTo(5);
        assertThat(opened.endOffsetForEpoch(2).orElseThrow().offset()).isEqualTo(6);
        assertThat(LogFixture.values(opened, 5)).containsExactly("five", "six");
    }

    @Test
    void aLogThatEndsBelowItsStartIsEmptied() {
        append(log, "1", "2");
        kill();

        reopen(new LogLoader.Checkpoints(false, 50, 0));

        assertThat(log.logStartOffset()).isEqualTo(50);
        assertThat(log.logEndOffset()).isEqualTo(50);
        assertThat(append(log, "3").firstOffset()).isEqualTo(50);
    }
}
