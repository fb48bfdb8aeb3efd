package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.Costs;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.recovery.LogLoader;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.compress.Lz4BlockOutputStream;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What logs cost in memory, reads and writes as batches, segments, producers and partitions multiply. Nothing is timed.
 */
class LogCostTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int BATCHES = 200;

    /** Less than the smallest block of lz4 or zstd. */
    private static final int BYTES_PER_BATCH = 32 * 1024;

    /** Ten times the job may cost this many times as much. */
    private static final int LINEAR = 13;

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(START_MS);
    private ManagedLogs logs;

    @BeforeEach
    void start() {
        logs = new ManagedLogs(temp, time);
        logs.topicConfig.setProperty("cleanup.policy", "compact");
        logs.topicConfig.setProperty("min.cleanable.dirty.ratio", "0");
        logs.start();
    }

    @AfterEach
    void stop() {
        logs.crash();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lz4", "zstd", "lz4 with blocks of 4 MB"})
    void noReaderOfCompressedBatchesAllocatesTheirBlocks(String codec) throws IOException {
        PartitionLog log = logs.log(ORDERS);
        List<MemoryRecords> batches = new ArrayList<>();
        for (int i = 0; i <= BATCHES; i++) {
            batches.add(compressed(codec, record(START_MS + i, "key" + i, "v".repeat(100))));
        }
        // Classes are loaded, and the first buffers allocated.
        append(log, batches.removeFirst());
        commit(log);
        logs.manager.cleaner().cleanDue();
        log.fetchOffsetByTimestamp(START_MS);

        Map<String, Long> allocated = new LinkedHashMap<>();
        allocated.put("validation", Costs.allocatedBytes(() -> batches.forEach(batch -> append(log, batch))));
        allocated.put(
                "timestamp search",
                Costs.allocatedBytes(() -> IntStream.range(0, BATCHES)
                        .forEach(i -> assertThat(log.fetchOffsetByTimestamp(START_MS + 1))
                                .isPresent())));
        allocated.put(
                "newest timestamp",
                Costs.allocatedBytes(() -> IntStream.range(0, BATCHES)
                        .forEach(i -> assertThat(log.fetchOffsetByTimestamp(-3)).isPresent())));
        PartitionLog follower = logs.log(new TopicPartition("orders", 1));
        allocated.put(
                "follower",
                Costs.allocatedBytes(
                        () -> batches.forEach(each -> follower.appendAsFollower(each, Integer.MAX_VALUE))));
        allocated.put("producer state", Costs.allocatedBytes(() -> follower.truncateTo(BATCHES)));
        allocated.put("recovery", Costs.allocatedBytes(() -> recover(follower.dir())));
        commit(log);
        allocated.put(
                "cleaner",
                Costs.allocatedBytes(
                        () -> assertThat(logs.manager.cleaner().cleanDue()).isTrue()));

        assertThat(allocated)
                .allSatisfy((reader, bytes) ->
                        assertThat(bytes / BATCHES).as(reader).isLessThan(BYTES_PER_BATCH));
    }

    private static MemoryRecords compressed(String codec, SimpleRecord record) throws IOException {
        if (!codec.endsWith("4 MB")) {
            return MemoryRecords.withRecords(Compression.of(codec).build(), record);
        }
        int header = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        byte[] plain = Utils.toArray(batch(record).buffer());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(plain, 0, header);
        try (OutputStream frame =
                new Lz4BlockOutputStream(bytes, 7, CompressionType.LZ4.defaultLevel(), false, false)) {
            frame.write(plain, header, plain.length - header);
        }
        ByteBuffer batch = ByteBuffer.wrap(bytes.toByteArray());
        int attributes = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES;
        batch.putInt(Records.SIZE_OFFSET, batch.limit() - Records.LOG_OVERHEAD);
        batch.putShort(attributes, CompressionType.LZ4.id);
        batch.putInt(
                DefaultRecordBatch.CRC_OFFSET, (int) Crc32C.compute(batch, attributes, batch.limit() - attributes));
        return MemoryRecords.readableRecords(batch);
    }

    private static void commit(PartitionLog log) {
        LogFixture.roll(log);
        log.updateHighWatermark(log.logEndOffset());
    }

    /** Opens a log a second time, as after a crash that lost its recovery point. */
    private void recover(File dir) {
        LogEnvironment environment = new LogEnvironment(
                time,
                FakeClocks.of(time::milliseconds),
                new FakeScheduler(time),
                new LogDirFailureChannel(1),
                900_000,
                new ProducerStateManagerConfig(86_400_000, false),
                LogFixture.silent());
        try {
            LogLoader.open(
                            dir,
                            logs.manager.settings().defaultLogConfig(),
                            new LogLoader.Checkpoints(false, 0, 0),
                            environment,
                            Optional.empty())
                    .closeHandlers();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aReadWithinOneLargeAppendOfAFollowerUsesTheIndex() {
        ByteBuffer fetched = ByteBuffer.allocate(1 << 20);
        for (long offset = 0; offset < 14_000; offset++) {
            fetched.put(MemoryRecords.withRecords(offset, Compression.NONE, EPOCH, record("k", "v"))
                    .buffer());
        }
        PartitionLog log = logs.log(ORDERS);
        log.appendAsFollower(MemoryRecords.readableRecords(fetched.flip()), Integer.MAX_VALUE);
        assertThat(LogFixture.values(log, 13_999)).containsExactly("v");

        // Two reads for each batch between two index entries.
        assertThat(Costs.reads(() -> log.read(13_900, 100, FetchIsolation.LOG_END, true)))
                .isLessThan(150);
    }

    @Test
    void aLogOfSmallBatchesHasRecentSnapshotsForItsTruncations() {
        PartitionLog log = logs.log(ORDERS);
        for (int sequence = 0; sequence < 13_000; sequence++) {
            append(log, idempotent(7, 0, sequence, record("k", "v")));
        }

        assertThat(log.dir().list())
                .filteredOn(name -> name.endsWith(".snapshot"))
                .containsExactlyInAnyOrder("00000000000000008192.snapshot", "00000000000000012288.snapshot");
    }

    @Test
    void theSnapshotsOfSmallBatchesDoNotDisplaceThoseThatALongerTruncationNeeds() {
        PartitionLog log = logs.log(ORDERS);
        SimpleRecord megabyte = record("k", "v".repeat(1_000_000));
        for (int sequence = 0; sequence < 13_000; sequence++) {
            append(log, idempotent(7, 0, sequence, sequence < 17 ? megabyte : record("k", "v")));
        }

        assertThat(log.dir().list())
                .filteredOn(name -> name.endsWith(".snapshot"))
                .hasSize(3)
                .contains("00000000000000000017.snapshot");
    }

    @Test
    void theSnapshotsOfManyProducersAreFurtherApart() {
        PartitionLog log = logs.log(ORDERS);
        for (int producer = 0; producer < 2_500; producer++) {
            append(log, idempotent(producer, 0, 0, record("k", "v")));
            append(log, idempotent(producer, 0, 1, record("k", "v")));
        }
        SimpleRecord megabyte = record("k", "v".repeat(1_000_000));

        IntStream.range(0, 35).forEach(i -> append(log, batch(megabyte)));
        assertThat(log.dir().list()).noneMatch(name -> name.endsWith(".snapshot"));

        IntStream.range(0, 10).forEach(i -> append(log, batch(megabyte)));
        assertThat(log.dir().list())
                .filteredOn(name -> name.endsWith(".snapshot"))
                .hasSize(1);
    }

    @Test
    @Tag("thorough")
    void theBusiestLogIsFlushedWhenItsDirectoryHasTooManyUnflushedBytes() {
        List<PartitionLog> all = create("orders", 4);
        List<PartitionLog> neighbors =
                all.stream().filter(log -> log.logDir().equals(logs.dir("a"))).toList();
        SimpleRecord megabyte = record("k", "v".repeat(1_000_000));
        IntStream.range(0, 100).forEach(i -> append(neighbors.getFirst(), batch(megabyte)));
        logs.scheduler.advance(100);
        assertThat(neighbors.getFirst().store().flushes().recoveryPoint()).isZero();

        IntStream.range(0, 40).forEach(i -> append(neighbors.getLast(), batch(megabyte)));
        logs.scheduler.advance(100);
        logs.crash();
        logs.start();

        assertThat(neighbors.stream()
                        .map(log -> logs.log(log.topicPartition()).maintenance().unflushedBytes() / 1_000_000))
                .containsExactly(0L, 40L);
    }

    @Test
    void backgroundFlushesSleepUntilSealingUnlessAnAppendWakesThem() {
        PartitionLog log = logs.log(ORDERS);
        logs.scheduler.advance(50);
        List<Long> asleep = logs.scheduler.delaysMs("background-flushes");
        assertThat(asleep).containsOnly(10_000L);

        append(log, batch(record("k", "v")));
        append(log, batch(record("k", "v")));
        assertThat(logs.scheduler.delaysMs("background-flushes")).containsOnlyOnce(50L);

        logs.scheduler.advance(750);
        logs.scheduler.advance(10_000);
        logs.scheduler.advance(10_000);
        assertThat(logs.scheduler.delaysMs("background-flushes")).isEqualTo(asleep);
    }

    @Test
    void theCleanersLimitCountsWhatItWritesToo() {
        int bytesPerSecond = 1_000;
        logs.close();
        logs.brokerConfig.put("log.cleaner.io.max.bytes.per.second", Integer.toString(bytesPerSecond));
        // The throttle looks at its rate only when some time has passed.
        logs = withClock(new FakeTime(START_MS) {
            @Override
            public long nanoseconds() {
                sleep(301);
                return super.nanoseconds();
            }
        });
        PartitionLog log = logs.log(ORDERS);
        append(log, batch(record("k", "v".repeat(100_000))));
        commit(log);

        logs.manager.cleaner().cleanDue();

        // Read for the map, read for the copy, and written.
        assertThat((logs.time.milliseconds() - START_MS) / 1000).isGreaterThanOrEqualTo(3 * 100_000 / bytesPerSecond);
    }

    private ManagedLogs withClock(FakeTime clock) {
        ManagedLogs other = new ManagedLogs(temp, clock);
        other.brokerConfig.putAll(logs.brokerConfig);
        other.topicConfig.putAll(logs.topicConfig);
        other.start();
        return other;
    }

    private List<PartitionLog> create(String topic, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> logs.log(new TopicPartition(topic, partition)))
                .toList();
    }

    @Test
    void cleaningManyLogsMeasuresEachTwiceAndWritesOneCheckpoint() {
        AtomicInteger clockReadings = new AtomicInteger();
        logs.close();
        logs = withClock(new FakeTime(START_MS) {
            @Override
            public long milliseconds() {
                clockReadings.incrementAndGet();
                return super.milliseconds();
            }
        });
        int partitions = 60;
        for (PartitionLog log : create("orders", partitions)) {
            append(log, batch(record("k", "v")));
            commit(log);
        }
        clockReadings.set(0);

        long written = Costs.writtenBytes(() -> logs.manager.cleaner().cleanDue());

        // Each measurement of a log reads the clock, and so does each pass.
        assertThat(clockReadings).hasValueBetween(partitions, 4 * partitions);
        assertThat(logs.manager.cleaner().cleanDue()).isFalse();
        assertThat(written).isLessThan(partitions * 200L);
    }

    @Test
    void aPassOverTenTimesTheSegmentsAndProducersCostsTenTimesAsMuch() {
        logs.topicConfig.setProperty("segment.bytes", "1500");
        logs.topicConfig.setProperty("segment.index.bytes", "1000");
        long small = costOfCleaning("small", 200);

        assertThat(costOfCleaning("large", 2_000)).isLessThan(LINEAR * small);
    }

    private long costOfCleaning(String topic, int producers) {
        PartitionLog log = create(topic, 1).getFirst();
        for (int producer = 0; producer < producers; producer++) {
            append(log, idempotent(producer, 0, 0, record("k", "v")));
        }
        commit(log);
        return Costs.allocatedBytes(
                () -> assertThat(logs.manager.cleaner().cleanDue()).isTrue());
    }

    @Test
    void recoveryOfTenTimesTheSegmentsCostsTenTimesAsMuch() {
        logs.topicConfig.setProperty("segment.bytes", "100");
        long small = costOfRecovery("small", 25);

        assertThat(costOfRecovery("large", 250)).isLessThan(LINEAR * small);
    }

    private long costOfRecovery(String topic, int segments) {
        PartitionLog log = create(topic, 1).getFirst();
        IntStream.range(0, segments).forEach(i -> append(log, batch(record("k", "v"))));
        return Costs.allocatedBytes(() -> recover(log.dir()));
    }

    @Test
    void theConfigurationOfOneTopicCostsTheSameBesideManyOtherLogs() {
        logs.log(ORDERS);
        // A topic without a log here, of which a broker is notified too.
        Runnable update = () -> logs.manager.updateConfig("elsewhere", logs.topicConfig);
        update.run();
        long alone = Costs.allocatedBytes(update);
        create("others", 100);

        assertThat(Costs.allocatedBytes(update)).isLessThanOrEqualTo(alone + 100);
    }

    @Test
    void newReplicasThatBeginAtTheirLeadersStartWriteNoCheckpointOfAllLogs() {
        List<PartitionLog> replicas = create("orders", 100);

        long written = Costs.writtenBytes(
                () -> replicas.forEach(log -> logs.manager.truncateFullyAndStartAt(log.topicPartition(), 1_000)));

        assertThat(written).isLessThan(replicas.size() * 100L);
    }

    @Test
    void housekeepingOfTenTimesThePartitionsCostsTenTimesAsMuch() {
        create("orders", 20);
        Runnable housekeeping = () -> logs.scheduler.advance(600_000);
        housekeeping.run();
        long small = Costs.allocatedBytes(housekeeping);
        create("orders", 200);

        assertThat(Costs.allocatedBytes(housekeeping)).isLessThan(LINEAR * small);
    }
}
