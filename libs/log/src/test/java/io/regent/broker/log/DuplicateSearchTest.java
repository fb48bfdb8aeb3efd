package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which batches with an earlier sequence number count as retries. */
class DuplicateSearchTest {
    private static final long PRODUCER = 7;
    private static final long OTHER_PRODUCER = 8;

    @TempDir
    Path logDir;

    private PartitionLog log;

    @BeforeEach
    void openLog() {
        log = new LogFixture(logDir).open(config());
    }

    @Test
    void anOldDuplicateIsFoundInTheLogAndNotAppendedAgain() {
        append(log, batch(OTHER_PRODUCER, 0));
        for (int sequence = 0; sequence < 8; sequence++) {
            append(log, batch(PRODUCER, sequence));
        }

        LogAppendInfo again =
                log.appendAsLeader(batch(PRODUCER, 1), 3, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);

        assertThat(again.firstOffset()).isEqualTo(2);
        assertThat(again.lastOffset()).isEqualTo(2);
        assertThat(log.logEndOffset()).isEqualTo(9);
    }

    @Test
    void anOldBatchThatWasNeverAppendedIsRefused() {
        for (int sequence = 5; sequence < 13; sequence++) {
            append(log, batch(PRODUCER, sequence));
        }
        append(log, batch(OTHER_PRODUCER, 3));

        assertThatThrownBy(() -> append(log, batch(PRODUCER, 3))).isInstanceOf(OutOfOrderSequenceException.class);
        assertThat(log.logEndOffset()).isEqualTo(9);
    }

    @Test
    void anOldBatchWithMoreRecordsThanTheAppendedOneIsRefused() {
        for (int sequence = 0; sequence < 8; sequence++) {
            append(log, batch(PRODUCER, sequence));
        }

        assertThatThrownBy(() -> append(log, idempotent(PRODUCER, 0, 1, record("a", "value"), record("b", "value"))))
                .isInstanceOf(OutOfOrderSequenceException.class);
    }

    @ParameterizedTest
    @CsvSource({"CreateTime, producer", "CreateTime, gzip", "LogAppendTime, producer", "LogAppendTime, gzip"})
    void anOldSequenceNumberIsAcknowledgedOnlyWithTheSameRecords(
            String timestampType, String compression, @TempDir Path otherDir) {
        LogFixture fixture = new LogFixture(otherDir);
        log = fixture.open(config("message.timestamp.type", timestampType, "compression.type", compression));
        for (int sequence = 0; sequence < 8; sequence++) {
            append(log, batch(PRODUCER, sequence));
        }
        fixture.time.sleep(1_000);

        for (SimpleRecord other : List.of(
                record("a", "other"),
                record("a", "a longer value"),
                record("b", "value"),
                record(LogFixture.START_MS + 1, "a", "value"))) {
            assertThatThrownBy(() -> append(log, idempotent(PRODUCER, 0, 0, other)))
                    .isInstanceOf(OutOfOrderSequenceException.class);
        }
        assertThat(append(log, batch(PRODUCER, 0)).firstOffset()).isZero();
        assertThat(log.logEndOffset()).isEqualTo(8);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CUT", "EPOCH"})
    void aDamagedBatchProvesNoRetryAndHidesNoOther(SpoiledBatch.Flaw flaw) throws IOException {
        for (int sequence = 0; sequence < 9; sequence++) {
            append(log, batch(PRODUCER, sequence));
        }
        new SpoiledBatch(log, 1).with(flaw);

        assertThat(append(log, batch(PRODUCER, 2)).firstOffset()).isEqualTo(2);
        assertThatThrownBy(() -> append(log, batch(PRODUCER, 1))).isInstanceOf(OutOfOrderSequenceException.class);
        assertThat(append(log, batch(PRODUCER, 9)).firstOffset()).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource({"CreateTime, producer", "LogAppendTime, gzip"})
    void aRecentSequenceNumberIsAcknowledgedOnlyWithTheSameKeysAndValues(String timestampType, String compression) {
        log.updateConfig(config("message.timestamp.type", timestampType, "compression.type", compression));
        append(log, idempotent(PRODUCER, 0, 0, record("a", "1"), record("b", "2")));
        append(log, batch(PRODUCER, 2));

        for (SimpleRecord other : List.of(record("b", "3"), record("c", "2"), record("b", null))) {
            assertThatThrownBy(() -> append(log, idempotent(PRODUCER, 0, 0, record("a", "1"), other)))
                    .isInstanceOf(OutOfOrderSequenceException.class);
        }
        assertThatThrownBy(() -> append(log, idempotent(PRODUCER, 0, 2, record("a", "other"))))
                .isInstanceOf(OutOfOrderSequenceException.class);
        assertThat(append(log, batch(PRODUCER, 2)).firstOffset()).isEqualTo(2);
        assertThat(log.logEndOffset()).isEqualTo(3);
    }

    @Test
    void aRecentBatchThatItsClientHasBuiltAgainIsARetry() {
        append(log, batch(PRODUCER, 0));
        Header[] traced = {new RecordHeader("attempt", new byte[] {2})};
        var rebuilt =
                new SimpleRecord(LogFixture.START_MS + 1, LogFixture.bytes("a"), LogFixture.bytes("value"), traced);

        MemoryRecords retry =
                MemoryRecords.withIdempotentRecords(Compression.gzip().build(), PRODUCER, (short) 0, 0, rebuilt);

        assertThat(append(log, retry).firstOffset()).isZero();
        assertThat(log.logEndOffset()).isOne();
    }

    @Test
    void aRecentBatchThatIsDamagedInTheLogIsJudgedByItsNumbers() throws IOException {
        for (int sequence = 0; sequence < 3; sequence++) {
            append(log, batch(PRODUCER, sequence));
        }
        new SpoiledBatch(log, 1).with(SpoiledBatch.Flaw.VALUE);

        assertThat(append(log, batch(PRODUCER, 1)).firstOffset()).isOne();
    }

    private static MemoryRecords batch(long producerId, int sequence) {
        return idempotent(producerId, 0, sequence, record("a", "value"));
    }
}
