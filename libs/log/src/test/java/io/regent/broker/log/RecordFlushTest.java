package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.roll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flushes of records without their indexes. {@code PowerCutTest} shows that these records survive. */
class RecordFlushTest {
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path logDir) {
        log = new LogFixture(logDir).open(config());
    }

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    @Test
    void aFlushReachesTheLogEndAndLeavesTheRecoveryPoint() {
        append(log, "a");
        roll(log);
        append(log, "b");

        log.flushRecords();

        assertThat(log.flushedRecordsEnd()).isEqualTo(log.logEndOffsetMetadata());
        assertThat(log.store().flushes().recoveryPoint()).isZero();
        assertThat(log.store().flushes().dirtyBytes()).isZero();
    }

    @Test
    void recordsThatReplaceTruncatedOnesDoNotCountAsFlushed() {
        append(log, "a", "b");
        log.flushRecords();

        log.truncateTo(1);
        append(log, "c");

        assertThat(log.flushedRecordsEnd().messageOffset).isLessThan(2);
    }

    @Test
    void aBusyLogIsFlushedWithoutTheScheduler() {
        String value = "x".repeat(1_000_000);

        IntStream.range(0, 80).forEach(i -> append(log, value));

        await().until(() -> log.flushedRecordsEnd().messageOffset > 0);
    }
}
