package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatermarksTest {
    @TempDir
    Path logDir;

    @Test
    void theHighWatermarkRisesWhileAnAppendWaitsForItsDisk() {
        PartitionLog log = new LogFixture(logDir).open(config());
        append(log, "0");
        append(log, transactional(7));
        log.appendAsLeader(
                MemoryRecords.withEndTransactionMarker(
                        0, START_MS, EPOCH, 7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0)),
                EPOCH,
                AppendOrigin.COORDINATOR,
                VerificationGuard.SENTINEL);
        append(log, transactional(8));
        CompletableFuture<List<Long>> lastStable = new CompletableFuture<>();
        PausingSegment.firstOf(log)
                .beforeIndex(() -> await().until(lastStable.completeAsync(() -> LongStream.rangeClosed(1, 4)
                        .mapToObj(offset -> lastStableAt(log, offset))
                        .toList())::isDone));

        append(log, "4");

        assertThat(lastStable).isCompletedWithValue(List.of(1L, 1L, 3L, 3L));
        assertThat(log.highWatermark()).isEqualTo(4);
    }

    @Test
    void theHighWatermarkWaitsForAFlushThatFlushMessagesAsksFor() {
        PartitionLog log = new LogFixture(logDir).open(config("flush.messages", "1"));
        Thread raising = new Thread(() -> log.maybeIncrementHighWatermark(log.logEndOffsetMetadata()));
        AtomicLong duringFlush = new AtomicLong(-1);
        PausingSegment.firstOf(log).beforeFlush(() -> {
            raising.start();
            await().until(() -> raising.getState() == Thread.State.BLOCKED || !raising.isAlive());
            duringFlush.set(log.highWatermark());
        });

        append(log, "0");

        assertThat(duringFlush).hasValue(0);
        await().until(() -> log.highWatermark() == 1);
    }

    private static long lastStableAt(PartitionLog log, long highWatermark) {
        log.maybeIncrementHighWatermark(new LogOffsetMetadata(highWatermark));
        return log.offsetSnapshot().lastStableOffset.messageOffset;
    }

    private static MemoryRecords transactional(long producerId) {
        return MemoryRecords.withTransactionalRecords(Compression.NONE, producerId, (short) 0, 0, record("k", "v"));
    }
}
