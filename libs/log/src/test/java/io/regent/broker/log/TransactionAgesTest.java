package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.recovery.LogLoader;
import java.io.File;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionAgesTest {
    /** The longest timeout, and five minutes more. */
    private static final long LIMIT_MS = 1_200_000;

    private static final long PAST_MS = START_MS - 3_600_000;
    private static final long FUTURE_MS = START_MS + 3_600_000;

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path dir) {
        fixture = new LogFixture(dir);
        log = fixture.open(config());
    }

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    @ParameterizedTest
    @ValueSource(longs = {PAST_MS, START_MS, FUTURE_MS})
    void aLeaderIgnoresTimestamps(long timestamp) {
        append(log, begin(1, timestamp));

        assertLateAfter(LIMIT_MS);
    }

    @ParameterizedTest
    @ValueSource(longs = {PAST_MS, FUTURE_MS})
    void aFollowerIgnoresTimestamps(long timestamp) {
        log.appendAsFollower(begin(1, timestamp), EPOCH);

        assertLateAfter(LIMIT_MS);
    }

    @Test
    void theNextTransactionCountsWhenTheOldestEnds() {
        append(log, begin(1, PAST_MS));
        fixture.time.sleep(5_000);
        append(log, begin(2, PAST_MS));
        fixture.time.sleep(1_000);

        var marker = MemoryRecords.withEndTransactionMarker(
                START_MS, 1, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
        log.appendAsLeader(marker, EPOCH, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL);

        assertLateAfter(LIMIT_MS - 1_000);
    }

    @Test
    void aTruncationKeepsTheAgeUnlessItRemovesTheTransaction() {
        append(log, "before");
        append(log, begin(1, PAST_MS));
        append(log, "after");
        fixture.time.sleep(1_000);

        log.truncateTo(2);
        assertLateAfter(LIMIT_MS - 1_000);

        log.truncateTo(1);
        assertThat(isLate()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {PAST_MS, FUTURE_MS})
    void afterARestartTheAgeCountsFromTheLastWriteToTheSegment(long timestamp) {
        append(log, begin(1, timestamp));
        File segment = log.store().active().log().file();
        log.close();
        assertThat(segment.setLastModified(START_MS)).isTrue();
        fixture.time.sleep(60_000);

        log = fixture.open(config(), new LogLoader.Checkpoints(true, 0, 1));

        assertLateAfter(LIMIT_MS - 60_000);
    }

    private static MemoryRecords begin(long producerId, long timestamp) {
        return MemoryRecords.withTransactionalRecords(
                0, Compression.NONE, producerId, (short) 0, 0, EPOCH, record(timestamp, "k", "v"));
    }

    private void assertLateAfter(long ms) {
        fixture.time.sleep(ms);
        assertThat(isLate()).isFalse();
        fixture.time.sleep(1);
        assertThat(isLate()).isTrue();
    }

    private boolean isLate() {
        return log.producers().hasLateTransaction(fixture.time.hiResClockMs());
    }
}
