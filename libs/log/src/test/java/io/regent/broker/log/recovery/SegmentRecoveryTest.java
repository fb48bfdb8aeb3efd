package io.regent.broker.log.recovery;

import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.UnopenedLog;
import io.regent.broker.log.files.LogDirNames;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.ResumePointFile;
import io.regent.broker.log.segment.SegmentOpener;
import io.regent.testing.Seeds;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LazyIndex;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.TransactionIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovers random segments, and compares all files with those that Kafka's {@link LogSegment#recover} leaves. */
class SegmentRecoveryTest {
    private static final int SEEDS = 5;
    private static final int BATCHES = 200;

    enum Damage {
        NONE,
        TORN_END,
        ZEROS,
        CHANGED_BYTE,
        NEGATIVE_LENGTH,
        HUGE_LENGTH
    }

    @TempDir
    Path temp;

    @ParameterizedTest
    @EnumSource
    void recoveryLeavesTheSameFilesAsKafka(Damage damage) throws IOException {
        for (long seed : Seeds.from(0, SEEDS).toArray()) {
            byte[] records = segment(new Random(seed), damage);
            LogFixture ours = crashed("ours" + seed, records);
            LogFixture kafkas = crashed("kafkas" + seed, records);

            ours.open(config(), new LogLoader.Checkpoints(false, 0, 0)).close();
            recoverWithKafka(kafkas);

            assertThat(files(ours.dir)).as("seed " + seed).isEqualTo(files(kafkas.dir));
        }
    }

    @Test
    void abortedTransactionsAreFlushedBeforeARebuildCountsAsComplete() throws IOException {
        LogFixture fixture = crashed("rebuilt", segment(new Random(0), Damage.NONE));
        File offsetIndex = LogFileUtils.offsetIndexFile(fixture.dir, 0);
        List<AbortedTxn> flushedInTime = new ArrayList<>();
        TransactionIndex aborted = new TransactionIndex(0, LogFileUtils.transactionIndexFile(fixture.dir, 0)) {
            @Override
            public void flush() {
                if (!offsetIndex.exists()) {
                    flushedInTime.addAll(allAbortedTxns());
                }
            }
        };
        int indexBytes = config().maxIndexSize;
        try (LogSegment segment = new LogSegment(
                FileRecords.open(LogFileUtils.logFile(fixture.dir, 0)),
                LazyIndex.forOffset(offsetIndex, 0, indexBytes),
                LazyIndex.forTime(LogFileUtils.timeIndexFile(fixture.dir, 0), 0, indexBytes),
                aborted,
                0,
                config().indexInterval,
                0,
                fixture.time)) {
            var log = new UnopenedLog(LogListing.of(fixture.dir), config(), fixture.environment, 0, false);
            log.producers.rebuildBefore(segment);

            new SegmentRecovery(
                            segment,
                            config().indexInterval,
                            new TransactionIndexRecovery.Derived(segment, log.producers),
                            log.epochs(),
                            new LogLoader.Checkpoints(false, 0, 0),
                            Optional.empty())
                    .runRepeatably();

            assertThat(offsetIndex).exists();
            assertThat(flushedInTime).isNotEmpty().isEqualTo(aborted.allAbortedTxns());
        }
    }

    private LogFixture crashed(String name, byte[] records) throws IOException {
        LogFixture fixture = new LogFixture(temp.resolve(name));
        Files.createDirectories(fixture.dir.toPath());
        Files.write(LogFileUtils.logFile(fixture.dir, 0).toPath(), records);
        byte[] garbage = new byte[10_000];
        new Random(0).nextBytes(garbage);
        Files.write(LogFileUtils.offsetIndexFile(fixture.dir, 0).toPath(), garbage);
        Files.write(LogFileUtils.timeIndexFile(fixture.dir, 0).toPath(), garbage);
        Files.write(LogFileUtils.transactionIndexFile(fixture.dir, 0).toPath(), garbage);
        return fixture;
    }

    private static void recoverWithKafka(LogFixture fixture) throws IOException {
        var producers = new ProducerStateManager(
                LogDirNames.parse(fixture.dir),
                fixture.dir,
                900_000,
                fixture.environment.producerConfig(),
                fixture.time);
        var epochs = new UnopenedLog(LogListing.of(fixture.dir), config(), fixture.environment, 0, false).epochs();
        try (LogSegment segment = SegmentOpener.existing(fixture.dir, 0, config(), fixture.time)) {
            segment.recover(producers, Optional.of(epochs));
        }
        producers.takeSnapshot();
        LogFixture.flush(epochs);
    }

    private static Map<String, String> files(File dir) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (File file : dir.listFiles()) {
            contents.put(
                    file.getName(),
                    file.getName().endsWith(".log")
                            ? file.length() + " bytes"
                            : HexFormat.of().formatHex(Files.readAllBytes(file.toPath())));
        }
        contents.remove(ResumePointFile.in(dir).getName());
        return contents;
    }

    private static byte[] segment(Random random, Damage damage) {
        ByteBuffer bytes = ByteBuffer.allocate(2_000_000);
        List<Integer> starts = new ArrayList<>();
        for (int offset = 0; offset < BATCHES; offset++) {
            starts.add(bytes.position());
            bytes.put(batch(random, offset).buffer());
        }
        bytes.flip();
        int victim = starts.get(random.nextInt(BATCHES));
        switch (damage) {
            case NONE -> {}
            case TORN_END -> bytes.limit(victim + 1 + random.nextInt(30));
            case ZEROS -> Arrays.fill(bytes.array(), victim, bytes.limit(), (byte) 0);
            case CHANGED_BYTE -> bytes.put(victim + 30, (byte) ~bytes.get(victim + 30));
            case NEGATIVE_LENGTH -> bytes.putInt(victim + Records.SIZE_OFFSET, -1);
            case HUGE_LENGTH -> bytes.putInt(victim + Records.SIZE_OFFSET, Integer.MAX_VALUE);
        }
        return Arrays.copyOf(bytes.array(), bytes.limit());
    }

    /** The first batches have the old format, and one batch is longer than a chunk. */
    private static MemoryRecords batch(Random random, int offset) {
        long timestamp = START_MS + offset + random.nextInt(20);
        SimpleRecord record = new SimpleRecord(timestamp, new byte[offset == 100 ? 300_000 : random.nextInt(8_000)]);
        if (offset < 3) {
            return MemoryRecords.withRecords(
                    RecordBatch.MAGIC_VALUE_V1, offset, Compression.NONE, TimestampType.CREATE_TIME, record);
        }
        int epoch = offset / 30;
        long producer = random.nextInt(3);
        ControlRecordType outcome = random.nextBoolean() ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
        return switch (random.nextInt(5)) {
            case 0 -> MemoryRecords.withRecords(offset, Compression.NONE, epoch, record);
            case 1 ->
                MemoryRecords.withEndTransactionMarker(
                        offset, timestamp, epoch, producer, (short) 0, new EndTransactionMarker(outcome, 0));
            default ->
                MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, producer, (short) 0, offset, epoch, record);
        };
    }
}
