package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.disk.PacedWrites;
import io.regent.broker.log.files.CheckedLines;
import io.regent.broker.log.files.LogDirNames;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.MetadataFiles;
import io.regent.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EpochCheckpointTest {
    private static final String RAISED = "0\n1\n"
            + new CheckedLines<>(LeaderEpochCheckpointFile.FORMATTER).toString(new EpochEntry(EPOCH, 1)) + "\n";

    @TempDir
    Path logDir;

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void openLog() {
        fixture = new LogFixture(logDir);
        log = fixture.open(config());
    }

    private List<EpochEntry> onDisk() throws IOException {
        return new LeaderEpochCheckpointFile(LeaderEpochCheckpointFile.newFile(fixture.dir), fixture.failures).read();
    }

    @Test
    void aNewEpochIsWrittenWithTheNextFlush() throws IOException {
        log.assignEpochStartOffset(EPOCH, 0);
        append(log, "1");
        log.assignEpochStartOffset(EPOCH + 1, 1);

        assertThat(log.latestEpoch()).hasValue(EPOCH + 1);
        assertThat(fixture.scheduler.delaysMs("leader-epochs-" + fixture.dir.getName()))
                .isEmpty();
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        assertThat(onDisk()).isEmpty();
        log.flush();
        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 0));
    }

    @Test
    void epochsAreOnDiskBeforeTheRecoveryPointPassesThem() throws IOException {
        append(log, "1");

        log.flush();

        assertThat(log.store().flushes().recoveryPoint()).isEqualTo(1);
        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartDoesNotRewriteUnchangedEpochs(boolean clean) throws IOException {
        append(log, "1");
        log.close();
        Path file = LeaderEpochCheckpointFile.newFile(fixture.dir).toPath();
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));

        log = fixture.open(config(), new LogLoader.Checkpoints(clean, 0, 0));
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        log.close();

        assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
    }

    @Test
    void logsWriteOneAtATimeAndATruncationGoesFirst() throws IOException {
        append(log, "1");
        log.flush();
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        Path first = checkpointWithRaisedStart("other-0");
        Path second = checkpointWithRaisedStart("other-1");
        log.truncateTo(0);

        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        assertThat(first).hasContent(RAISED);
        assertThat(onDisk()).isNotEmpty();
        fixture.scheduler.advance(PacedWrites.PAUSE_MS);
        assertThat(onDisk()).isEmpty();
        assertThat(second).content().isNotEqualTo(RAISED);
        fixture.scheduler.advance(PacedWrites.PAUSE_MS);
        assertThat(second).hasContent(RAISED);
    }

    @Test
    void aFlushDoesNotWaitForItsTurn() throws IOException {
        Path other = checkpointWithRaisedStart("other-0");
        raiseStart(log);
        append(log, "3");
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        assertThat(other).hasContent(RAISED);
        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 0));

        log.flush();

        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 1));
    }

    @Test
    void aRaisedLogStartWaitsForItsTurn() throws IOException {
        var stored = MetadataFiles.readEpochs(LogListing.of(fixture.dir));
        LogEpochs epochs = new LogEpochs(
                LogDirNames.parse(fixture.dir), new EpochCheckpoint(fixture.dir, stored, fixture.environment, true));
        epochs.assign(EPOCH, 0);
        epochs.flushPending();
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        Path first = checkpointWithRaisedStart("other-0");
        Path second = checkpointWithRaisedStart("other-1");
        epochs.truncateFromStartAsyncFlush(1);

        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        assertThat(first).hasContent(RAISED);
        fixture.scheduler.advance(PacedWrites.PAUSE_MS);
        assertThat(second).hasContent(RAISED);
        fixture.scheduler.advance(PacedWrites.PAUSE_MS);
        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 1));
    }

    @Test
    void aKillJustAfterRetentionHasRemovedItsFilesLeavesNoHole() {
        log.updateConfig(config("file.delete.delay.ms", "0"));
        retireTheFirstSegment();

        fixture.scheduler.advance(0);
        assertThat(fixture.dir.list()).noneMatch(name -> name.endsWith(".log.deleted"));
        log.closeHandlers();
        log = fixture.open(config(), new LogLoader.Checkpoints(false, 0, 2));

        assertThat(log.damage().ranges()).isEmpty();
        assertThat(log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void removingFilesWritesNoEpochsIfTheLogStartIsOnDisk() throws IOException {
        retireTheFirstSegment();
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        log.assignEpochStartOffset(EPOCH + 1, 2);
        log.appendAsFollower(MemoryRecords.withRecords(2, Compression.NONE, EPOCH + 1, record("k", "3")), EPOCH + 1);

        fixture.scheduler.advance(config().fileDeleteDelayMs);

        assertThat(fixture.dir.list()).noneMatch(name -> name.endsWith(".log.deleted"));
        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 1));
    }

    private void retireTheFirstSegment() {
        append(log, "1");
        LogFixture.roll(log);
        append(log, "2");
        log.flush();
        // The flush that follows a roll would write the epochs too.
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        log.updateHighWatermark(2);
        log.maybeIncrementLogStartOffset(1, LogStartOffsetIncrementReason.ClientRecordDeletion);
        assertThat(log.deleteOldSegments()).isEqualTo(1);
    }

    @Test
    void aCheckpointThatCannotBeCreatedFailsTheDirectoryAndHoldsTheRecoveryPoint() throws IOException {
        append(log, "1");
        Files.createDirectory(fixture.dir.toPath().resolve("leader-epoch-checkpoint.tmp"));

        assertThatThrownBy(log::flush).isInstanceOf(KafkaStorageException.class);

        assertThat(log.store().flushes().recoveryPoint()).isZero();
        assertThat(fixture.failures.hasOfflineLogDir(log.logDir())).isTrue();
    }

    private static void raiseStart(PartitionLog log) {
        append(log, "1", "2");
        log.flush();
        log.updateHighWatermark(2);
        log.maybeIncrementLogStartOffset(1, LogStartOffsetIncrementReason.ClientRecordDeletion);
    }

    private Path checkpointWithRaisedStart(String name) throws IOException {
        PartitionLog other = LogLoader.open(
                logDir.resolve(name).toFile(),
                config(),
                LogLoader.Checkpoints.NEW_LOG,
                fixture.environment,
                Optional.empty());
        raiseStart(other);
        return LeaderEpochCheckpointFile.newFile(other.dir()).toPath();
    }

    @Test
    void leadingAnIdleLogWritesNothing() throws IOException {
        append(log, "1");
        log.flush();
        Path file = LeaderEpochCheckpointFile.newFile(fixture.dir).toPath();
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));

        log.assignEpochStartOffset(EPOCH + 1, 1);
        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);
        log.dropUnusedEpoch();
        assertThat(log.latestEpoch()).hasValue(EPOCH);
        log.assignEpochStartOffset(EPOCH + 2, 1);
        log.close();

        assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
    }

    @Test
    void aCleanCloseWritesAllEpochsWithRecords() throws IOException {
        log.assignEpochStartOffset(EPOCH, 0);
        append(log, "1");
        log.assignEpochStartOffset(EPOCH, 1);
        log.dropUnusedEpoch();

        log.close();

        assertThat(onDisk()).containsExactly(new EpochEntry(EPOCH, 0));
    }

    @Test
    void aDeletedLogWritesNothingIntoTheDirectoryOfANewLogOfItsName() throws IOException {
        raiseStart(log);
        log.renameForDeletion();
        Files.createDirectory(fixture.dir.toPath());

        fixture.scheduler.advance(EpochCheckpoint.DELAY_MS);

        assertThat(onDisk()).isEmpty();
    }
}
