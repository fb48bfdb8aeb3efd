package io.regent.broker.log;

import io.regent.broker.log.recovery.LogLoader;
import io.regent.broker.log.repair.RangeDiscard;
import io.regent.broker.log.repair.RangeRepair;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentTruncation;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogConfig;

/** A log that a test fills with stamped batches, damages, and uses as the source of another log's repair. */
public final class RepairableLog implements RangeRepair.Source, AutoCloseable {
    public final LogFixture fixture;
    private final LogConfig config;
    private final LogEnvironment environment;
    private PartitionLog log;

    public RepairableLog(Path logDir, String... settings) {
        fixture = new LogFixture(logDir);
        config = LogFixture.config(settings);
        LogEnvironment usual = fixture.environment;
        environment = new LogEnvironment(
                fixture.time,
                new RunningClock(fixture.time),
                fixture.scheduler,
                fixture.failures,
                usual.maxTransactionTimeoutMs(),
                usual.producerConfig(),
                usual.refusals());
        log = open(LogLoader.Checkpoints.NEW_LOG);
    }

    private record RunningClock(Time time) implements ExpiryClock {
        @Override
        public long earlierMs() {
            return time.milliseconds();
        }

        @Override
        public long laterMs() {
            return time.milliseconds();
        }

        @Override
        public long elapsedMs() {
            return time.hiResClockMs();
        }
    }

    private PartitionLog open(LogLoader.Checkpoints origin) {
        try {
            return LogLoader.open(fixture.dir, config, origin, environment, Optional.empty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public PartitionLog log() {
        return log;
    }

    public void pass(long ms) {
        fixture.time.sleep(ms);
    }

    /** Returns a batch of two records. */
    public static MemoryRecords pair(long offset, int epoch, int valueBytes) {
        SimpleRecord record = LogFixture.record(LogFixture.START_MS + offset, "k", "v".repeat(valueBytes));
        return MemoryRecords.withRecords(offset, Compression.NONE, epoch, record, record);
    }

    public void add(MemoryRecords batch) {
        log.appendAsFollower(batch, Integer.MAX_VALUE);
        log.updateHighWatermark(log.logEndOffset());
    }

    /** Appends the offsets 0 to 19 as a closed segment, and 20 to 23 as the active one. */
    public void fill(LongFunction<MemoryRecords> pairAt) {
        for (long offset = 0; offset < 24; offset += 2) {
            if (offset == 20) {
                LogFixture.roll(log);
            }
            add(pairAt.apply(offset));
        }
        log.maintenance().flushRolled();
        log.flush();
    }

    public Path fileOf(long offset) {
        return log.store()
                .segments()
                .floorSegment(offset)
                .orElseThrow()
                .log()
                .file()
                .toPath();
    }

    /** Changes a byte at a distance from the start of an offset's batch. */
    public void flip(long offset, int distance) throws IOException {
        byte[] bytes = Files.readAllBytes(fileOf(offset));
        bytes[positionOf(offset) + distance] ^= 8;
        Files.write(fileOf(offset), bytes);
    }

    public void cut(long offset, int distance) throws IOException {
        SegmentTruncation.truncateFile(fileOf(offset).toFile(), positionOf(offset) + distance);
    }

    private int positionOf(long offset) throws IOException {
        return log.store().segments().floorSegment(offset).orElseThrow().translateOffset(offset).position;
    }

    /** Opens the files again, as after a kill that followed a flush. */
    public void restart() {
        long end = log.logEndOffset();
        log.closeHandlers();
        log = open(new LogLoader.Checkpoints(false, log.logStartOffset(), end));
        log.updateHighWatermark(end);
    }

    public List<DamagedRange> findDamage() {
        log.store().segments().baseOffsets().forEach(base -> log.verify(base, Integer.MAX_VALUE));
        return log.damage().rangesAndDoubts();
    }

    /** Gives up a range as an operator who has named no other one. */
    public void discard(DamagedRange range) throws IOException {
        RangeDiscard.run(log, range, List.of(range), RangeDiscard.Decider.OPERATOR);
    }

    @Override
    public MemoryRecords fetch(long offset, int maxBytes) throws IOException {
        Records read = log.read(offset, maxBytes, FetchIsolation.HIGH_WATERMARK, true).records;
        return read.sizeInBytes() == 0
                ? MemoryRecords.EMPTY
                : MemoryRecords.readableRecords(TestSegment.bytesInFile(read));
    }

    @Override
    public OptionalLong removedBelow(long offset) {
        return OptionalLong.of(log.tombstones().removedBelow());
    }

    @Override
    public void close() {
        log.closeHandlers();
    }
}
