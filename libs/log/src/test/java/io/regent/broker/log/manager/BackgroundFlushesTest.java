package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with five logs that have just become busy together. The limit has room for two. */
class BackgroundFlushesTest {
    private static final BackgroundFlushes.Limits LIMITS =
            new BackgroundFlushes.Limits(10_000, 4_000, 8_000, 16_000, 1_000);

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final FakeScheduler scheduler = new FakeScheduler(time);
    private final LogEnvironment environment = new LogEnvironment(
            time,
            FakeClocks.of(time::milliseconds),
            scheduler,
            new LogDirFailureChannel(1),
            900_000,
            new ProducerStateManagerConfig(86_400_000, false),
            LogFixture.silent());
    private final List<PartitionLog> logs = new ArrayList<>();
    private int searches;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        for (int partition = 0; partition < 5; partition++) {
            logs.add(LogLoader.open(
                    directory.resolve("orders-" + partition).toFile(),
                    new LogConfig(Map.of()),
                    LogLoader.Checkpoints.NEW_LOG,
                    environment,
                    Optional.empty()));
        }
        new BackgroundFlushes(LIMITS, environment, environment.writesIn(directory.toString()), this::search, () -> {})
                .start();
        appendToEach(3_000);
        advance(50);
        appendToEach(1_000);
    }

    @AfterEach
    void stop() {
        logs.forEach(PartitionLog::closeHandlers);
    }

    @Test
    void atALowRateOneLogIsFlushedAtATimeUntilTheLimitHolds() {
        assertThat(unflushedLogsAfter(750)).isEqualTo(4);
        assertThat(unflushedLogsAfter(200)).isEqualTo(4);
        assertThat(unflushedLogsAfter(50)).isEqualTo(3);
        assertThat(unflushedLogsAfter(250)).isEqualTo(2);
        assertThat(unflushedLogsAfter(250)).isEqualTo(2);
    }

    @Test
    void aHighRateEndsThePauseAndTheLimitHoldsAfterEachCheck() {
        assertThat(unflushedLogsAfter(750)).isEqualTo(4);

        for (int check = 0; check < 2; check++) {
            appendToEach(4_000);
            advance(50);

            assertThat(logs.stream()
                            .mapToLong(log -> log.maintenance().unflushedBytes())
                            .sum())
                    .isLessThanOrEqualTo(LIMITS.unflushedBytes());
        }
    }

    @Test
    void anIdleLogIsSealedWhileBusyOnesStillWaitForTheirFlush() {
        time.sleep(30_000);
        logs.stream().skip(1).forEach(log -> LogFixture.append(log, "v"));

        assertThat(unflushedLogsAfter(50)).isEqualTo(3);
        assertThat(logs.getFirst().maintenance().unflushedBytes()).isZero();
    }

    @Test
    void smallAppendsCauseASearchOfAllLogsOnlyWhenTheyAddUp() {
        List.of(750, 250, 250, 250).forEach(this::advance);
        searches = 0;

        LogFixture.append(logs.getFirst(), "v".repeat(600));
        advance(750);
        assertThat(searches).isZero();

        LogFixture.append(logs.getFirst(), "v".repeat(600));
        advance(750);
        assertThat(searches).isOne();
    }

    private List<PartitionLog> search() {
        searches++;
        return logs;
    }

    private void appendToEach(int bytes) {
        logs.forEach(log -> LogFixture.append(log, "v".repeat(bytes)));
    }

    private long unflushedLogsAfter(long ms) {
        advance(ms);
        return logs.stream()
                .filter(log -> log.maintenance().unflushedBytes() > 0)
                .count();
    }

    /** Also runs the rounds that follow without a pause, of which there is at most one for each log. */
    private void advance(long ms) {
        scheduler.advance(ms);
        logs.forEach(log -> scheduler.advance(0));
    }
}
