package io.regent.broker.log.scrub;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.FutureLog;
import io.regent.broker.log.manager.ManagedLogs;
import io.regent.broker.log.segment.BadSectorReader;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentTruncation;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.testing.Seeds;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In a history, "a" is a record of producer a, "A" is its commit, "A!" is its abort, and a bar rolls the segment. */
class LogScrubberTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** The segments begin at the offsets 0, 4 and 10. */
    private static final String HISTORY = "a A a b | c a A! a C! A | a A! B! a A";

    @TempDir
    Path root;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private ManagedLogs logs;

    @BeforeEach
    void start() {
        logs = new ManagedLogs(root, time);
        logs.topicConfig.putAll(Map.of("index.interval.bytes", "1", "segment.index.bytes", "12000"));
        logs.start();
    }

    @AfterEach
    void close() {
        assertThat(logs.manager.liveLogDirs()).hasSize(2);
        logs.close();
    }

    enum Harm {
        FLIPPED,
        CUT,
        EMPTIED,
        DELETED
    }

    @ParameterizedTest
    @EnumSource
    void eachIndexIsRebuiltWhileTheLogTakesRecords(Harm harm) throws IOException {
        write(HISTORY);
        for (long segment : List.of(4L, 10L)) {
            for (String suffix : List.of(".index", ".timeindex", ".txnindex")) {
                Path file = file(segment, suffix);
                byte[] start = Arrays.copyOf(Files.readAllBytes(file), 32);
                // A cut between two entries shows only against the mapping.
                var _ = log().store().segments().get(segment).orElseThrow().offsetIndex();
                switch (harm) {
                    case FLIPPED -> flip(file, 7, 0);
                    case CUT -> SegmentTruncation.truncateFile(file.toFile(), 24);
                    case EMPTIED -> SegmentTruncation.truncateFile(file.toFile(), 0);
                    case DELETED -> Files.delete(file);
                }
                LogScrubber.run(log(), segment, segment + 1, bytes -> {});

                assertThat(Files.readAllBytes(file)).as("%s", file).startsWith(start);
                write("a A!");
            }
        }
        assertSurvivesCrash(4 + 6);
    }

    @Test
    void eachFieldOfAnAbortIsVerifiedEvenIfItsTransactionBeganBeforeTheInspection() throws IOException {
        write(HISTORY);
        Path file = file(4, ".txnindex");
        byte[] right = Files.readAllBytes(file);
        int[][] bytesAndBits = {
            {1, 0}, {9, 0}, {10, 7}, {17, 0}, {17, 1}, {17, 2}, {25, 0}, {25, 1}, {24, 0}, {33, 2}, {26, 7}, {51, 2}
        };
        for (int[] place : bytesAndBits) {
            flip(file, place[0], place[1]);
            LogScrubber.run(log(), 4, 5, bytes -> {});
            assertThat(file).as(Arrays.toString(place)).hasBinaryContent(right);
        }
        Files.write(file, right, StandardOpenOption.APPEND);
        inspect();
        assertThat(file).hasBinaryContent(right);
    }

    @Test
    void anInspectionFollowsItsOpenTransactionsAndCatchesUpWithAppends() throws IOException {
        write(HISTORY);
        flip(file(10, ".txnindex"), 51, 2);
        AtomicInteger aborts = new AtomicInteger(4);

        LogScrubber.run(log(), 0, 4, bytes -> {
            write("c C!");
            aborts.incrementAndGet();
        });

        assertSurvivesCrash(aborts.get());
    }

    @Test
    void aTransactionIndexBehindDamageIsDoubtedOnlyIfItIsWrongAndRebuiltAfterTheRepair() throws IOException {
        write(HISTORY);
        flip(file(4, ".log"), 200, 0);
        inspect();
        assertThat(log().damage().ranges()).extracting(DamagedRange::offsets).containsExactly("6-6");
        assertThat(log().damage().doubtfulTransactions()).isEmpty();

        Files.delete(file(10, ".txnindex"));
        inspect();
        assertThat(file(10, ".txnindex")).doesNotExist();
        assertThat(log().damage().doubtfulTransactions()).hasValue(3);

        flip(file(4, ".log"), 200, 0);
        inspect();
        assertSurvivesCrash(4);
    }

    @Test
    void theIndexesThatProveACutEndStay() throws IOException {
        write(HISTORY);
        int position = log().offsetMetadata(8).relativePositionInSegment;
        Path file = file(4, ".log");
        logs.close();
        SegmentTruncation.truncateFile(file.toFile(), position);
        logs.start();

        assertNothingIsRebuilt();
        assertThat(log().damage().ranges()).extracting(DamagedRange::offsets).containsExactly("8-9");
    }

    @Test
    void aPageThatCannotBeReadIsADamagedRange() throws IOException {
        for (int i = 0; i < 5; i++) {
            append(log(), "v".repeat(3000));
        }
        LogSegment segment = log().store().active();
        SegmentWalk walk = new SegmentWalk(
                BadSectorReader.thorough((target, position) -> {
                    if (position < 8192 && position + target.remaining() > 4096) {
                        throw new IOException("Input/output error");
                    }
                    return segment.log().channel().read(target, position);
                }),
                log().store().extentOf(segment));

        assertThat(walk.next()).isInstanceOf(SegmentWalk.Sound.class);
        assertThat(((DamagedRange) walk.next()).offsets()).isEqualTo("1-2");
        assertThat(walk.next()).isInstanceOf(SegmentWalk.Sound.class);
    }

    /** The log changes in the middle of the inspection's reads, as it does on other threads. */
    @Test
    void noChangeOfTheLogRaisesAnAlarm() {
        logs.topicConfig.putAll(Map.of(
                "cleanup.policy",
                "compact,delete",
                "delete.retention.ms",
                "1",
                "min.cleanable.dirty.ratio",
                "0",
                "segment.bytes",
                "1000",
                "file.delete.delay.ms",
                "0"));
        long seed = Seeds.first(1);
        Random random = new Random(seed);
        for (int round = 0; round < Seeds.count(60); round++) {
            for (int i = 0; i < 12; i++) {
                write(List.of("a", "b", "c", "a", "b", "A", "B", "C", "A!", "B!", "C!")
                        .get(random.nextInt(11)));
            }
            PartitionLog log = log();
            Map<FileRecords, LogSegment> before = new HashMap<>();
            log.store().segments().values().forEach(segment -> before.put(segment.log(), segment));
            AtomicInteger readsLeft = new AtomicInteger(random.nextInt(log.numberOfSegments()));
            IntConsumer changing = bytes -> {
                if (readsLeft.getAndDecrement() == 0) {
                    change(random);
                    log.store().segments().values().forEach(segment -> before.putIfAbsent(segment.log(), segment));
                }
            };
            try {
                LogScrubber.run(
                        log,
                        random.nextLong(log.logEndOffset()),
                        Long.MAX_VALUE,
                        new LogScrubber.Reading(random.nextBoolean(), random.nextBoolean(), changing, offset -> {}));
            } catch (KafkaStorageException e) {
                assertThat(log.store().status().isReadable()).as("%s", e).isFalse();
            }
            assertThat(log.store().segments().values())
                    .as("seed %d, round %d", seed, round)
                    .isSubsetOf(before.values());
            assertNothingIsRebuilt();
            assertThat(log.damage().rangesAndDoubts()).isEmpty();
            assertThat(log().damage().isSound()).isTrue();
        }
    }

    private void change(Random random) {
        long offset = random.nextLong(log().logStartOffset(), log().logEndOffset() + 1);
        switch (random.nextInt(12)) {
            case 0, 1 -> logs.manager.truncateTo(Map.of(ORDERS, Math.max(offset, log().logEndOffset() - 9)));
            case 2 -> {
                log().maybeIncrementLogStartOffset(offset, LogStartOffsetIncrementReason.ClientRecordDeletion);
                log().deleteOldSegments();
            }
            case 3, 4 -> move();
            case 5 -> logs.manager.deleteAsync(List.of(ORDERS));
            case 6 -> log().maintenance().seal().publish();
            default -> logs.manager.cleaner().cleanDue();
        }
        write("c");
        logs.scheduler.advance(1);
    }

    private void move() {
        FutureLog copy = logs.manager
                .moves()
                .begin(ORDERS, logs.dir(log().logDir().endsWith("a") ? "b" : "a"))
                .orElseThrow();
        for (int segments = log().numberOfSegments(); segments >= 0; segments--) {
            copy.copy(log(), 1 << 20);
        }
        copy.flush();
        assertThat(logs.manager.moves().finish(copy, 1 << 20)).isPresent();
    }

    private void assertSurvivesCrash(int aborts) {
        assertThat(log().damage().isSound()).isTrue();
        assertNothingIsRebuilt();
        List<AbortedTxn> before = log().abortedTransactions(0, Long.MAX_VALUE);
        logs.crash();
        logs.start();
        assertThat(log().abortedTransactions(0, Long.MAX_VALUE)).hasSize(aborts).isEqualTo(before);
        assertNothingIsRebuilt();
    }

    private void assertNothingIsRebuilt() {
        List<LogSegment> before = List.copyOf(log().store().segments().values());
        inspect();
        assertThat(log().store().segments().values()).containsExactlyElementsOf(before);
    }

    private void inspect() {
        LogScrubber.run(log(), 0, Long.MAX_VALUE, bytes -> {});
    }

    private PartitionLog log() {
        return logs.log(ORDERS);
    }

    private void write(String history) {
        for (String word : history.split(" ", -1)) {
            time.sleep(1);
            long offset = log().logEndOffset();
            char producer = Character.toLowerCase(word.charAt(0));
            var marker = new EndTransactionMarker(
                    word.endsWith("!") ? ControlRecordType.ABORT : ControlRecordType.COMMIT, 0);
            if (word.equals("|")) {
                LogFixture.roll(log());
            } else if (producer == word.charAt(0)) {
                log().appendAsFollower(
                                MemoryRecords.withTransactionalRecords(
                                        offset,
                                        Compression.NONE,
                                        producer,
                                        (short) 0,
                                        (int) offset,
                                        0,
                                        record(time.milliseconds(), "k" + offset % 7, "v")),
                                0);
            } else {
                log().appendAsFollower(
                                MemoryRecords.withEndTransactionMarker(
                                        offset, time.milliseconds(), 0, producer, (short) 0, marker),
                                0);
            }
        }
        log().updateHighWatermark(log().logEndOffset());
    }

    private Path file(long segment, String suffix) {
        return log().dir().toPath().resolve("%020d%s".formatted(segment, suffix));
    }

    private static void flip(Path path, int position, int bit) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int flipped = file.read() ^ (1 << bit);
            file.seek(position);
            file.write(flipped);
        }
    }
}
