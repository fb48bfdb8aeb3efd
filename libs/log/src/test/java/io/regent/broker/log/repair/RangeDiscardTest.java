package io.regent.broker.log.repair;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.RepairableLog;
import io.regent.broker.log.scrub.LogScrubber;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dseed=FIRST -Dseeds=COUNT} chooses other histories of transactions. */
class RangeDiscardTest {
    private static final int CHECKED_BYTE = 40;
    private static final int PRODUCERS = 3;
    private static final int BATCHES = 30;

    @AutoClose
    private RepairableLog own;

    @AutoClose
    private RepairableLog copy;

    private final Multimap<Long, Long> open = ArrayListMultimap.create();
    private final Set<Long> committed = new TreeSet<>();

    @BeforeEach
    void open(@TempDir Path root) {
        own = new RepairableLog(root.resolve("own"));
        copy = new RepairableLog(root.resolve("copy"));
    }

    static LongStream seeds() {
        return Seeds.from(0, 30);
    }

    private void write(long producer) {
        long offset = own.log().logEndOffset();
        own.add(MemoryRecords.withTransactionalRecords(
                offset, Compression.NONE, producer, (short) 0, (int) offset, 5, LogFixture.record("k", "v")));
        open.put(producer, offset);
    }

    private void end(long producer, boolean commits) {
        var marker = new EndTransactionMarker(commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 3);
        own.add(MemoryRecords.withEndTransactionMarker(
                own.log().logEndOffset(), LogFixture.START_MS, 5, producer, (short) 0, marker));
        Collection<Long> ended = open.removeAll(producer);
        if (commits) {
            committed.addAll(ended);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyTransactionKeepsItsOutcomeAlsoOnANewReplica(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < BATCHES; i++) {
            if (random.nextInt(5) < 3) {
                write(random.nextInt(PRODUCERS));
            } else {
                end(random.nextInt(PRODUCERS), random.nextBoolean());
            }
            if (random.nextInt(12) == 0) {
                LogFixture.roll(own.log());
            }
        }
        List.copyOf(open.keySet()).forEach(producer -> end(producer, random.nextBoolean()));
        long first = random.nextLong(own.log().logEndOffset());
        long end = Math.min(own.log().logEndOffset(), first + 1 + random.nextInt(6));
        for (long offset = first; offset < end; offset++) {
            own.flip(offset, CHECKED_BYTE);
            committed.remove(offset);
        }

        // An earlier range may need the markers of a later one. A broker finds that order by its retries.
        for (DamagedRange range : own.findDamage().reversed()) {
            own.discard(range);
        }

        assertOutcomes();
    }

    private void assertOutcomes() throws IOException {
        assertThat(own.findDamage()).isEmpty();
        assertThat(readCommitted(own.log())).isEqualTo(committed);
        for (long base : own.log().store().segments().baseOffsets()) {
            copy.add(own.fetch(base, 1 << 20));
        }
        assertThat(copy.log().lastStableOffset()).isEqualTo(own.log().logEndOffset());
        assertThat(readCommitted(copy.log())).isEqualTo(committed);
        inspect();
        own.restart();
        assertThat(readCommitted(own.log())).isEqualTo(committed);
    }

    private void inspect() {
        LogScrubber.run(own.log(), 0, Long.MAX_VALUE, bytes -> {});
        own.fixture.scheduler.advance(0);
        assertThat(own.log().damage().isSound()).isTrue();
    }

    /** Filters as a consumer does: a producer counts as aborted from an entry's first offset to its next abort. */
    private static Set<Long> readCommitted(PartitionLog log) {
        assertThat(log.lastStableOffset()).isEqualTo(log.logEndOffset());
        Set<Long> offsets = new TreeSet<>();
        for (long base : log.store().segments().baseOffsets()) {
            FetchDataInfo read = log.read(base, 1 << 20, FetchIsolation.TXN_COMMITTED, true);
            Set<Long> aborted = new HashSet<>();
            long previous = -1;
            for (RecordBatch batch : read.records.batches()) {
                for (var entry : read.abortedTransactions.orElseThrow()) {
                    if (previous < entry.firstOffset() && entry.firstOffset() <= batch.lastOffset()) {
                        aborted.add(entry.producerId());
                    }
                }
                previous = batch.lastOffset();
                for (var record : batch) {
                    if (batch.isControlBatch() && ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                        aborted.remove(batch.producerId());
                    } else if (!batch.isControlBatch() && !aborted.contains(batch.producerId())) {
                        offsets.add(record.offset());
                    }
                }
            }
        }
        return offsets;
    }

    @Test
    void aCommitBehindALostAbortDoesNotStandInForALostCommit() throws IOException {
        write(1);
        write(2);
        end(1, true);
        write(1);
        write(1);
        end(1, false);
        write(1);
        end(1, true);
        end(2, true);
        own.flip(2, CHECKED_BYTE);
        own.flip(5, CHECKED_BYTE);
        RangeDiscard.run(own.log(), own.findDamage().getFirst(), own.findDamage(), RangeDiscard.Decider.OPERATOR);
        assertOutcomes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionThatIsOpenAcrossADiscardEndsLaterWithItsOwnOutcome(boolean commits) throws IOException {
        write(1);
        write(2);
        write(1);
        end(2, true);
        committed.remove(1L);
        own.flip(1, CHECKED_BYTE);

        own.discard(own.findDamage().getFirst());

        assertThat(own.log().lastStableOffset()).isZero();
        end(1, commits);
        assertOutcomes();
    }

    @Test
    void aDiscardThatMovesAnOpenTransactionLetsNobodyReadIt() throws IOException {
        own.add(pair(0, 5, 10));
        own.add(pair(2, 5, 1_000));
        write(1);
        own.flip(2, CHECKED_BYTE);
        DamagedRange range = own.findDamage().getFirst();

        own.discard(range);

        // The log still has the position that the transaction had in the replaced segment.
        assertThat(own.log()
                        .read(0, 1 << 20, FetchIsolation.TXN_COMMITTED, true)
                        .records
                        .batches())
                .extracting(RecordBatch::lastOffset)
                .containsExactly(1L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMarkerThatRecoveryHasMissedIsRestoredOnceItsTransactionMustHaveEnded(boolean commits) throws IOException {
        write(1);
        end(1, commits);
        write(2);
        end(2, true);
        own.flip(1, CHECKED_BYTE);
        own.restart();
        DamagedRange range = own.findDamage().getFirst();
        assertThatThrownBy(() -> own.discard(range)).hasMessageContaining("open transaction");
        own.fixture.scheduler.advance(3_600_000);
        own.discard(range);
        own.fixture.scheduler.advance(0);
        inspect();
        assertOutcomes();
    }

    @Test
    void theRangesOfASegmentAreGivenUpOnlyTogetherAndTheirBytesAreKept() throws IOException {
        own.fill(offset -> pair(offset, 5, 10));
        own.flip(2, CHECKED_BYTE);
        DamagedRange first = own.findDamage().getFirst();
        own.flip(12, CHECKED_BYTE);
        assertThatThrownBy(() -> own.discard(first)).hasMessageContaining("further damage");
        assertThatThrownBy(() -> own.discard(first)).hasMessageContaining("12-13");
        assertThat(own.log().dir().list()).noneMatch(name -> name.endsWith(".cleaned"));

        RangeDiscard.run(own.log(), first, own.findDamage(), RangeDiscard.Decider.OPERATOR);

        assertThat(LogFixture.values(own.log(), 0)).hasSize(20);
        assertThat(own.log().dir().list()).contains("discarded-bytes-2-3", "discarded-bytes-12-13");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRangeIsNotGivenUpIfItHoldsSeveralSoundBatchesWithLaterOffsets(int laterBatches) throws IOException {
        own.fill(offset -> pair(offset, 5, 10));
        for (int batch = 0; batch < laterBatches; batch++) {
            // This adds 2,048 to the offset.
            own.flip(18 - 2L * batch, Long.BYTES - 2);
        }
        DamagedRange range = own.findDamage().getFirst();

        if (laterBatches == 1) {
            own.discard(range);
            assertThat(own.findDamage()).isEmpty();
        } else {
            assertThatThrownBy(() -> own.discard(range)).hasMessageContaining("later offsets");
            assertThat(own.findDamage()).containsExactly(range);
        }
    }

    @Test
    void aTruncationIntoADamagedRangeRemovesAllOfThatRangeAndNothingBeforeIt(@TempDir Path dir) throws IOException {
        try (RepairableLog follower = new RepairableLog(dir)) {
            follower.fill(offset -> RepairableLog.pair(offset, 5, 10));
            follower.flip(6, 40);
            follower.flip(8, 40);
            assertThat(follower.findDamage()).extracting(DamagedRange::offsets).containsExactly("6-9");

            follower.log().truncateTo(8);

            assertThat(follower.log().logEndOffset()).isEqualTo(6);
            assertThat(LogFixture.values(follower.log(), 0)).hasSize(6);
            assertThat(follower.findDamage()).isEmpty();
        }
    }

    @Test
    void aBatchWithAWrongEpochGetsTheRightOne() throws IOException {
        own.fill(offset -> pair(offset, 5, 10));
        byte[] sound = Files.readAllBytes(own.fileOf(0));
        own.flip(6, Records.LOG_OVERHEAD);
        own.discard(own.findDamage().getFirst());
        assertThat(own.fileOf(0)).hasBinaryContent(sound);
        assertThat(own.findDamage()).isEmpty();
    }
}
