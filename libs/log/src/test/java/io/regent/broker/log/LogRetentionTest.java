package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRetentionTest {
    @TempDir
    Path logDir;

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void threeSegments() {
        fixture = new LogFixture(logDir);
        log = fixture.open(config());
        append(log, batch(record(START_MS, "k", "1")));
        LogFixture.roll(log);
        append(log, batch(record(START_MS + 1000, "k", "2")));
        LogFixture.roll(log);
        append(log, batch(record(START_MS + 2000, "k", "3")));
        log.updateHighWatermark(3);
    }

    @Test
    void segmentsOlderThanTheRetentionTimeGo() {
        log.updateConfig(config("retention.ms", "5000"));
        fixture.time.sleep(6500);

        assertThat(log.deleteOldSegments()).isEqualTo(2);
        assertThat(log.logStartOffset()).isEqualTo(2);
        assertThat(LogFixture.values(log, 2)).containsExactly("3");
    }

    @Test
    void aLogThatIsOldAltogetherKeepsItsEndOffset() {
        log.updateConfig(config("retention.ms", "5000"));
        fixture.time.sleep(60_000);

        assertThat(log.deleteOldSegments()).isEqualTo(3);
        assertThat(log.logStartOffset()).isEqualTo(3);
        assertThat(append(log, "4").firstOffset()).isEqualTo(3);
    }

    @Test
    void theOldestSegmentsGoWhenTheLogIsTooLong() {
        long size = log.sizeInBytes();
        log.updateConfig(config("retention.bytes", Long.toString(size - 1), "retention.ms", "-1"));
        assertThat(log.deleteOldSegments()).isZero();

        log.updateConfig(config("retention.bytes", Long.toString(size / 3), "retention.ms", "-1"));
        assertThat(log.deleteOldSegments()).isEqualTo(2);
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    @Test
    void nothingAtOrAboveTheHighWatermarkGoes() {
        log.updateHighWatermark(1);
        log.updateConfig(config("retention.ms", "5000"));
        fixture.time.sleep(60_000);

        assertThat(log.deleteOldSegments()).isEqualTo(1);
        assertThat(log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void deletedRecordsTakeTheirSegmentsWithThem() {
        log.updateConfig(config("cleanup.policy", "compact"));
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);

        assertThat(log.deleteOldSegments()).isEqualTo(2);
        assertThat(log.logStartOffset()).isEqualTo(2);
        assertThatThrownBy(
                        () -> log.maybeIncrementLogStartOffset(4, LogStartOffsetIncrementReason.ClientRecordDeletion))
                .isInstanceOf(OffsetOutOfRangeException.class);
    }

    @Test
    void readingARemovedFileDoesNotTakeTheLogDirectoryOffline() {
        FileRecords oldest = log.store().segments().firstSegment().orElseThrow().log();
        log.updateConfig(config("retention.ms", "5000", "file.delete.delay.ms", "0"));
        fixture.time.sleep(6500);
        log.deleteOldSegments();
        fixture.scheduler.advance(1);

        assertThatThrownBy(() ->
                        log.store().status().onDisk("reading", () -> oldest.readInto(ByteBuffer.allocate(10), 0)))
                .isInstanceOf(KafkaStorageException.class);

        assertThat(append(log, "4").firstOffset()).isEqualTo(3);
    }

    @Test
    void filesOfRetiredSegmentsStayUntilTheDelayIsOver() {
        log.updateConfig(config("retention.ms", "5000", "file.delete.delay.ms", "60000"));
        fixture.time.sleep(6500);
        log.deleteOldSegments();
        Path marked = LogFileUtils.logFile(fixture.dir, 0, ".deleted").toPath();

        fixture.scheduler.advance(59_000);
        assertThat(marked).exists();
        fixture.scheduler.advance(2_000);
        assertThat(marked).doesNotExist();
    }

    @Test
    void aTimestampInTheFutureIsReportedUntilItsSegmentIsTrimmed() {
        log.updateConfig(config("retention.ms", "5000", "segment.ms", Long.toString(Long.MAX_VALUE)));
        append(log, batch(record(START_MS * 1000, "k", "microseconds")));
        log.updateHighWatermark(4);
        fixture.time.sleep(60_000);
        log.deleteOldSegments();
        append(log, "later");
        log.updateHighWatermark(5);

        assertThat(log.deleteOldSegments()).isZero();
        assertThat(log.retentionWarning().orElseThrow().sentence())
                .contains("orders-0", "regent topic trim orders:0 --before 4");

        log.maybeIncrementLogStartOffset(4, LogStartOffsetIncrementReason.ClientRecordDeletion);
        assertThat(log.retentionWarning()).isEmpty();
        log.deleteOldSegments();
        assertThat(log.logStartOffset()).isEqualTo(5);
    }
}
