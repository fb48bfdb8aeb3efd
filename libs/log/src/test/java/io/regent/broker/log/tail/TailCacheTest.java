package io.regent.broker.log.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.TestSegment;
import io.regent.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("concurrent")
class TailCacheTest {
    private static final int PAGES = 2;

    @TempDir
    Path directory;

    private final TailCache cache = new TailCache(PAGES);
    private final List<PartitionLog> logs = new ArrayList<>();

    @AfterEach
    void close() {
        logs.forEach(PartitionLog::closeHandlers);
    }

    private PartitionLog open() throws IOException {
        LogFixture fixture = new LogFixture(directory.resolve("dir" + logs.size()));
        LogEnvironment own = fixture.environment;
        LogEnvironment shared = new LogEnvironment(
                own.time(),
                own.clock(),
                own.scheduler(),
                own.failures(),
                own.maxTransactionTimeoutMs(),
                own.producerConfig(),
                own.refusals(),
                cache,
                own.pacedWrites(),
                own.topicIdWrites(),
                own.producerBudget(),
                own.recordHeapLimit(),
                own.appendedBytes(),
                own.pendingWrites(),
                own.spaces(),
                own.writebacks(),
                new AtomicReference<>(partition -> {}),
                List.of());
        logs.add(LogLoader.open(
                fixture.dir, LogFixture.config(), LogLoader.Checkpoints.NEW_LOG, shared, Optional.empty()));
        return logs.getLast();
    }

    /** One to three batches, with gaps between their offsets. */
    private static void appendAsFollower(PartitionLog log, Random random, int maxValueBytes) {
        ByteBuffer fetched = ByteBuffer.allocate(6 * (maxValueBytes + 100));
        long offset = log.logEndOffset();
        for (int batches = 1 + random.nextInt(3); batches > 0; batches--) {
            SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(2)];
            for (int i = 0; i < records.length; i++) {
                byte[] value = new byte[random.nextInt(maxValueBytes)];
                random.nextBytes(value);
                records[i] = new SimpleRecord(LogFixture.START_MS, value);
            }
            offset += random.nextInt(2);
            fetched.put(MemoryRecords.withRecords(offset, Compression.NONE, LogFixture.EPOCH, records)
                    .buffer());
            offset += records.length;
        }
        log.appendAsFollower(MemoryRecords.readableRecords(fetched.flip()), Integer.MAX_VALUE);
        // The broker uses the buffer again.
        Arrays.fill(fetched.array(), (byte) 0);
    }

    private static LogSlice read(PartitionLog log, long offset, int maxBytes) {
        return (LogSlice) log.read(offset, maxBytes, FetchIsolation.LOG_END, true).records;
    }

    /** Compares a read near the end with the file; returns whether memory had its bytes. */
    @SuppressWarnings("ReferenceEquality") // The test looks for the very file that the slice reads.
    private static boolean checkRead(PartitionLog log, Random random) throws IOException {
        long offset = Math.max(log.logStartOffset(), log.logEndOffset() - 1 - random.nextInt(20));
        if (!(log.read(offset, 1 + random.nextInt(20_000), FetchIsolation.LOG_END, true).records
                instanceof LogSlice slice)) {
            return false;
        }
        assertThat(slice.position())
                .isEqualTo(log.store().segments().values().stream()
                        .filter(segment ->
                                segment.log().channel() == slice.inFile().channel())
                        .findFirst()
                        .orElseThrow()
                        .translateOffset(offset)
                        .position);
        int skipped = random.nextInt(slice.sizeInBytes());
        ByteBuffer expected = TestSegment.bytesInFile(slice).position(skipped);
        ByteBuffer copy = ByteBuffer.allocate(expected.remaining() + 7).position(7);
        boolean inMemory = slice.copyFromMemory(skipped, copy);
        if (!inMemory) {
            slice.copy(skipped, copy);
        }
        assertThat(copy).isEqualTo(expected);
        return inMemory;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readsEqualTheFileThroughRollsTruncationsAndWrapArounds(long seed) throws IOException {
        Random random = new Random(seed);
        List<PartitionLog> both = List.of(open(), open());
        int fromMemory = 0;
        for (int step = 0; step < 600; step++) {
            PartitionLog log = both.get(random.nextInt(2));
            switch (random.nextInt(100)) {
                case 0 -> LogFixture.roll(log);
                case 1, 2 -> log.truncateTo(Math.max(log.logStartOffset(), log.logEndOffset() - random.nextInt(10)));
                case 3 -> log.truncateFullyAndStartAt(log.logEndOffset() / 2);
                case 4, 5, 6 -> appendAsFollower(log, random, 2 * ActiveSegmentCache.MAX_KEPT_BYTES);
                default -> appendAsFollower(log, random, 4_000);
            }
            fromMemory += checkRead(log, random) ? 1 : 0;
        }
        assertThat(fromMemory).isBetween(200, 590);
    }

    @Test
    void aReaderNeverGetsWhatAnotherLogWritesOverItsBatches() throws Exception {
        PartitionLog log = open();
        AtomicBoolean done = new AtomicBoolean();
        try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
            Future<?> overwriting = writer.submit(() -> {
                ByteBuffer other = ByteBuffer.allocate(ActiveSegmentCache.MAX_KEPT_BYTES);
                while (!done.get()) {
                    cache.add(TailCache.NONE, 0, 0, other, 0, other.capacity(), true);
                }
            });
            try {
                Random random = new Random(1);
                for (int i = 0; i < 500; i++) {
                    long offset = log.logEndOffset();
                    appendAsFollower(log, random, 5_000);
                    LogSlice slice = read(log, offset, 1 << 20);
                    List<ByteBuffer> copies = new ArrayList<>();
                    ByteBuffer copy = ByteBuffer.allocate(slice.sizeInBytes());
                    while (copies.size() < 20 && slice.copyFromMemory(0, copy)) {
                        copies.add(copy);
                        copy = ByteBuffer.allocate(slice.sizeInBytes());
                    }
                    slice.copy(0, copy);
                    copies.add(copy);
                    assertThat(copies).containsOnly(TestSegment.bytesInFile(slice));
                }
            } finally {
                done.set(true);
            }
            overwriting.get();
        }
    }

    @Test
    void theNewestBatchesAndTheHighWatermarkOfAFollowerAreFoundWithoutTheFile() throws IOException {
        PartitionLog log = open();
        Random random = new Random(1);
        for (int i = 0; i < 20; i++) {
            appendAsFollower(log, random, 100);
        }
        log.updateHighWatermark(log.logEndOffset() - 5);
        ByteBuffer file = TestSegment.bytesInFile(read(log, 0, 1 << 20));
        log.store().active().log().channel().close();

        LogSlice slice = (LogSlice) log.read(10, 1 << 20, FetchIsolation.HIGH_WATERMARK, true).records;
        ByteBuffer copy = ByteBuffer.allocate(slice.sizeInBytes());
        slice.copy(0, copy);

        assertThat(slice.position() + slice.sizeInBytes()).isBetween(file.limit() / 2, file.limit() - 1);
        assertThat(copy).isEqualTo(file.slice(slice.position(), slice.sizeInBytes()));
    }

    @Test
    void aSliceIsRefusedOnceItsLogWasTruncatedEvenIfTheFileHasGrownAgain() throws IOException {
        PartitionLog log = open();
        LogFixture.append(log, "a", "b");
        LogSlice slice = read(log, 1, 1_000);
        log.truncateTo(1);
        LogFixture.append(log, "c", "d");

        assertThatThrownBy(() -> slice.copy(0, ByteBuffer.allocate(slice.sizeInBytes())))
                .hasMessageContaining("truncated");
    }

    @Test
    void aClosedLogAnswersNoReadFromMemory() throws IOException {
        PartitionLog log = open();
        LogFixture.append(log, "a");
        log.refuseWrites();

        assertThatThrownBy(() -> read(log, 0, 1_000)).isInstanceOf(KafkaStorageException.class);
        assertThatThrownBy(() -> read(log, 1, 1_000)).isInstanceOf(KafkaStorageException.class);
    }
}
