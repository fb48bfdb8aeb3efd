package io.regent.broker.log.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.common.HealthFinding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LogWarningsTest {
    private ManagedLogs logs;
    private PartitionLog log;

    @BeforeEach
    void start(@TempDir Path temp) {
        logs = new ManagedLogs(temp, new FakeTime(LogFixture.START_MS));
        logs.topicConfig.put("cleanup.policy", "compact");
        logs.start();
        log = logs.log(new TopicPartition("events", 0));
    }

    @AfterEach
    void stop() {
        logs.close();
    }

    @Test
    void aFailedLogIsReportedUntilARetrySucceeds() throws IOException {
        writeSegment(2);
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();
        assertThat(logs.manager.reserve().findings("broker 1")).isEmpty();

        var damaged = log.store().segments().activeSegment().log();
        writeSegment(100);
        Path file = damaged.file().toPath();
        byte[] sound = Files.readAllBytes(file);
        // The batch is malformed although its checksum is right, so it does not count as damaged.
        byte[] malformed = sound.clone();
        malformed[DefaultRecordBatch.RECORDS_COUNT_OFFSET] = -1;
        MemoryRecords.readableRecords(ByteBuffer.wrap(malformed))
                .batchIterator()
                .next()
                .setMaxTimestamp(TimestampType.CREATE_TIME, 1);
        Files.write(file, malformed);
        for (int round = 0; round < 3; round++) {
            logs.manager.cleaner().cleanDue();
        }

        assertThat(HealthFinding.sentences(logs.manager.reserve().findings("broker 1")))
                .singleElement()
                .asString()
                .contains("cannot compact a log", "topic events");

        Files.write(file, sound);
        assertThat(logs.manager.cleaner().cleanDue()).isFalse();
        logs.time.sleep(600_000);
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();
        assertThat(logs.manager.reserve().findings("broker 1")).isEmpty();
    }

    @Test
    void aRollWhoseSnapshotIsGoneIsFlushedWithoutAWarning() throws IOException {
        writeSegment(2);
        Files.delete(LogFileUtils.producerSnapshotFile(log.dir(), 2).toPath());
        Logger logger = (Logger) LoggerFactory.getLogger(Utils.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> warnings = new ListAppender<>();
        warnings.start();
        logger.addAppender(warnings);
        logger.setLevel(Level.WARN);
        try {
            log.maintenance().flushRolled();
        } finally {
            logger.setLevel(level);
            logger.detachAppender(warnings);
        }

        assertThat(warnings.list).isEmpty();
        assertThat(log.store().flushes().recoveryPoint()).isEqualTo(2);
    }

    @Test
    void bytesThatWereSetAsideAreReportedUntilAnOperatorRemovesThem() throws IOException {
        Path aside = restartWithOverlap();
        logs.manager.reserve().check();
        logs.manager.deleteOldSegments();
        logs.close();
        logs.start();

        assertThat(HealthFinding.sentences(logs.manager.reserve().findings("broker 1")))
                .singleElement()
                .asString()
                .contains("broker 1", "partition 0", "outdated-bytes-3", "topic events");

        Files.delete(aside);
        logs.manager.reserve().check();
        assertThat(logs.manager.reserve().findings("broker 1")).isEmpty();
    }

    @Test
    void retentionRemovesBytesThatWereSetAsideOnceTheLogStartHasPassedThem() throws IOException {
        Path aside = restartWithOverlap();
        log.maybeIncrementLogStartOffset(5, LogStartOffsetIncrementReason.ClientRecordDeletion);
        logs.manager.deleteOldSegments();
        assertThat(aside).exists();
        assertThat(logs.manager.reserve().findings("broker 1")).hasSize(1);

        log.maybeIncrementLogStartOffset(6, LogStartOffsetIncrementReason.ClientRecordDeletion);
        logs.manager.deleteOldSegments();
        assertThat(aside).doesNotExist();
        assertThat(logs.manager.reserve().findings("broker 1")).isEmpty();
    }

    /** Restores the segment of the offsets 3 to 5 after the cleaner has merged it. Returns where it is set aside. */
    private Path restartWithOverlap() throws IOException {
        writeSegment(3);
        writeSegment(3);
        Path merged = LogFileUtils.logFile(log.dir(), 3).toPath();
        byte[] outdated = Files.readAllBytes(merged);
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();
        logs.close();
        Files.write(merged, outdated, StandardOpenOption.CREATE_NEW);
        logs.start();
        log = logs.log(log.topicPartition());
        log.updateHighWatermark(6);
        return merged.resolveSibling("outdated-bytes-3");
    }

    private void writeSegment(int keys) {
        SimpleRecord[] records = IntStream.range(0, keys)
                .mapToObj(key -> new SimpleRecord(LogFixture.START_MS, ("key-" + key).getBytes(UTF_8), new byte[1]))
                .toArray(SimpleRecord[]::new);
        LogFixture.append(log, MemoryRecords.withRecords(Compression.NONE, records));
        log.updateHighWatermark(log.logEndOffset());
        LogFixture.roll(log);
    }
}
