package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static io.regent.broker.log.LogFixture.roll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log knows after a truncation or a restart about a producer whose batches lie below the log start. */
class ProducersOfDeletedRecordsTest {
    private static final long PRODUCER = 7;

    @TempDir
    Path logDir;

    private LogFixture fixture;
    private PartitionLog log;

    /** The batches with the sequence numbers 0 and 1 have the offsets 0 and 1, and are deleted. */
    @BeforeEach
    void deleteTwoBatches() {
        fixture = new LogFixture(logDir);
        log = fixture.open(config());
        send(0, 0);
        send(0, 1);
        roll(log);
        append(log, "kept");
        log.updateHighWatermark(3);
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void aBatchCannotOvertakeAnEarlierOne(long truncatedTo) {
        append(log, "truncated");

        log.truncateTo(truncatedTo);

        assertThatThrownBy(() -> send(0, 3)).isInstanceOf(OutOfOrderSequenceException.class);
        assertThat(send(0, 2)).isEqualTo(truncatedTo);
    }

    @Test
    void aTruncatedBatchIsExpectedAndStoredAgain() {
        send(0, 2);

        log.truncateTo(3);

        assertThatThrownBy(() -> send(0, 3)).isInstanceOf(OutOfOrderSequenceException.class);
        assertThat(send(0, 2)).isEqualTo(3);
        assertThat(log.logEndOffset()).isEqualTo(4);
    }

    @Test
    void aRetryOfADeletedBatchIsRecognizedBesideALaterOne() {
        send(0, 2);
        append(log, "truncated");

        log.truncateTo(4);

        assertThat(send(0, 1)).isEqualTo(1);
        assertThat(send(0, 3)).isEqualTo(4);
    }

    @Test
    void theProducerIsKnownAfterSeveralTruncationsAndARestart() {
        append(log, "truncated last", "truncated first");
        log.truncateTo(4);
        log.truncateTo(3);

        log.close();
        log = fixture.open(config());

        assertThat(send(0, 1)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void theProducerIsKnownAfterAllRecordsAreDeletedAndTheBrokerRestartsTwice(
            boolean isClean, boolean removesSegments) {
        log.maybeIncrementLogStartOffset(3, LogStartOffsetIncrementReason.ClientRecordDeletion);
        if (removesSegments) {
            roll(log);
            log.deleteOldSegments();
        }

        restart(isClean);
        restart(!isClean);

        assertThat(send(0, 1)).isEqualTo(1);
        assertThat(log.logEndOffset()).isEqualTo(3);
        assertThatThrownBy(() -> send(0, 3)).isInstanceOf(OutOfOrderSequenceException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4})
    void theProducerIsKnownAfterKillsAndATruncationWhereverTheLogStarts(long logStart) {
        append(log, "last");
        log.updateHighWatermark(4);
        log.maybeIncrementLogStartOffset(logStart, LogStartOffsetIncrementReason.ClientRecordDeletion);
        log.deleteOldSegments();

        restart(false);
        append(log, "truncated");
        log.truncateTo(4);
        restart(false);

        assertThat(send(0, 1)).isEqualTo(1);
    }

    private void restart(boolean isClean) {
        if (isClean) {
            log.close();
        } else {
            log.closeHandlers();
        }
        long recoveryPoint = log.store().flushes().recoveryPoint();
        log = fixture.open(config(), new LogLoader.Checkpoints(isClean, log.logStartOffset(), recoveryPoint));
    }

    @Test
    void aTruncatedEpochFencesNobody() {
        send(1, 0);

        log.truncateTo(3);

        assertThat(send(0, 2)).isEqualTo(3);
    }

    @Test
    void aTruncationBelowTheLogStartKeepsNoBatchBeyondTheEnd() {
        log.truncateTo(1);

        assertThat(send(0, 1)).isEqualTo(1);
        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void anExpiredProducerDoesNotReturn() {
        // The first check starts the producer's idle time.
        log.producers().removeExpired(fixture.time.milliseconds());
        fixture.time.sleep(Duration.ofDays(30).toMillis());
        log.producers().removeExpired(fixture.time.milliseconds());
        assertThat(log.producers().count()).isZero();
        append(log, idempotent(PRODUCER + 1, 0, 0, record("a", "truncated")));

        log.truncateTo(3);

        assertThat(log.producers().count()).isZero();
    }

    /** The damaged batch is the producer's last, so the deleted ones would make the log expect the wrong number. */
    @Test
    void aLogThatHasSkippedDamageKeepsNoDeletedBatches() throws IOException {
        Path segment = fixture.dir.toPath().resolve("00000000000000000002.log");
        int position = (int) Files.size(segment);
        send(0, 2);
        append(log, "truncated last", "truncated first");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[position + Records.MAGIC_OFFSET] ^= 4;
        Files.write(segment, bytes);
        log.truncateTo(5);
        assertThat(log.producers().isComplete()).isFalse();

        log.truncateTo(4);

        assertThat(send(0, 3)).isEqualTo(4);
    }

    /** Appends a batch, and returns the offset in the response. */
    private long send(int epoch, int sequence) {
        return append(log, idempotent(PRODUCER, epoch, sequence, record("a", "value")))
                .firstOffset();
    }
}
