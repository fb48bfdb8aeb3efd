package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.record;
import static io.regent.broker.log.LogFixture.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.FollowerAppend;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.TestSegment;
import io.regent.broker.log.reader.SequentialLogReader;
import io.regent.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Properties;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every setting that changes the files of a log, against everything that reads them. A seed chooses the settings,
 * changes them now and then, and orders the steps; after each step the log must hold what a model holds.
 * {@code -Dseeds=N} tries more seeds.
 */
class FileSettingsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long PRODUCER = 7;
    private static final int KEYS = 20;

    /** What a record must be read as. */
    private record Entry(String key, String value, long timestamp, boolean aborted) {}

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(START_MS);
    private final NavigableMap<Long, Entry> model = new TreeMap<>();
    private final List<String> history = new ArrayList<>();
    private Random random;
    private ManagedLogs leader;
    private List<Byte> formats;
    private long end;
    private int sequence;
    private long lastOfProducer = -1;

    static IntStream seeds() {
        // With 105, a copy begins within a compressed batch of an old format and is then compacted.
        return IntStream.concat(Seeds.from(0, 18).mapToInt(Math::toIntExact), IntStream.of(105))
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReaderFindsWhatWasWritten(int seed) throws IOException {
        // The first numbers of Random are nearly the same for neighbouring seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
        formats = Stream.of("2", "0", "1", "012", "12", "2")
                .toList()
                .get(seed % 6)
                .chars()
                .mapToObj(digit -> (byte) (digit - '0'))
                .toList();
        leader = new ManagedLogs(temp.resolve("leader"), time);
        choose(leader.topicConfig);
        leader.start();
        try {
            List<Step> steps = new ArrayList<>(List.of(Step.values()));
            Collections.shuffle(steps, random);
            for (Step step : steps) {
                write(step == steps.getFirst() ? 20 : random.nextInt(6));
                history.add(step.name());
                take(step);
                verify(log());
            }
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("Formats " + formats + ", after " + history, e);
        } finally {
            leader.crash();
        }
    }

    private enum Step {
        OTHER_SETTINGS,
        FOLLOW,
        CLEAN_STOP,
        CRASH,
        CRASH_WITH_OTHER_SETTINGS,
        MOVE,
        COMPACT,
        COMPACT_AGAIN,
        DELETE_RECORDS,
        RETENTION
    }

    private void take(Step step) throws IOException {
        switch (step) {
            case OTHER_SETTINGS -> {
                choose(leader.topicConfig);
                leader.manager.updateConfig(ORDERS.topic(), leader.topicConfig);
            }
            case FOLLOW -> follow();
            case CLEAN_STOP -> restart(leader::close);
            case CRASH -> restart(leader::crash);
            case CRASH_WITH_OTHER_SETTINGS -> {
                choose(leader.topicConfig);
                restart(leader::crash);
            }
            case MOVE -> move();
            case COMPACT, COMPACT_AGAIN -> compact();
            case DELETE_RECORDS -> deleteRecords();
            case RETENTION -> retain();
        }
    }

    private void choose(Properties config) {
        config.setProperty("preallocate", oneOf("true", "true", "false"));
        config.setProperty("segment.bytes", oneOf("700", "2000", "100000"));
        config.setProperty("segment.index.bytes", oneOf("12", "24", "40", "64", "100", "10000"));
        config.setProperty("index.interval.bytes", oneOf("0", "1", "150", "4096"));
        config.setProperty(
                "compression.type", oneOf("producer", "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"));
        config.setProperty("message.timestamp.type", oneOf("CreateTime", "LogAppendTime"));
        config.setProperty("cleanup.policy", "compact,delete");
        config.setProperty("min.cleanable.dirty.ratio", "0");
        config.setProperty("retention.ms", "-1");
        history.add(config.toString());
    }

    private String oneOf(String... values) {
        return values[random.nextInt(values.length)];
    }

    private PartitionLog log() {
        return leader.log(ORDERS);
    }

    private void write(int batches) {
        for (int i = 0; i < batches; i++) {
            time.sleep(100);
            writeBatch(formats.get(random.nextInt(formats.size())));
        }
        log().updateHighWatermark(end);
    }

    private void writeBatch(byte magic) {
        SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(3)];
        Arrays.setAll(
                records,
                i -> record(
                        time.milliseconds() - random.nextInt(300), "key" + random.nextInt(KEYS), "value" + (end + i)));
        // The formats before v2 have no zstd, the last of the codecs.
        Compression codec = Compression.of(CompressionType.forId(random.nextInt(magic < 2 ? 4 : 5)))
                .build();
        boolean aborted = magic == 2 && random.nextInt(5) == 0;
        long appendTime = RecordBatch.NO_TIMESTAMP;
        if (magic < 2) {
            // A leader converts these, so they get into a log only from an older broker.
            log().appendAsFollower(
                            MemoryRecords.withRecords(magic, end, codec, TimestampType.CREATE_TIME, records),
                            Integer.MAX_VALUE);
        } else if (aborted) {
            long producer = 100 + end;
            appendTime = append(log(), MemoryRecords.withTransactionalRecords(codec, producer, (short) 0, 0, records))
                    .logAppendTime();
            log().appendAsLeader(
                            MemoryRecords.withEndTransactionMarker(
                                    0,
                                    START_MS - 1000,
                                    EPOCH,
                                    producer,
                                    (short) 0,
                                    new EndTransactionMarker(ControlRecordType.ABORT, 0)),
                            EPOCH,
                            AppendOrigin.COORDINATOR,
                            VerificationGuard.SENTINEL);
        } else {
            appendTime = append(
                            log(), MemoryRecords.withIdempotentRecords(codec, PRODUCER, (short) 0, sequence, records))
                    .logAppendTime();
            sequence += records.length;
            lastOfProducer = end + records.length - 1;
        }
        for (SimpleRecord record : records) {
            long timestamp = magic == 0 || appendTime >= 0 ? appendTime : record.timestamp();
            model.put(end++, new Entry(Utils.utf8(record.key()), Utils.utf8(record.value()), timestamp, aborted));
        }
        end += aborted ? 1 : 0;
    }

    private void restart(Runnable stop) {
        if (random.nextBoolean()) {
            // Rolled segments are flushed, and the checkpoints written.
            leader.scheduler.advance(60_000);
            leader.scheduler.advance(60_000);
        }
        long start = log().logStartOffset();
        stop.run();
        leader.start();
        log().updateHighWatermark(end);
        // After a crash a replica learns the newest log start from its leader.
        log().maybeIncrementLogStartOffset(start, LogStartOffsetIncrementReason.LeaderOffsetIncremented);
    }

    /** A replica with settings of its own copies the log, truncates it, copies the rest again, and crashes. */
    private void follow() throws IOException {
        ManagedLogs follower = new ManagedLogs(temp.resolve("follower"), time);
        choose(follower.topicConfig);
        follower.start();
        try {
            PartitionLog replica = follower.log(ORDERS);
            follower.manager.truncateFullyAndStartAt(ORDERS, log().logStartOffset());
            List<Long> ends = fetchAll(follower);
            if (!ends.isEmpty()) {
                follower.manager.truncateTo(Map.of(ORDERS, ends.get(random.nextInt(ends.size()))));
                choose(follower.topicConfig);
                follower.manager.updateConfig(ORDERS.topic(), follower.topicConfig);
                fetchAll(follower);
            }
            verifyReplica(replica);
            follower.crash();
            follower.start();
            verifyReplica(follower.log(ORDERS));
        } finally {
            follower.crash();
        }
    }

    /** @return where the batches end */
    private List<Long> fetchAll(ManagedLogs follower) throws IOException {
        PartitionLog replica = follower.log(ORDERS);
        List<Long> ends = new ArrayList<>();
        while (replica.logEndOffset() < end) {
            ByteBuffer buffer = TestSegment.bytesInFile(
                    log().read(replica.logEndOffset(), 1 + random.nextInt(3000), FetchIsolation.LOG_END, true).records);
            MemoryRecords records = MemoryRecords.readableRecords(buffer);
            FollowerAppend.append(
                    replica,
                    records,
                    Integer.MAX_VALUE,
                    offset -> follower.manager.truncateFullyAndStartAt(ORDERS, offset));
            records.batches().forEach(batch -> ends.add(batch.nextOffset()));
        }
        return ends;
    }

    private void verifyReplica(PartitionLog replica) throws IOException {
        replica.updateHighWatermark(end);
        replica.maybeIncrementLogStartOffset(
                log().logStartOffset(), LogStartOffsetIncrementReason.LeaderOffsetIncremented);
        verify(replica);
    }

    private void move() {
        String target = leader.dir(log().logDir().equals(leader.dir("a")) ? "b" : "a");
        leader.manager.moves().begin(ORDERS, target).orElseThrow().copy(log(), 500);
        restart(random.nextBoolean() ? leader::crash : leader::close);
        FutureLog copy = leader.manager.moves().find(ORDERS).orElseThrow();
        for (int step = 0; step <= end && !log().logDir().equals(target); step++) {
            leader.manager.moves().finish(copy, 1 + random.nextInt(1000));
        }
        assertThat(log().logDir()).isEqualTo(target);
    }

    private void compact() throws IOException {
        write(1);
        LogFixture.roll(log());
        assertThat(leader.manager.cleaner().cleanDue()).isTrue();
        Map<String, Long> newest = new HashMap<>();
        model.forEach((offset, entry) -> {
            if (!entry.aborted()) {
                newest.put(entry.key(), offset);
            }
        });
        model.keySet().retainAll(newest.values());
    }

    private void deleteRecords() {
        long start = log().logStartOffset() + random.nextLong((end - log().logStartOffset()) / 2 + 1);
        log().maybeIncrementLogStartOffset(start, LogStartOffsetIncrementReason.ClientRecordDeletion);
        model.headMap(start).clear();
    }

    private void retain() {
        long limit = log().sizeInBytes() / 2 + 1;
        leader.topicConfig.setProperty("retention.bytes", Long.toString(limit));
        leader.manager.updateConfig(ORDERS.topic(), leader.topicConfig);
        leader.manager.deleteOldSegments();
        assertThat(log().sizeInBytes()
                        - log().store().segments().firstSegment().orElseThrow().size())
                .isLessThan(limit);
        model.headMap(log().logStartOffset()).clear();
        leader.topicConfig.remove("retention.bytes");
        leader.manager.updateConfig(ORDERS.topic(), leader.topicConfig);
    }

    private void verify(PartitionLog log) throws IOException {
        assertThat(log.logEndOffset()).isEqualTo(end);
        verifyScan(log);
        model.forEach((offset, entry) -> verifyFetch(log, offset, entry));
        verifyTimestamps(log);
        if (lastOfProducer >= log.logStartOffset()) {
            ProducerStateEntry producer = log.producers().active().get(PRODUCER);
            assertThat(producer.lastSeq()).isEqualTo(sequence - 1);
            assertThat(producer.lastDataOffset()).isEqualTo(lastOfProducer);
        }
    }

    /** As the coordinators read. */
    private void verifyScan(PartitionLog log) throws IOException {
        Map<Long, Entry> found = new TreeMap<>();
        SequentialLogReader scan = new SequentialLogReader(() -> log, 1 + random.nextInt(2000));
        for (MemoryRecords read = scan.next(); read.sizeInBytes() > 0; read = scan.next()) {
            for (RecordBatch batch : read.batches()) {
                for (Record record : batch) {
                    if (!batch.isControlBatch() && record.offset() >= log.logStartOffset()) {
                        found.put(
                                record.offset(),
                                new Entry(
                                        Utils.utf8(record.key()),
                                        Utils.utf8(record.value()),
                                        record.timestamp(),
                                        batch.isTransactional()));
                    }
                }
            }
        }
        assertThat(found).isEqualTo(model);
    }

    private static void verifyFetch(PartitionLog log, long offset, Entry entry) {
        FetchDataInfo fetched = log.read(offset, 1, FetchIsolation.TXN_COMMITTED, true);
        RecordBatch batch = fetched.records.batches().iterator().next();
        assertThat(offset).isBetween(batch.baseOffset(), batch.lastOffset());
        if (entry.aborted()) {
            assertThat(fetched.abortedTransactions.orElseThrow())
                    .anyMatch(aborted -> aborted.producerId() == batch.producerId());
        }
    }

    private void verifyTimestamps(PartitionLog log) {
        List<Long> timestamps = Stream.concat(
                        Stream.of(START_MS), model.values().stream().map(Entry::timestamp))
                .filter(timestamp -> timestamp > 0)
                .toList();
        for (int i = 0; i < 5; i++) {
            long timestamp = timestamps.get(random.nextInt(timestamps.size())) + random.nextInt(2);
            long expected = model.entrySet().stream()
                    .filter(entry -> entry.getValue().timestamp() >= timestamp)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(end);
            long found =
                    log.fetchOffsetByTimestamp(timestamp).map(at -> at.offset).orElse(end);
            // The model has no markers, and with LogAppendTime they are found too.
            if (found == end || model.containsKey(found)) {
                assertThat(found).as("offset at %d", timestamp).isEqualTo(expected);
            } else {
                assertThat(found).isBetween(log.logStartOffset(), expected);
            }
        }
    }
}
