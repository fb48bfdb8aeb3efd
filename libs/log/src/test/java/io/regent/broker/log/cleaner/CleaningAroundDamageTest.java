package io.regent.broker.log.cleaner;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SpoiledBatch;
import io.regent.broker.log.SpoiledBatch.Flaw;
import io.regent.broker.log.manager.ManagedLogs;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CleaningAroundDamageTest {
    private static final TopicPartition ACCOUNTS = new TopicPartition("accounts", 0);
    private static final long PRODUCER = 7;

    private ManagedLogs logs;
    private PartitionLog log;
    private int sequence;

    @BeforeEach
    void start(@TempDir Path temp) {
        logs = new ManagedLogs(temp, new FakeTime(LogFixture.START_MS));
        logs.topicConfig.putAll(Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "1",
                "index.interval.bytes",
                "1",
                "segment.index.bytes",
                "4096"));
        logs.brokerConfig.put("log.cleaner.io.buffer.size", "1024");
        open();
    }

    private void open() {
        logs.start();
        log = logs.log(ACCOUNTS);
    }

    @AfterEach
    void stop() {
        assertThat(logs.manager.liveLogDirs()).hasSize(2);
        assertThat(logs.manager.cleaner().warnings("broker 1")).isEmpty();
        logs.close();
    }

    @Test
    void flippedBitsGetNoValidChecksumAndDeleteNoOtherKey() throws IOException {
        segment("account0=100");
        append(log, LogFixture.batch(entry("account1=555"), entry("account5=1000"), entry("other=1")));
        segment();
        segment("other=2");
        SpoiledBatch batch = new SpoiledBatch(log, 1)
                .replacing("account1".getBytes(UTF_8), "account0".getBytes(UTF_8))
                .replacing("1000".getBytes(UTF_8), "9000".getBytes(UTF_8));

        clean();
        assertThat(readable()).containsExactly("account0=100", "damage 1-3", "other=2");

        batch.repair();
        clean();
        assertThat(readable()).containsExactly("account0=100", "account1=555", "account5=1000", "other=2");
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedSegmentAndLaterTombstonesStayUntilTheRepair(Flaw flaw) throws IOException {
        segment("a=1", "b=1", "early=");
        segment("a=2", "deleted=1", "c=1");
        segment("b=2", "deleted=", "b=3");
        SpoiledBatch batch = new SpoiledBatch(log, 3).with(flaw);
        byte[] damaged = batch.fileBytes();

        expire();
        assertThat(batch.fileBytes()).isEqualTo(damaged);
        assertThat(log.damage().ranges()).extracting(DamagedRange::firstOffset).containsExactly(3L);

        batch.repair();
        assertThat(readable()).containsExactly("a=1", "a=2", "deleted=1", "c=1", "deleted=", "b=3");
        clean();
        assertThat(readable()).containsExactly("a=2", "c=1", "deleted=", "b=3");
        expire();
        assertThat(readable()).containsExactly("a=2", "c=1", "b=3");
    }

    @Test
    void aCleanSegmentThatWasSparedLosesItsOldValuesAfterARestart() throws IOException {
        segment("a=1", "b=1");
        clean();
        SpoiledBatch batch = new SpoiledBatch(log, 1).with(Flaw.VALUE);
        segment("a=");
        expire();
        assertThat(readable()).containsExactly("a=1", "damage 1-1", "a=");

        batch.repair();
        logs.close();
        open();
        expire();
        assertThat(readable()).containsExactly("b=1");
    }

    @Test
    void anEndThatWasCutDuringAStopIsNotTakenForAGap() throws IOException {
        segment("a=1", "b=1", "c=1");
        segment("a=2");
        SpoiledBatch batch = new SpoiledBatch(log, 2);
        logs.close();
        batch.with(Flaw.CUT);
        open();

        clean();
        assertThat(readable()).containsExactly("a=1", "b=1", "damage 2-2", "a=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".index", ".timeindex"})
    void anOpenFileThatHasVanishedIsWrittenAgain(String suffix) throws IOException {
        segment("a=1", "b=1", "a=2");
        log.flush();
        Files.delete(firstFile(suffix));

        clean();
        assertThat(readable()).containsExactly("b=1", "a=2");
        assertThat(firstFile(suffix)).exists();
    }

    @Test
    void aWrongOffsetIndexHidesNoKey() throws IOException {
        segment("old=1", "a=1", "a=2", "b=1");
        deleteBelow(1);
        int last = log.offsetMetadata(3).relativePositionInSegment;
        Files.write(
                firstFile(".index"),
                ByteBuffer.allocate(8).putInt(1).putInt(last).array(),
                StandardOpenOption.WRITE);

        clean();
        assertThat(readable()).containsExactly("a=2", "b=1");
    }

    @Test
    void damageBelowTheLogStartHoldsNothing() throws IOException {
        segment("old=1", "a=1", "a=", "b=1");
        new SpoiledBatch(log, 0).with(Flaw.VALUE);
        log.verify(0, 0);
        deleteBelow(1);

        expire();
        assertThat(readable()).containsExactly("b=1");
    }

    @Test
    void batchesThatGrowBeyondTheBufferLoseNoSuccessor() throws IOException {
        String[] tombstones =
                IntStream.range(100, 130).mapToObj(key -> key + "=").toArray(String[]::new);
        segment(tombstones);
        // The timestamps become longer, since they are relative to the delete horizon.
        logs.time.sleep(1L << 40);

        clean();
        assertThat(readable()).containsExactly(tombstones);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 9, 17, 25})
    void aDamagedTransactionIndexDecidesNothing(int position) throws IOException {
        inTransaction("a=committed");
        end(ControlRecordType.COMMIT);
        inTransaction("a=aborted");
        end(ControlRecordType.ABORT);
        segment();
        byte[] index = Files.readAllBytes(firstFile(".txnindex"));
        index[position] ^= 2;
        Files.write(firstFile(".txnindex"), index);

        clean();
        assertThat(readable()).containsExactly("a=committed", "COMMIT", "ABORT");
    }

    @Test
    void transactionsThatCrossADamagedSegmentKeepTheirOutcomes() throws IOException {
        inTransaction("a=committed");
        segment();
        end(ControlRecordType.COMMIT);
        inTransaction("a=aborted");
        segment();
        end(ControlRecordType.ABORT);
        inTransaction("b=1");
        inTransaction("b=2");
        end(ControlRecordType.COMMIT);
        segment();
        SpoiledBatch marker = new SpoiledBatch(log, 1).with(Flaw.VALUE);

        expire();
        assertThat(readable()).containsExactly("a=committed", "damage 1-1", "a=aborted", "ABORT", "b=2", "COMMIT");
        assertThat(log.abortedTransactions(0, 7)).containsExactly(new AbortedTxn(PRODUCER, 2, 3, 4));

        marker.repair();
        expire();
        assertThat(readable()).containsExactly("a=committed", "COMMIT", "b=2", "COMMIT");
    }

    @Test
    void cleaningStopsBeforeDoubtfulTransactionsUntilTheyAreTrusted() throws IOException {
        segment("a=1", "a=2");
        inTransaction("a=3");
        end(ControlRecordType.COMMIT);
        segment();
        log.damage().doubtTransactionsFrom(2);

        clean();
        assertThat(readable()).containsExactly("a=2", "a=3", "COMMIT");

        log.damage().trustTransactions();
        clean();
        assertThat(readable()).containsExactly("a=3", "COMMIT");
    }

    private Path firstFile(String suffix) {
        return log.dir().toPath().resolve("0".repeat(20) + suffix);
    }

    private void deleteBelow(long offset) {
        log.updateHighWatermark(log.logEndOffset());
        log.maybeIncrementLogStartOffset(offset, LogStartOffsetIncrementReason.ClientRecordDeletion);
    }

    private static SimpleRecord entry(String text) {
        String[] parts = text.split("=", -1);
        return record(parts[0], parts[1].isEmpty() ? null : parts[1]);
    }

    private void segment(String... entries) {
        for (String each : entries) {
            append(log, LogFixture.batch(entry(each)));
        }
        LogFixture.roll(log);
    }

    private void inTransaction(String text) {
        append(
                log,
                MemoryRecords.withTransactionalRecords(Compression.NONE, PRODUCER, (short) 0, sequence++, entry(text)));
    }

    private void end(ControlRecordType type) {
        log.appendAsLeader(
                MemoryRecords.withEndTransactionMarker(
                        LogFixture.START_MS, PRODUCER, (short) 0, new EndTransactionMarker(type, 0)),
                LogFixture.EPOCH,
                AppendOrigin.COORDINATOR,
                VerificationGuard.SENTINEL);
    }

    private void clean() {
        log.updateHighWatermark(log.logEndOffset());
        for (int round = 0; round < 3; round++) {
            logs.manager.cleaner().cleanDue();
        }
        assertThat(logs.manager.cleaner().cleanDue())
                .as("the cleaner finds more work")
                .isFalse();
    }

    /** Runs enough passes to remove every tombstone and marker that may go. */
    private void expire() {
        for (int pass = 0; pass < 3; pass++) {
            segment("filler=1");
            logs.time.sleep(10);
            clean();
        }
    }

    private List<String> readable() throws IOException {
        List<String> found = new ArrayList<>();
        for (long offset = log.logStartOffset(); offset < log.logEndOffset(); ) {
            try {
                log.verify(offset, 1);
                RecordBatch batch = log.read(offset, 1, FetchIsolation.LOG_END, true)
                        .records
                        .batches()
                        .iterator()
                        .next();
                batch.forEach(each -> found.add(
                        batch.isControlBatch()
                                ? ControlRecordType.parse(each.key()).name()
                                : Utils.utf8(each.key()) + "=" + (each.hasValue() ? Utils.utf8(each.value()) : "")));
                offset = batch.nextOffset();
            } catch (DamagedRecordsException e) {
                found.add("damage " + e.range().offsets());
                offset = e.range().endOffset();
            }
        }
        found.remove("filler=1");
        return found;
    }
}
