package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.recovery.LogLoader;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log on a machine whose clock is eight days behind. The kernel gives that time to its files. */
class WrongClockTest {
    private static final long ERROR_MS = 8 * 86_400_000L;

    private final FakeTime own = new FakeTime(System.currentTimeMillis());
    private final long rightMs = own.milliseconds() + ERROR_MS;

    @TempDir
    Path dir;

    private PartitionLog log;
    private boolean isCompared = true;
    private LogLoader.Checkpoints checkpoints = LogLoader.Checkpoints.NEW_LOG;

    private void open(String... config) throws IOException {
        LogEnvironment environment = new LogEnvironment(
                own,
                new ExpiryClock() {
                    @Override
                    public long earlierMs() {
                        return isCompared ? own.milliseconds() : 0;
                    }

                    @Override
                    public long laterMs() {
                        return isCompared ? rightMs : own.milliseconds();
                    }

                    @Override
                    public long elapsedMs() {
                        return own.hiResClockMs();
                    }

                    @Override
                    public boolean awaitsSample(boolean needsPeer) {
                        return !isCompared;
                    }
                },
                new FakeScheduler(own),
                new LogDirFailureChannel(1),
                900_000,
                new ProducerStateManagerConfig(86_400_000, false),
                LogFixture.silent());
        log = LogLoader.open(
                dir.resolve("orders-0").toFile(),
                LogFixture.config(config),
                checkpoints,
                environment,
                Optional.empty());
    }

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    @ParameterizedTest
    @ValueSource(bytes = {RecordBatch.MAGIC_VALUE_V1, RecordBatch.MAGIC_VALUE_V2})
    void theLogAppendTimeIsTheLaterReading(byte format) throws IOException {
        open("message.timestamp.type", "LogAppendTime");

        var appended = append(log, MemoryRecords.withRecords(format, Compression.NONE, record("a", "1")));

        assertThat(appended.logAppendTime()).isEqualTo(rightMs);
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void recordsWithoutTimestampsOutlastTheCorrectionOfTheClock(String preallocate) throws IOException {
        open("preallocate", preallocate);
        appendWithoutTimestamp();
        LogFixture.roll(log);

        assertKeptForTheRetention();
    }

    @Test
    void aTruncationDoesNotAgeRecordsWithoutTimestamps() throws IOException {
        open();
        appendWithoutTimestamp();
        appendWithoutTimestamp();

        log.truncateTo(1);

        assertKeptForTheRetention();
    }

    /** They have timestamps, but the cleaner judges them by their file. */
    @Test
    void neitherATruncationNorACrashAgesTombstonesOfAnOldFormat() throws IOException {
        open("cleanup.policy", "compact");
        for (long offset = 0; offset < 2; offset++) {
            log.appendAsFollower(
                    MemoryRecords.withRecords(
                            RecordBatch.MAGIC_VALUE_V1,
                            offset,
                            Compression.NONE,
                            TimestampType.CREATE_TIME,
                            new SimpleRecord(rightMs, new byte[1], null)),
                    5);
        }

        log.truncateTo(1);
        assertThat(log.store().active().lastModified()).isEqualTo(rightMs);

        log.store().active().setLastModified(own.milliseconds());
        log.closeHandlers();
        checkpoints = new LogLoader.Checkpoints(false, 0, 0);
        open("cleanup.policy", "compact");
        assertThat(log.store().active().lastModified()).isEqualTo(rightMs);
    }

    @Test
    void aCrashRightAfterAWriteDoesNotAgeRecordsWithoutTimestamps() throws IOException {
        open();
        appendWithoutTimestamp();
        log.store().active().setLastModified(own.milliseconds());
        log.closeHandlers();

        checkpoints = new LogLoader.Checkpoints(false, 0, 0);
        open();

        assertKeptForTheRetention();
    }

    @Test
    void aWriteBeforeTheClocksWereComparedIsDatedAfterARestart() throws IOException {
        isCompared = false;
        open();
        appendWithoutTimestamp();
        log.close();

        isCompared = true;
        open();

        assertKeptForTheRetention();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatWasKeptForTheRetentionExpiresWithoutAnotherClock(boolean isDated) throws IOException {
        isCompared = false;
        open("retention.ms", "5000");
        appendAndCheck(isDated ? own.milliseconds() : RecordBatch.NO_TIMESTAMP);
        own.setWallClockBy(ERROR_MS);
        own.sleep(5_000);
        LogFixture.roll(log);
        appendAndCheck(1);

        own.sleep(1);

        assertThat(log.deleteOldSegments()).isOne();
        assertThat(log.logStartOffset()).isOne();
    }

    @Test
    void theFirstCheckDeletesWhatWasKeptForTheRetention() throws IOException {
        isCompared = false;
        open("retention.ms", "5000");
        append(log, batch(record(own.milliseconds(), "a", "1")));
        log.updateHighWatermark(log.logEndOffset());
        own.sleep(75_000);
        assertThat(log.deleteOldSegments()).isOne();
    }

    @Test
    void elapsedTimeDeletesNeitherReusedOffsetsNorRecordsOfTheFuture() throws IOException {
        isCompared = false;
        open("retention.ms", "5000");
        appendAndCheck(1);
        own.sleep(6_000);
        log.truncateTo(0);
        appendAndCheck(1);

        log.truncateTo(0);
        appendAndCheck(rightMs);
        own.sleep(6_000);
        assertThat(log.deleteOldSegments()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5000", "-1"})
    void onlyRecordsThatCanExpireWaitForAnotherClock(String retentionMs) throws IOException {
        open("message.timestamp.type", "LogAppendTime", "retention.ms", retentionMs);
        assertThat(log.needsPeerTime(true)).isFalse();

        isCompared = false;
        assertThat(log.needsPeerTime(false)).isEqualTo(retentionMs.equals("5000"));
    }

    private void appendAndCheck(long timestampMs) {
        append(log, batch(record(timestampMs, "a", "1")));
        log.updateHighWatermark(log.logEndOffset());
        assertThat(log.deleteOldSegments()).isZero();
    }

    private void appendWithoutTimestamp() {
        append(log, batch(record(RecordBatch.NO_TIMESTAMP, "a", "1")));
    }

    /** Corrects the clock, and then lets more than the default retention pass. */
    private void assertKeptForTheRetention() {
        log.updateHighWatermark(1);
        own.setWallClockBy(ERROR_MS);
        assertThat(log.deleteOldSegments()).isZero();
        own.setWallClockBy(ERROR_MS);
        assertThat(log.deleteOldSegments()).isOne();
    }

    @Test
    void aMarkerWithTheLaterReadingIsNotRefusedAsBeingInTheFuture() throws IOException {
        open("message.timestamp.after.max.ms", "60000");
        var marker = MemoryRecords.withEndTransactionMarker(
                rightMs, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0));

        log.appendAsLeader(marker, LogFixture.EPOCH, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL);

        assertThat(log.logEndOffset()).isOne();
    }
}
