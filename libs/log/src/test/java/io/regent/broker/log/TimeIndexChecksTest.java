package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The records are a second apart, and the last one is new. Their segment is too large to be read in full without a
 * reason.
 */
class TimeIndexChecksTest {
    private static final int RECORDS = 20;
    private static final int ENTRY_BYTES = 12;
    private static final LogConfig CONFIG = config("retention.ms", "5000", "segment.index.bytes", "4096");

    enum Damage {
        ENDS_IN_ZEROS,
        EMPTY,
        LACKS_LAST_ENTRIES,
        TOO_OLD,
        TOO_NEW;

        byte[] of(byte[] index) {
            return switch (this) {
                case ENDS_IN_ZEROS -> Arrays.copyOf(index, index.length + ENTRY_BYTES);
                case EMPTY -> new byte[0];
                case LACKS_LAST_ENTRIES -> Arrays.copyOf(index, 2 * ENTRY_BYTES);
                case TOO_OLD, TOO_NEW -> {
                    ByteBuffer.wrap(index).putLong(index.length - ENTRY_BYTES, this == TOO_OLD ? 1 : 2 * START_MS);
                    yield index;
                }
            };
        }
    }

    @TempDir
    Path logDir;

    private LogFixture fixture;
    private PartitionLog log;

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    @ParameterizedTest
    @EnumSource
    void aRolledSegmentExpiresByItsRecords(Damage damage) throws IOException {
        write();
        LogFixture.roll(log);
        byte[] intact = reopenWith(damage);
        Files.setLastModifiedTime(records(), FileTime.fromMillis(0));

        assertThat(log.deleteOldSegments()).isZero();
        assertThat(index()).hasBinaryContent(intact);
        assertThat(log.retentionWarning()).isEmpty();

        fixture.time.sleep(5001);
        assertThat(log.deleteOldSegments()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void anActiveSegmentKeepsItsRecordsAndTakesMore(Damage damage) throws IOException {
        write();
        reopenWith(damage);
        appendAt(START_MS - 6000);

        assertThat(log.deleteOldSegments()).isZero();
        appendAt(START_MS + 1);
        appendAt(START_MS + 2);

        assertThat(LogFixture.values(log, 0)).hasSize(RECORDS + 3);
        assertThat(offsetAt(START_MS)).isEqualTo(RECORDS - 1);
        assertThat(offsetAt(ListOffsetsRequest.MAX_TIMESTAMP)).isEqualTo(RECORDS + 2);
    }

    @ParameterizedTest
    @EnumSource
    void aLookupFindsTheNewestRecord(Damage damage) throws IOException {
        write();
        reopenWith(damage);
        assertThat(offsetAt(START_MS)).isEqualTo(RECORDS - 1);

        reopenWith(damage);
        assertThat(offsetAt(ListOffsetsRequest.MAX_TIMESTAMP)).isEqualTo(RECORDS - 1);
    }

    @Test
    void anIntactIndexIsNotRebuilt() throws IOException {
        write();
        log.close();
        open();
        LogSegment segment = log.store().active();

        assertThat(log.timeIndexes().isOlder(segment, START_MS + 1)).isTrue();
        assertThat(log.store().active()).isSameAs(segment);
    }

    @Test
    void aSegmentWithDamagedRecordsExpiresOnlyWithItsFile() throws IOException {
        write();
        LogFixture.roll(log);
        reopenWith(Damage.ENDS_IN_ZEROS);
        byte[] bytes = Files.readAllBytes(records());
        bytes[1000]++;
        Files.write(records(), bytes);
        Files.setLastModifiedTime(records(), FileTime.fromMillis(START_MS));

        assertThat(log.deleteOldSegments()).isZero();
        fixture.time.sleep(5001);
        assertThat(log.deleteOldSegments()).isOne();
    }

    private void write() {
        fixture = new LogFixture(logDir);
        open();
        for (int age = RECORDS - 1; age >= 0; age--) {
            appendAt(START_MS - 1000L * age);
        }
    }

    private void appendAt(long timestamp) {
        append(log, batch(record(timestamp, "k", "v".repeat(5000))));
        log.updateHighWatermark(log.logEndOffset());
    }

    /** Returns the intact index. */
    private byte[] reopenWith(Damage damage) throws IOException {
        log.close();
        byte[] intact = Files.readAllBytes(index());
        Files.write(index(), damage.of(intact.clone()));
        open();
        return intact;
    }

    private void open() {
        log = fixture.open(CONFIG);
        log.updateHighWatermark(log.logEndOffset());
    }

    private long offsetAt(long timestamp) {
        return log.fetchOffsetByTimestamp(timestamp).orElseThrow().offset;
    }

    private Path index() {
        return LogFileUtils.timeIndexFile(fixture.dir, 0).toPath();
    }

    private Path records() {
        return LogFileUtils.logFile(fixture.dir, 0).toPath();
    }
}
