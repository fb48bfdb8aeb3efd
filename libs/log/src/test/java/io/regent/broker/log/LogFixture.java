package io.regent.broker.log;

import io.regent.broker.log.recovery.LogLoader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** One log directory of a test, its clock and its scheduler, and short ways to write and read records. */
public final class LogFixture {
    public static final long START_MS = 1_700_000_000_000L;
    public static final int EPOCH = 5;
    public static final long EPOCH_WRITE_DELAY_MS = EpochCheckpoint.DELAY_MS;

    public final FakeTime time = new FakeTime(START_MS);
    public final FakeScheduler scheduler = new FakeScheduler(time);
    public final LogDirFailureChannel failures;
    public final LogEnvironment environment;
    public final File dir;

    public LogFixture(Path logDir) {
        this(logDir, new LogDirFailureChannel(4));
    }

    public LogFixture(Path logDir, LogDirFailureChannel failures) {
        this(logDir, failures, false);
    }

    /** A log that accepts transactional records only with a guard, as brokers do. */
    public static LogFixture verifyingTransactions(Path logDir) {
        return new LogFixture(logDir, new LogDirFailureChannel(4), true);
    }

    private LogFixture(Path logDir, LogDirFailureChannel failures, boolean verifying) {
        this.failures = failures;
        this.dir = logDir.resolve("orders-0").toFile();
        this.environment = new LogEnvironment(
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                failures,
                900_000,
                new ProducerStateManagerConfig(86_400_000, verifying),
                silent());
    }

    public static LogValidator.MetricsRecorder silent() {
        return new LogValidator.MetricsRecorder() {
            @Override
            public void recordInvalidMagic() {}

            @Override
            public void recordInvalidOffset() {}

            @Override
            public void recordInvalidSequence() {}

            @Override
            public void recordInvalidChecksums() {}

            @Override
            public void recordNoKeyCompactedTopic() {}
        };
    }

    public static LogConfig config(String... keysAndValues) {
        Properties overrides = new Properties();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            overrides.setProperty(keysAndValues[i], keysAndValues[i + 1]);
        }
        return LogConfig.fromProps(Map.of(), overrides);
    }

    public PartitionLog open(LogConfig config) {
        return open(config, LogLoader.Checkpoints.NEW_LOG);
    }

    public PartitionLog open(LogConfig config, LogLoader.Checkpoints origin) {
        try {
            return LogLoader.open(dir, config, origin, environment, Optional.empty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static SimpleRecord record(String key, String value) {
        return record(START_MS, key, value);
    }

    public static SimpleRecord record(long timestamp, String key, String value) {
        return new SimpleRecord(timestamp, bytes(key), bytes(value));
    }

    public static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    public static MemoryRecords batch(SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    /** A batch of one keyless record. */
    public static MemoryRecords batch(String value) {
        return batch(record(null, value));
    }

    public static MemoryRecords idempotent(long producerId, int producerEpoch, int sequence, SimpleRecord... records) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) producerEpoch, sequence, records);
    }

    public static LogAppendInfo append(PartitionLog log, String... values) {
        LogAppendInfo last = null;
        for (String value : values) {
            last = append(log, batch(value));
        }
        return last;
    }

    public static LogAppendInfo append(PartitionLog log, MemoryRecords records) {
        return log.appendAsLeader(records, EPOCH, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
    }

    /** All values from an offset to the log end. */
    public static List<String> values(PartitionLog log, long fromOffset) {
        List<String> values = new ArrayList<>();
        long offset = fromOffset;
        while (offset < log.logEndOffset()) {
            Records records = log.read(offset, 1 << 20, FetchIsolation.LOG_END, true).records;
            if (records.sizeInBytes() == 0) {
                return values;
            }
            for (RecordBatch batch : records.batches()) {
                for (Record record : batch) {
                    if (record.offset() >= offset) {
                        values.add(Utils.utf8(record.value()));
                    }
                }
                offset = Math.max(offset, batch.nextOffset());
            }
        }
        return values;
    }

    /** Closes the active segment and starts a new one at the log end. */
    public static void roll(PartitionLog log) {
        rollAt(log, log.logEndOffset());
    }

    /** Closes the active segment and starts a new one at an offset, which may leave a gap. */
    public static void rollAt(PartitionLog log, long offset) {
        log.store().status().onDisk("rolling a segment", () -> log.maintenance().roll(OptionalLong.of(offset)));
    }

    /** Writes the leader epochs of a log now. */
    public static void flush(LeaderEpochFileCache epochs) throws IOException {
        ((LogEpochs) epochs).flushPending();
    }

    /** Sets the log start without any check, as only a bug could. */
    public static void forceLogStart(PartitionLog log, long offset) throws ReflectiveOperationException {
        var watermarks = PartitionLog.class.getDeclaredField("watermarks");
        watermarks.setAccessible(true);
        synchronized (log.store().lock()) {
            ((Watermarks) watermarks.get(log)).moveLogStart(offset);
        }
    }
}
