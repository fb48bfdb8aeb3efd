package io.regent.broker.standby;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** A real, compacted log and its {@link StandbyLogs}, which reads only when the test says so. */
public final class StandbyFixture implements AutoCloseable {
    public final FakeTime time = new FakeTime(LogFixture.START_MS);
    public final StandbyLogs standby;
    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final LogManager logs;
    private final TopicPartition partition;

    public StandbyFixture(Path dir, String topic, long maxBytes) {
        partition = new TopicPartition(topic, 0);
        Map<String, String> settings = Map.of(
                "log.dirs", dir.toString(),
                "log.cleanup.policy", "compact",
                "log.cleaner.backoff.ms", "3600000",
                "log.cleaner.dedupe.buffer.size", "2000000",
                "log.cleaner.min.cleanable.ratio", "0",
                "log.cleaner.delete.retention.ms", "0",
                "log.index.size.max.bytes", "4096");
        scheduler.startup();
        logs = new LogManager(
                LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, settings, false)),
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                LogFixture.silent());
        logs.claim(1, "cluster");
        logs.startup(name -> new Properties(), _ -> false, (logDir, partitions) -> {});
        standby = new StandbyLogs(logs::getLog, maxBytes, time);
    }

    public PartitionLog log() {
        return logs.getOrCreate(partition, Optional.empty(), true);
    }

    public void append(SimpleRecord... records) {
        append(MemoryRecords.withRecords(Compression.NONE, records), VerificationGuard.SENTINEL);
    }

    public void appendInTransaction(long producerId, SimpleRecord entry) {
        append(
                MemoryRecords.withTransactionalRecords(Compression.NONE, producerId, (short) 0, 0, entry),
                log().producers().startVerification(producerId, 0, (short) 0));
    }

    public void end(long producerId, ControlRecordType marker) {
        append(
                MemoryRecords.withEndTransactionMarker(producerId, (short) 0, new EndTransactionMarker(marker, 0)),
                VerificationGuard.SENTINEL);
    }

    private void append(MemoryRecords batch, VerificationGuard guard) {
        log().appendAsLeader(batch, 0, AppendOrigin.COORDINATOR, guard);
    }

    public void replicateAndRead() {
        log().updateHighWatermark(log().logEndOffset());
        read();
    }

    void read() {
        standby.readReplicated(partition);
    }

    boolean compact() {
        LogFixture.roll(log());
        log().updateHighWatermark(log().logEndOffset());
        return clean();
    }

    /** Runs one pass of the cleaner over the closed segments below the high watermark, if one is due. */
    boolean clean() {
        time.sleep(1);
        return logs.cleaner().cleanDue();
    }

    void truncateTo(long offset) {
        logs.truncateTo(Map.of(partition, offset));
    }

    void failDisk() {
        logs.stopWriting();
    }

    void delete() {
        logs.deleteAsync(List.of(partition));
    }

    /** Does one of the things that happen to a replica between two appends, or nothing. */
    public void disturb(Random random) {
        time.sleep(500);
        switch (random.nextInt(80)) {
            case 0 -> compact();
            case 1 -> truncateTo(log().highWatermark());
            case 2 -> truncateTo(Math.max(0, log().logEndOffset() - random.nextInt(10)));
            case 3 -> {
                if (random.nextInt(4) == 0) {
                    delete();
                }
            }
            case 4, 5, 6, 7 -> log().updateHighWatermark(log().logEndOffset());
            case 8, 9, 10, 11 -> read();
            case 12, 13, 14, 15 -> replicateAndRead();
            default -> {}
        }
    }

    @Override
    public void close() throws InterruptedException {
        standby.close();
        logs.close();
        scheduler.shutdown();
    }
}
