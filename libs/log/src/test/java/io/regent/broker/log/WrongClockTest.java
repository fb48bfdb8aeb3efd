package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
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

    private void open(String... config) throws IOException {
        LogEnvironment environment = new LogEnvironment(
                own,
                ExpiryClock.of(own::milliseconds, () -> rightMs, () -> true),
                new FakeScheduler(own),
                new LogDirFailureChannel(1),
                900_000,
                new ProducerStateManagerConfig(86_400_000, false),
                LogFixture.silent());
        log = LogLoader.open(
                dir.resolve("orders-0").toFile(),
                LogFixture.config(config),
                LogLoader.Checkpoints.NEW_LOG,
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

    @Test
    void onlyRecordsWithoutTheirOwnTimestampNeedAPeersTime() throws IOException {
        open();

        assertThat(log.needsPeerTime(batch(record(RecordBatch.NO_TIMESTAMP, "a", "1"))))
                .isTrue();
        assertThat(log.needsPeerTime(batch(record(rightMs, "a", "1")))).isFalse();
    }

    @Test
    void recordsWithoutTimestampsOutlastTheCorrectionOfTheClock() throws IOException {
        open();
        append(log, batch(record(RecordBatch.NO_TIMESTAMP, "a", "1")));
        LogFixture.roll(log);
        log.updateHighWatermark(1);

        own.setWallClockBy(ERROR_MS);

        assertThat(log.deleteOldSegments()).isZero();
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
