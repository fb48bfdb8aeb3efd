package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.PausingSegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletion, expiry, a stop or a jump of the clock in the middle of other work on a log. */
class OverlappingWorkTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(START_MS);
    private ManagedLogs logs;

    @BeforeEach
    void configure() {
        logs = new ManagedLogs(temp, time);
    }

    @AfterEach
    void stop() {
        logs.close();
    }

    private PartitionLog start() {
        logs.start();
        return logs.log(ORDERS);
    }

    private static void appendSegment(PartitionLog log, String key, String value) {
        append(log, batch(record(key, value)));
        LogFixture.roll(log);
        log.updateHighWatermark(log.logEndOffset());
    }

    private PartitionLog startCompacted() {
        logs.topicConfig.setProperty("cleanup.policy", "compact");
        logs.topicConfig.setProperty("min.cleanable.dirty.ratio", "0");
        return start();
    }

    @Test
    void aStopClosesAllDirectoriesAtOnceEachWithItsThreads() {
        logs.brokerConfig.put("num.recovery.threads.per.data.dir", "2");
        logs.start();
        CountDownLatch flushing = new CountDownLatch(4);
        AtomicInteger together = new AtomicInteger();
        for (int partition = 0; partition < 4; partition++) {
            PartitionLog log = logs.log(new TopicPartition("orders", partition));
            append(log, "a");
            PausingSegment.firstOf(log).beforeFlush(() -> {
                flushing.countDown();
                await().until(() -> flushing.getCount() == 0);
                together.incrementAndGet();
            });
        }

        logs.close();

        assertThat(together).hasValue(4);
        assertThat(Path.of(logs.dir("a"), ".kafka_cleanshutdown")).exists();
        assertThat(Path.of(logs.dir("b"), ".kafka_cleanshutdown")).exists();
        logs.start();
    }

    @Test
    void aReadThatOpensAnIndexWhileItsTopicIsDeletedLeavesTheDirectoryOnline() {
        appendSegment(start(), "k", "v");
        logs.close();
        PartitionLog log = start();
        PausingSegment.firstOf(log).beforeIndex(() -> logs.manager.deleteAsync(List.of(ORDERS)));

        assertThatThrownBy(() -> LogFixture.values(log, 0)).isInstanceOf(KafkaStorageException.class);

        assertThat(logs.manager.liveLogDirs()).hasSize(2);
    }

    @Test
    void aReadDuringTheCleanersSwapSkipsNoRecords() {
        PartitionLog log = startCompacted();
        append(log, batch(record("a", "kept")));
        appendSegment(log, "b", "old");
        // Without the room to merge them, the first segment only loses its end.
        appendSegment(log, "b", "new");
        updateConfig("segment.bytes", "200");
        logs.manager.cleaner().cleanDue();
        updateConfig("segment.bytes", "100000");
        appendSegment(log, "c", "last");
        PausingSegment.firstOf(log)
                .beforeIndex(() -> assertThat(logs.manager.cleaner().cleanDue()).isTrue());

        assertThat(LogFixture.values(log, 1)).containsExactly("new", "last");
    }

    private void updateConfig(String key, String value) {
        logs.topicConfig.setProperty(key, value);
        logs.manager.updateConfig(ORDERS.topic(), logs.topicConfig);
    }

    @Test
    void aFlushCompletesThoughRetentionRemovesOneOfItsSegments() {
        logs.topicConfig.setProperty("file.delete.delay.ms", "0");
        PartitionLog log = start();
        appendSegment(log, "k", "1");
        PausingSegment first = PausingSegment.firstOf(log);
        append(log, "2");
        first.beforeFlush(() -> {
            log.maybeIncrementLogStartOffset(1, LogStartOffsetIncrementReason.ClientRecordDeletion);
            assertThat(log.deleteOldSegments()).isEqualTo(1);
            logs.scheduler.advance(0);
        });

        log.flush();

        assertThat(log.store().flushes().recoveryPoint()).isEqualTo(2);
    }

    @Test
    void aFlushThatAStopOvertakesLeavesTheShutdownClean() {
        PartitionLog log = start();
        append(log, "1");
        PausingSegment.firstOf(log).beforeFlush(logs::close);

        assertThatThrownBy(log::flush).isInstanceOf(KafkaStorageException.class);

        assertThat(logs.manager.liveLogDirs()).hasSize(2);
        assertThat(Path.of(log.logDir(), ".kafka_cleanshutdown")).exists();
        assertThat(LogFixture.values(start(), 0)).containsExactly("1");
    }

    @Test
    void retentionBesideAppendsAndRollsRemovesNothingAboveTheHighWatermark() {
        logs.topicConfig.setProperty("segment.bytes", "300");
        logs.topicConfig.setProperty("retention.bytes", "0");
        PartitionLog log = start();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (long offset = 0; offset < 300; offset++) {
                assertThat(append(log, "v" + offset).firstOffset()).isEqualTo(offset);
                assertThat(LogFixture.values(log, offset)).containsExactly("v" + offset);
                log.updateHighWatermark(offset + 1);
            }
        });

        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    boolean written = writer.isDone();
                    logs.manager.deleteOldSegments();
                    return written;
                });

        writer.join();
        assertThat(log.logStartOffset()).isEqualTo(300);
    }

    @Test
    void aTruncationEndsAPassOfTheCleanerBeforeItsSwap() {
        PartitionLog log = startCompacted();
        appendSegment(log, "k", "1");
        appendSegment(log, "k", "2");
        Thread truncation = new Thread(() -> logs.manager.truncateTo(Map.of(ORDERS, 1L)));
        PausingSegment.firstOf(log).beforeIndex(() -> startUntilItWaits(truncation));

        assertThat(logs.manager.cleaner().cleanDue()).isFalse();

        await().until(() -> !truncation.isAlive());
        assertThat(LogFixture.values(log, 0)).containsExactly("1");
        assertThat(log.dir().list()).noneMatch(name -> name.endsWith(".cleaned") || name.endsWith(".swap"));
    }

    private static void startUntilItWaits(Thread thread) {
        thread.start();
        await().until(() -> thread.getState() == Thread.State.WAITING);
    }

    @Test
    void aTopicThatIsDeletedDuringAPassAndCreatedAgainKeepsItsOwnFiles() {
        PartitionLog former = startCompacted();
        appendSegment(former, "k", "former");
        Thread deletion = new Thread(() -> logs.manager.deleteAsync(List.of(ORDERS)));
        PausingSegment.firstOf(former).beforeIndex(() -> startUntilItWaits(deletion));
        assertThat(logs.manager.cleaner().cleanDue()).isFalse();
        await().until(() -> !deletion.isAlive());

        appendSegment(logs.log(ORDERS), "k", "new");
        logs.scheduler.advance(HOUR_MS);

        assertThat(former.dir()).doesNotExist();
        logs.close();
        assertThat(LogFixture.values(start(), 0)).containsExactly("new");
    }

    private PartitionLog startVerifying() {
        logs.brokerConfig.put("transaction.partition.verification.enable", "true");
        logs.brokerConfig.put("producer.id.expiration.ms", "1000");
        return start();
    }

    private static void appendTransactional(PartitionLog log, int sequence, VerificationGuard guard) {
        log.appendAsLeader(
                MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, sequence, record("k", "v")),
                EPOCH,
                AppendOrigin.CLIENT,
                guard);
    }

    @Test
    void neitherAPendingVerificationNorAnOpenTransactionExpires() {
        PartitionLog log = startVerifying();
        log.producers().startVerification(7, 0, (short) 0);
        time.sleep(HOUR_MS);
        VerificationGuard retried = log.producers().startVerification(7, 0, (short) 0);
        time.sleep(2_000);
        time.setWallClockBy(HOUR_MS);
        log.producers().removeExpired(time.milliseconds());

        appendTransactional(log, 0, retried);
        logs.scheduler.advance(HOUR_MS);
        appendTransactional(log, 1, VerificationGuard.SENTINEL);

        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aVerificationThatNoBatchFollowsExpires() {
        PartitionLog log = startVerifying();
        VerificationGuard abandoned = log.producers().startVerification(7, 0, (short) 0);

        logs.scheduler.advance(HOUR_MS);

        assertThatThrownBy(() -> appendTransactional(log, 0, abandoned)).isInstanceOf(InvalidTxnStateException.class);
    }

    @Test
    void theFlushIntervalIgnoresTheWallClockAndRetentionFollowsIt() {
        logs.brokerConfig.put("log.flush.scheduler.interval.ms", "1000");
        logs.topicConfig.setProperty("flush.ms", "1000");
        logs.topicConfig.setProperty("retention.ms", Long.toString(HOUR_MS));
        PartitionLog log = start();
        append(log, "1");
        log.updateHighWatermark(1);

        time.setWallClockBy(-HOUR_MS);
        logs.scheduler.advance(60_000);
        assertThat(log.store().flushes().recoveryPoint()).isEqualTo(1);

        time.setWallClockBy(2 * HOUR_MS);
        assertThat(log.deleteOldSegments()).isEqualTo(1);
    }

    /** Offset 0 is of epoch 1. Offset 1 was of epoch 3, which is in the checkpoint. */
    private PartitionLog truncated() {
        PartitionLog log = start();
        log.appendAsFollower(MemoryRecords.withRecords(0L, Compression.NONE, 1, record("k", "1")), Integer.MAX_VALUE);
        log.appendAsFollower(
                MemoryRecords.withRecords(1L, Compression.NONE, 3, record("k", "lost")), Integer.MAX_VALUE);
        log.flush();
        logs.scheduler.advance(60_000);
        logs.manager.truncateTo(Map.of(ORDERS, 1L));
        return log;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderEpochThatWasTruncatedDoesNotComeBack(boolean crash) {
        truncated()
                .appendAsFollower(
                        MemoryRecords.withRecords(1L, Compression.NONE, 1, record("k", "2")), Integer.MAX_VALUE);

        if (crash) {
            logs.crash();
        } else {
            logs.close();
        }

        PartitionLog log = start();
        assertThat(log.latestEpoch()).hasValue(1);
        assertThat(log.endOffsetForEpoch(1).orElseThrow().offset()).isEqualTo(2);
    }

    @Test
    void aLogStartThatMovedBackHidesNoRecordsAfterACrash() {
        PartitionLog log = start();
        append(log, "a", "b", "c");
        log.updateHighWatermark(3);
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);
        logs.scheduler.advance(60_000);
        logs.manager.truncateFullyAndStartAt(ORDERS, 0);
        append(log, "x", "y", "z");

        logs.crash();

        assertThat(start().logStartOffset()).isZero();
    }
}
