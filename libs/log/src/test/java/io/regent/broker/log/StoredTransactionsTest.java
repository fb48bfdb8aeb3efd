package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.record;
import static io.regent.broker.log.LogFixture.roll;
import static org.apache.kafka.common.record.ControlRecordType.ABORT;
import static org.apache.kafka.common.record.ControlRecordType.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.manager.ManagedLogs;
import io.regent.broker.log.power.InMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction keeps its outcome through copying, truncation, compaction and recovery. */
class StoredTransactionsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final Map<Long, Integer> sequences = new HashMap<>();
    private ManagedLogs logs;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir(factory = InMemory.class) Path root) {
        logs = new ManagedLogs(root, time);
        logs.topicConfig.putAll(Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "10",
                "index.interval.bytes",
                "1",
                "segment.index.bytes",
                "65536"));
        start();
    }

    private void start() {
        logs.start();
        log = logs.log(ORDERS);
        commitAll();
    }

    @AfterEach
    void close() {
        logs.close();
    }

    @Test
    void theIndexDoesNotDependOnHowBatchesAreGroupedIntoAppends() throws IOException {
        abortTwiceAndCommit();
        write(2, "long", "committed");
        transaction(1, "c", "aborted", ABORT);
        end(2, COMMIT);

        for (int fetchBytes = 1; fetchBytes < log.sizeInBytes() + 70; fetchBytes += 70) {
            assertThat(indexOf(copy(fetchBytes)))
                    .as("with fetches of %d bytes", fetchBytes)
                    .hasSameBinaryContentAs(indexOf(log));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFetchReadsNoMoreOfTheIndexesWithTenTimesTheSegments(boolean hasOldIndex) throws IOException {
        abortTwiceAndCommit();
        if (hasOldIndex) {
            OldTransactionIndexes.raiseStableOffsets(indexOf(log), marker -> 6);
        }
        long[] reads = new long[2];
        for (int round = 0; round < reads.length; round++) {
            while (log.numberOfSegments() < (round == 0 ? 10 : 100)) {
                roll(log);
                abortTwiceAndCommit();
            }
            Runnable fetch = () -> assertThat(abortsInFetch(2, 1)).containsExactly(2L);
            // The first measurement loads classes.
            Costs.reads(fetch);
            reads[round] = Costs.reads(fetch) - Costs.reads(() -> log.read(2, 1, FetchIsolation.LOG_END, true));
        }

        // The index takes one read, and so does the header that confirms the end of the fetch.
        System.out.println("Reads with 10 and 100 segments: " + Arrays.toString(reads));
        assertThat(reads[1]).isEqualTo(reads[0]).isEqualTo(2);
    }

    @Test
    void aFetchThatCompactionOvertakesKnowsOfTheAbort() throws IOException {
        write(1, "a", "aborted");
        roll(log);
        end(1, ABORT);
        commitAll();
        PausingSegment.firstOf(log).beforeIndex(this::compact);

        assertThat(abortsInFetch(0, 1)).containsExactly(0L);
    }

    @Test
    void theCleanerRemovesAbortedRecordsBehindAStableOffsetThatATruncationHasLeft() throws IOException {
        append(log, batch(record("b", "valid")));
        abortTwiceAndCommit();
        OldTransactionIndexes.raiseStableOffsets(indexOf(log), marker -> 7);
        logs.manager.truncateTo(Map.of(ORDERS, 7L));

        compact();

        assertThat(stored("b")).containsExactly("valid");
    }

    @Test
    void theCleanerRestoresTheLostEntryOfAnAbortWhoseMarkerRemains() throws IOException {
        transaction(1, "a", "aborted", ABORT);
        log.store().active().txnIndex().reset();

        compact();
        assertThat(abortsInFetch(0, 1)).containsExactly(0L);
        compact();
        assertThat(stored("a")).isEmpty();
    }

    @Test
    void aPassThatBeginsBehindAnAbortAppliesTheProducersNextTombstone() {
        transaction(1, "other", "aborted", ABORT);
        append(log, batch(record("a", "deleted")));
        transaction(1, "a", null, COMMIT);
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);

        compact();
        compact();

        assertThat(stored("a")).isEmpty();
    }

    @Test
    void aSnapshotDoesNotReopenATransactionThatWasCompactedAway() throws IOException {
        logs.manager.updateConfig(ORDERS.topic(), withSmallSegments());
        append(log, batch(record("first", "x".repeat(600))));
        write(1, "a", "aborted");
        append(log, batch(record("second", "x".repeat(600))));
        Path index = log.store().active().offsetIndexFile().toPath();
        end(1, ABORT);
        expireProducers();
        for (int pass = 0; pass < 3; pass++) {
            compact();
        }

        logs.close();
        Files.delete(index);
        start();

        assertThat(log.lastStableOffset()).isEqualTo(log.logEndOffset());
    }

    @Test
    void anOpenTransactionSurvivesTheRebuildOfAnIndexBelowTheLogStart() throws IOException {
        append(log, batch(record("a", "deleted")));
        Path index = log.store().active().offsetIndexFile().toPath();
        roll(log);
        append(log, batch(record("b", "deleted")));
        write(1, "c", "open");
        commitAll();
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);

        logs.close();
        Files.delete(index);
        start();

        assertThat(log.lastStableOffset()).isEqualTo(2);
    }

    @Test
    void theCleanerKeepsAProducersLastBatchBelowTheHighWatermark() throws IOException {
        transaction(1, "a", "aborted", ABORT);
        roll(log);
        write(1, "b", "truncated");
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();

        logs.manager.truncateTo(Map.of(ORDERS, 2L));

        assertThat(copy(1_000).producers().active().get(1L).lastSeq()).isZero();
    }

    @Test
    void aSnapshotStaysIfTheMarkerOfItsCompactedTransactionFollowsIt() throws IOException {
        write(1, "a", "overwritten");
        write(1, "a", "committed");
        roll(log);
        end(1, COMMIT);
        commitAll();
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();
        Path snapshot = LogFileUtils.producerSnapshotFile(log.dir(), 2).toPath();
        byte[] before = Files.readAllBytes(snapshot);
        write(1, "b", "truncated");

        logs.manager.truncateTo(Map.of(ORDERS, 3L));

        assertThat(snapshot).hasBinaryContent(before);
        assertThat(log.lastStableOffset()).isEqualTo(3);
    }

    private Properties withSmallSegments() {
        logs.topicConfig.put("segment.bytes", "1000");
        return logs.topicConfig;
    }

    @ParameterizedTest
    @CsvSource({"true, 3, 3", "false, 3, 3", "true, 1, 0", "false, 1, 0"})
    void aTruncationReopensAnExpiredProducersTransactionOnlyIfItRemovesTheMarker(
            boolean hasSnapshot, long offset, long stableOffset) {
        write(1, "a", "committed");
        if (hasSnapshot) {
            log.maintenance().seal().publish();
        }
        end(1, COMMIT);
        append(log, batch(record("b", "kept")));
        append(log, batch(record("b", "truncated")));
        expireProducers();

        logs.manager.truncateTo(Map.of(ORDERS, offset));

        assertThat(log.lastStableOffset()).isEqualTo(stableOffset);
    }

    @Test
    void aTruncationOfPlainRecordsReplaysNothingInALogWithoutProducers() {
        transaction(1, "a", "committed", COMMIT);
        append(log, batch(record("b", "truncated")));
        expireProducers();

        logs.manager.truncateTo(Map.of(ORDERS, 2L));

        // A replay would bring the producer back, because the file is new.
        assertThat(log.producers().count()).isZero();
    }

    /** Writes eight offsets, of which the last two are another producer's transaction. */
    private void abortTwiceAndCommit() {
        transaction(1, "a", "aborted", ABORT);
        transaction(1, "b", "aborted", ABORT);
        transaction(1, "c", "committed", COMMIT);
        transaction(2, "d", "committed", COMMIT);
    }

    private void transaction(long producer, String key, String value, ControlRecordType outcome) {
        write(producer, key, value);
        end(producer, outcome);
        commitAll();
    }

    private void write(long producer, String key, String value) {
        int sequence = sequences.merge(producer, 1, Integer::sum) - 1;
        append(
                log,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer, (short) 0, sequence, record(key, value)));
    }

    private void end(long producer, ControlRecordType outcome) {
        log.appendAsLeader(
                MemoryRecords.withEndTransactionMarker(
                        time.milliseconds(), producer, (short) 0, new EndTransactionMarker(outcome, 0)),
                EPOCH,
                AppendOrigin.COORDINATOR,
                VerificationGuard.SENTINEL);
    }

    private void commitAll() {
        log.updateHighWatermark(log.logEndOffset());
    }

    private void expireProducers() {
        commitAll();
        log.producers().removeExpired(time.milliseconds());
        time.sleep(TimeUnit.DAYS.toMillis(2));
        log.producers().removeExpired(time.milliseconds());
        assertThat(log.producers().count()).isZero();
    }

    private void compact() {
        if (log.store().active().size() == 0) {
            append(log, batch(record("filler", "")));
        }
        roll(log);
        commitAll();
        time.sleep(100);
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();
    }

    private PartitionLog copy(int fetchBytes) throws IOException {
        PartitionLog copy = logs.log(new TopicPartition("copy", fetchBytes));
        while (copy.logEndOffset() < log.logEndOffset()) {
            var fetched = log.read(copy.logEndOffset(), fetchBytes, FetchIsolation.LOG_END, true).records;
            copy.appendAsFollower(MemoryRecords.readableRecords(TestSegment.bytesInFile(fetched)), EPOCH);
        }
        return copy;
    }

    private static Path indexOf(PartitionLog log) {
        return log.store().active().txnIndex().file().toPath();
    }

    private List<Long> abortsInFetch(long offset, int maxBytes) {
        return log.read(offset, maxBytes, FetchIsolation.TXN_COMMITTED, true).abortedTransactions.orElseThrow().stream()
                .map(AbortedTransaction::firstOffset)
                .toList();
    }

    private List<String> stored(String key) {
        List<String> values = new ArrayList<>();
        for (LogSegment segment : log.store().segments().values()) {
            for (Record record : segment.log().records()) {
                if (Utils.utf8(record.key()).equals(key)) {
                    values.add(record.hasValue() ? Utils.utf8(record.value()) : "a tombstone");
                }
            }
        }
        return values;
    }
}
