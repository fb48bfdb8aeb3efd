package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.regent.broker.log.files.LogListing;
import io.regent.common.Invariant;
import io.regent.testing.Seeds;
import io.regent.testing.Violates;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kafka's {@link ProducerStateManager} is the judge of random histories. {@code -Dseeds=N} runs more of them. */
class ProducerStatesTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final int PRODUCERS = 6;
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path temp;

    static LongStream seeds() {
        return Seeds.from(0, 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyStepLeavesTheSameStateAndSnapshotsAsInKafka(long seed) throws IOException {
        History history = new History(temp, seed);
        for (int step = 0; step < 500; step++) {
            history.step();
            history.compare();
        }
    }

    @Test
    @Violates("Only an open transaction can end")
    void aViolationFailsOneAppendAndTheLogRebuildsItsProducers() {
        PartitionLog log = new LogFixture(temp).open(LogFixture.config());
        LogFixture.append(log, idempotent(0));
        log.producers().active().get(7L).setCurrentTxnFirstOffset(0);
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                LogFixture.START_MS, 7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));

        assertThatThrownBy(() -> log.appendAsLeader(
                        marker, LogFixture.EPOCH, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL))
                .isInstanceOf(Invariant.Violation.class);

        assertThat(LogFixture.append(log, idempotent(1)).firstOffset()).isEqualTo(1);
        log.close();
    }

    @Test
    void theRecordsReplaceASnapshotThatWasRemovedAfterTheStart() throws IOException {
        LogFixture fixture = new LogFixture(temp);
        PartitionLog stopped = fixture.open(LogFixture.config());
        LogFixture.append(stopped, idempotent(0));
        stopped.close();
        PartitionLog log = fixture.open(LogFixture.config());
        LogFixture.append(log, idempotent(1));
        Files.delete(LogFileUtils.producerSnapshotFile(fixture.dir, 1).toPath());

        log.truncateTo(1);

        assertThat(log.producers().active().get(7L).lastSeq()).isZero();
        log.close();
    }

    private static MemoryRecords idempotent(int sequence) {
        return LogFixture.idempotent(7, 0, sequence, LogFixture.record("k", "v"));
    }

    /** Applies the same random steps to both classes, each of which has a directory of its own. */
    private static final class History {
        private final Random random;
        private final LogFixture fixture;
        private final TreeMap<Long, RecordBatch> log = new TreeMap<>();
        private File regentDir;
        private File kafkaDir;
        private ProducerStates regent;
        private ProducerStateManager kafka;
        private long start;
        private long end;

        History(Path temp, long seed) throws IOException {
            random = new Random(seed);
            fixture = new LogFixture(temp);
            regentDir = Files.createDirectory(temp.resolve("a")).toFile();
            kafkaDir = Files.createDirectory(temp.resolve("b")).toFile();
            restartOnEachOthersFiles();
        }

        @SuppressWarnings("DistinctVarargsChecker") // Each call draws another random offset.
        void step() throws IOException {
            switch (random.nextInt(50)) {
                case 0, 1, 2, 3, 4, 5 ->
                    assertThat(regent.takeSnapshot())
                            .isEqualTo(kafka.takeSnapshot(false).isPresent());
                case 6, 7, 8, 9 -> {
                    long highWatermark = end - random.nextInt(8);
                    kafka.onHighWatermarkUpdated(highWatermark);
                    regent.transactions().dropDecidedBelow(highWatermark);
                }
                case 10 -> expire();
                case 11 -> truncateTo(Math.max(anyOffset(), anyOffset()));
                case 12 -> restartOnEachOthersFiles();
                case 13 -> damageLatestSnapshot();
                case 14 -> deleteSnapshots();
                case 15 -> raiseLogStart();
                default -> write();
            }
        }

        void compare() {
            assertThat(describe(regent.activeProducers())).isEqualTo(describe(kafka.activeProducers()));
            assertThat(regent.producerIdCount()).isEqualTo(kafka.producerIdCount());
            assertThat(regent.isEmpty()).isEqualTo(kafka.isEmpty());
            assertThat(regent.endOffset()).isEqualTo(kafka.mapEndOffset());
            assertThat(regent.transactions().firstUnstable()).isEqualTo(kafka.firstUnstableOffset());
            assertThat(new LogProducers(this, regent).firstUndecidedOffset()).isEqualTo(kafka.firstUndecidedOffset());
            assertThat(regent.snapshots().latestOffset()).isEqualTo(kafka.latestSnapshotOffset());
            assertThat(regentDir.list()).containsExactlyInAnyOrder(kafkaDir.list());
        }

        private static String describe(Map<Long, ProducerStateEntry> producers) {
            return new TreeMap<>(producers).toString();
        }

        /** Returns the start of a batch, or the log end. */
        private long anyOffset() {
            return Optional.ofNullable(log.ceilingKey(random.nextLong(start, end + 1)))
                    .orElse(end);
        }

        /** Mostly returns the expected value, and sometimes one of its neighbours. */
        private int near(int expected) {
            return Math.max(0, expected + (random.nextInt(6) == 0 ? random.nextInt(-1, 2) : 0));
        }

        private void write() {
            long id = random.nextInt(PRODUCERS);
            ProducerStateEntry last = kafka.lastEntry(id).orElse(ProducerStateEntry.empty(id));
            short epoch = (short) near(last.producerEpoch());
            long nowMs = fixture.time.milliseconds() - random.nextInt(2);
            boolean isTransactional = id >= 2;
            if (isTransactional && random.nextInt(3) == 0) {
                var type = random.nextBoolean() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
                var marker = new EndTransactionMarker(type, near(last.coordinatorEpoch()));
                append(
                        MemoryRecords.withEndTransactionMarker(end, nowMs, 0, id, epoch, marker)
                                .firstBatch(),
                        AppendOrigin.COORDINATOR);
                return;
            }
            int sequence = near(epoch == last.producerEpoch() ? last.lastSeq() + 1 : 0);
            SimpleRecord[] records = new SimpleRecord[random.nextInt(1, 4)];
            Arrays.fill(records, LogFixture.record(nowMs, "k", "v"));
            MemoryRecords batch = isTransactional
                    ? MemoryRecords.withTransactionalRecords(end, Compression.NONE, id, epoch, sequence, 0, records)
                    : MemoryRecords.withIdempotentRecords(end, Compression.NONE, id, epoch, sequence, 0, records);
            for (int attempts = random.nextInt(3); attempts > 0; attempts--) {
                int attempted = near(sequence);
                kafka.maybeCreateVerificationStateEntry(id, attempted, epoch);
                regent.startVerification(id, attempted, epoch);
            }
            append(batch.firstBatch(), AppendOrigin.CLIENT);
            kafka.clearVerificationStateEntry(id);
            regent.clearVerification(id);
        }

        private void append(RecordBatch batch, AppendOrigin origin) {
            var position = Optional.of(new LogOffsetMetadata(batch.baseOffset(), 0, log.size()));
            ProducerAppendInfo expected = kafka.prepareUpdate(batch.producerId(), origin);
            ProducerAppendInfo actual = regent.prepareUpdate(batch.producerId(), origin);
            Optional<CompletedTxn> ended;
            try {
                ended = expected.append(batch, position);
            } catch (ApiException refusal) {
                assertThat(catchThrowable(() -> actual.append(batch, position))).hasToString(refusal.toString());
                return;
            }
            assertThat(actual.append(batch, position)).isEqualTo(ended);
            kafka.update(expected);
            regent.update(actual);
            ended.ifPresent(transaction -> {
                assertThat(regent.lastStableOffset(transaction)).isEqualTo(kafka.lastStableOffset(transaction));
                kafka.completeTxn(transaction);
                regent.completeTxn(transaction);
            });
            log.put(batch.baseOffset(), batch);
            end = batch.nextOffset();
            kafka.updateMapEndOffset(end);
            regent.setEndOffset(end);
        }

        /** Regent also wants to have seen a producer idle, so it first gets a check that can expire nobody. */
        private void expire() {
            regent.removeExpiredProducers(0);
            fixture.time.sleep(12 * HOUR_MS * random.nextInt(1, 3) - random.nextInt(2));
            kafka.removeExpiredProducers(fixture.time.milliseconds());
            regent.removeExpiredProducers(fixture.time.milliseconds());
        }

        private void truncateTo(long offset) throws IOException {
            end = offset;
            log.tailMap(end).clear();
            // At time 0, Kafka expires nobody while it reads a snapshot. Regent does that after the replay.
            kafka.truncateAndReload(start, end, 0);
            regent.truncateAndReload(start, end, snapshot -> false);
            compare();
            for (RecordBatch batch :
                    new ArrayList<>(log.tailMap(kafka.mapEndOffset()).values())) {
                append(batch, AppendOrigin.REPLICATION);
            }
        }

        private void restartOnEachOthersFiles() throws IOException {
            File writtenByRegent = regentDir;
            regentDir = kafkaDir;
            kafkaDir = writtenByRegent;
            regent = new ProducerStates(PARTITION, LogListing.of(regentDir), fixture.environment);
            kafka = new ProducerStateManager(
                    PARTITION, kafkaDir, 900_000, fixture.environment.producerConfig(), fixture.time);
            truncateTo(end);
        }

        /** Flips a bit, or changes the length. Half of the damage is in the header. */
        private void damageLatestSnapshot() throws IOException {
            if (kafka.latestSnapshotOffset().isEmpty()) {
                return;
            }
            long offset = kafka.latestSnapshotOffset().getAsLong();
            byte[] bytes = Files.readAllBytes(regent.snapshots().fileAt(offset).toPath());
            int position = random.nextInt(random.nextBoolean() ? 10 : bytes.length + 50);
            if (position < bytes.length && random.nextBoolean()) {
                bytes[position] ^= (byte) (1 << random.nextInt(8));
            } else {
                bytes = Arrays.copyOf(bytes, position);
            }
            for (File dir : List.of(regentDir, kafkaDir)) {
                Files.write(LogFileUtils.producerSnapshotFile(dir, offset).toPath(), bytes);
            }
            restartOnEachOthersFiles();
        }

        private void deleteSnapshots() throws IOException {
            long oldest = kafka.oldestSnapshotOffset().orElse(start);
            if (random.nextBoolean()) {
                List<Long> baseOffsets = List.of(oldest, anyOffset(), anyOffset());
                kafka.removeStraySnapshots(baseOffsets);
                regent.snapshots().deleteStrays(baseOffsets);
            } else {
                assertThat(regent.snapshots().retire(oldest).isPresent())
                        .isEqualTo(
                                kafka.removeAndMarkSnapshotForDeletion(oldest).isPresent());
            }
        }

        private void raiseLogStart() throws IOException {
            if (random.nextInt(4) > 0) {
                start = anyOffset();
                kafka.onLogStartOffsetIncremented(start);
                regent.startAt(start);
            } else {
                start = end + random.nextInt(10);
                kafka.truncateFullyAndStartAt(start);
                regent.truncateFullyAndStartAt(start);
                compare();
                truncateTo(start);
            }
        }
    }
}
