package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.files.ResumePointFile;
import io.regent.broker.log.recovery.LogLoader;
import io.regent.broker.log.segment.DamagedRange;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests damage the first batch to see where recovery has begun: only a full recovery notices that. */
class ResumePointTest {
    private static final int BATCHES = 6;
    private static final String SEGMENT = "00000000000000000000";

    @TempDir
    Path logDir;

    private final LogConfig config = config("index.interval.bytes", "1", "segment.index.bytes", "1200");
    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void writeUpToAPoint() {
        fixture = new LogFixture(logDir);
        log = fixture.open(config);
        for (int i = 0; i < BATCHES; i++) {
            append(log, idempotent(1, 0, i, record(START_MS + i, "k", "v")));
        }
        log.maintenance().flushForResume().publish();
    }

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    private void flip(String name, int position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(new File(fixture.dir, name), "rw")) {
            file.seek(position);
            int old = file.read();
            file.seek(position);
            file.write(old ^ 1);
        }
    }

    private void recover(long recoveryPoint) throws IOException {
        log.closeHandlers();
        flip(SEGMENT + ".log", DefaultRecordBatch.CRC_OFFSET);
        log = fixture.open(config, new LogLoader.Checkpoints(false, 0, recoveryPoint));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheBatchesAboveThePointAreChecked(boolean rolled) throws IOException {
        append(log, "kept");
        if (rolled) {
            LogFixture.roll(log);
        }
        append(log, "torn");
        flip(log.store().active().log().file().getName(), log.store().active().size() - 1);

        recover(BATCHES);

        assertThat(LogFixture.values(log, BATCHES - 1)).containsExactly("v", "kept");
        assertThat(log.damage().ranges()).isEmpty();
    }

    @Test
    void theLastFiveBatchesOfAProducerAreRemembered() throws IOException {
        recover(BATCHES);

        assertThat(log.producers().active().get(1L).batchMetadata().stream().map(batch -> batch.lastSeq))
                .containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void aTransactionThatIsOpenAtThePointStillBecomesLate() throws IOException {
        append(log, MemoryRecords.withTransactionalRecords(Compression.NONE, 2, (short) 0, 0, record("k", "v")));
        log.close();

        recover(BATCHES + 1);

        assertThat(log.producers().hasLateTransaction(START_MS + 3_600_000)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"resume-point", "leader-epoch-checkpoint", SEGMENT + ".index", SEGMENT + ".timeindex"})
    void aDamagedFileCausesAFullRecovery(String name) throws IOException {
        flip(name, 3);

        recover(BATCHES);

        assertThat(log.damage().ranges()).extracting(DamagedRange::firstOffset).contains(0L);
        assertThat(ResumePointFile.in(fixture.dir)).doesNotExist();
    }

    @Test
    void aBatchOfAnotherEpochAtThePointCausesAFullRecovery() throws IOException {
        flip(SEGMENT + ".log", log.offsetMetadata(BATCHES - 1).relativePositionInSegment + Records.MAGIC_OFFSET - 1);

        recover(BATCHES);

        assertThat(log.damage().ranges()).extracting(DamagedRange::firstOffset).contains(0L);
    }

    @Test
    void aLowerRecoveryPointCausesAFullRecovery() throws IOException {
        recover(BATCHES - 1);

        assertThat(log.damage().ranges()).extracting(DamagedRange::firstOffset).contains(0L);
    }

    @Test
    void aDraftThatATruncationHasOvertakenIsNotPublished() {
        append(log, "old");
        ResumePoints.Draft draft = log.maintenance().flushForResume();
        log.truncateTo(BATCHES);
        append(log, "new");

        draft.publish();

        assertThat(log.maintenance().unflushedBytes()).isPositive();
    }

    @Test
    void aLogThatIsWrittenAgainWaitsLongerForItsNextSeal() {
        append(log, "some");
        long nowMs = fixture.time.hiResClockMs();
        assertThat(log.maintenance().isSealDue(nowMs + 29_000, 1)).isFalse();
        assertThat(log.maintenance().isSealDue(nowMs + 30_000, 1)).isTrue();
        log.maintenance().seal().publish();
        assertThat(log.maintenance().isSealDue(nowMs + 60_000, 1)).isFalse();

        append(log, "more");

        assertThat(log.maintenance().isSealDue(nowMs + 59_000, 1)).isFalse();
        assertThat(log.maintenance().isSealDue(nowMs + 60_000, 1)).isTrue();
    }
}
