package io.regent.broker.log;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.repair.RangeRepair;
import io.regent.broker.log.scrub.LogScrubber;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code read_committed} readers get while the segment at offset 4 is missing. */
class HiddenAbortsTest {
    @AutoClose
    private RepairableLog own;

    @AutoClose
    private RepairableLog other;

    @BeforeEach
    void open(@TempDir Path ownDir, @TempDir Path otherDir) {
        own = new RepairableLog(ownDir);
        other = new RepairableLog(otherDir);
    }

    private void addSegment(MemoryRecords... batches) {
        for (RepairableLog replica : List.of(own, other)) {
            List.of(batches).forEach(replica::add);
            LogFixture.roll(replica.log());
            replica.log().maintenance().flushRolled();
        }
    }

    /** Writes a transaction from offset 2 to its marker at offset 4. */
    private void addSpanning(ControlRecordType outcome) {
        addSegment(pair(0, 5, 10), transactional(2), transactional(3));
        addSegment(marker(4, outcome), pair(5, 5, 10));
        addSegment(pair(7, 5, 10));
    }

    private static MemoryRecords transactional(long offset) {
        return MemoryRecords.withTransactionalRecords(
                offset, Compression.NONE, 7, (short) 0, (int) offset, 5, LogFixture.record("k", "v"));
    }

    private static MemoryRecords marker(long offset, ControlRecordType outcome) {
        return MemoryRecords.withEndTransactionMarker(
                offset, LogFixture.START_MS, 5, 7, (short) 0, new EndTransactionMarker(outcome, 0));
    }

    private void remove(String suffixes) throws IOException {
        for (String suffix : suffixes.split(" ", -1)) {
            Files.deleteIfExists(own.fixture.dir.toPath().resolve("%020d.%s".formatted(4, suffix)));
        }
        own.restart();
        assertThat(own.log().damage().ranges()).hasSize(1);
    }

    private FetchDataInfo read(long offset) {
        return own.log().read(offset, 1 << 20, FetchIsolation.TXN_COMMITTED, true);
    }

    private void assertReads(long offset, Long... batches) {
        assertThat(read(offset).records.batches())
                .extracting(RecordBatch::baseOffset)
                .containsExactly(batches);
    }

    private void assertWaits(long offset) {
        assertThatThrownBy(() -> read(offset)).isInstanceOf(KafkaStorageException.class);
    }

    private void assertKnowsAbort() {
        assertThat(read(2).abortedTransactions.orElseThrow())
                .extracting(AbortedTransaction::firstOffset)
                .containsExactly(2L);
    }

    private void refill() throws IOException {
        RangeRepair.attempt(own.log(), own.log().damage().ranges().getFirst(), other, () -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"log txnindex", "log txnindex index timeindex snapshot"})
    void onlyReadersOfTheSpanningTransactionWaitUntilItsIndexIsBack(String removed) throws IOException {
        addSpanning(ControlRecordType.ABORT);
        remove(removed);
        own.restart();

        assertReads(0, 0L);
        assertWaits(2);
        assertWaits(3);
        assertReads(7, 7L);
        assertThat(own.fetch(2, 1 << 20).records()).hasSize(2);

        refill();
        assertWaits(2);

        LogScrubber.run(own.log(), 2, Long.MAX_VALUE, bytes -> {});
        assertKnowsAbort();
        assertThat(own.log().damage().isSound()).isTrue();
    }

    @Test
    void theIndexOfTheOldestSegmentDoesNotVouchForAHoleOfSeveral() throws IOException {
        addSegment(transactional(0), marker(1, ControlRecordType.ABORT));
        addSegment(transactional(2), transactional(3), marker(4, ControlRecordType.ABORT));
        addSegment(pair(5, 5, 10));
        for (String suffix : List.of("log", "index", "timeindex")) {
            Files.delete(own.fixture.dir.toPath().resolve("%020d.%s".formatted(0, suffix)));
            Files.delete(own.fixture.dir.toPath().resolve("%020d.%s".formatted(2, suffix)));
        }
        own.restart();

        refill();
        assertWaits(2);

        LogScrubber.run(own.log(), 0, 5, bytes -> {});
        assertKnowsAbort();
    }

    private void refillAborts() throws IOException {
        addSpanning(ControlRecordType.ABORT);
        addSegment(pair(9, 5, 10));
        remove("log txnindex");
        refill();
    }

    @Test
    void nobodyWaitsBehindARefilledSegment() throws IOException {
        refillAborts();

        assertWaits(6);
        assertReads(7, 7L);
        assertThat(own.log().damage().doubt().map(LogDamage.Doubt::offsets)).hasValue("2-6");
    }

    @Test
    void aDoubtLastsUntilAScanHasSeenTheMarkersOfItsTransactions() {
        addSpanning(ControlRecordType.ABORT);
        assertThat(own.log().doubtTransactionsDurably(2, 4)).isTrue();

        LogScrubber.run(own.log(), 0, 2, bytes -> {});
        assertWaits(2);

        LogScrubber.run(own.log(), 2, 4, bytes -> {});
        assertKnowsAbort();
    }

    @Test
    void theWaitAfterARefillEndsWithoutAScanOfLaterSegments() throws IOException {
        refillAborts();
        LogScrubber.run(own.log(), 0, 2, bytes -> {});
        assertWaits(2);

        LogScrubber.run(own.log(), 2, 7, bytes -> {});

        assertKnowsAbort();
        assertThat(own.log().damage().isSound()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherDoubtOrARestartExtendsTheWaitToTheLogEnd(boolean restarts) throws IOException {
        refillAborts();
        if (restarts) {
            own.restart();
        } else {
            own.log().damage().doubtTransactionsFrom(5);
        }

        LogScrubber.run(own.log(), 2, 7, bytes -> {});

        assertWaits(2);
        assertWaits(9);
    }

    @Test
    void nobodyWaitsBeforeASegmentWhoseTransactionIndexRemains() throws IOException {
        addSpanning(ControlRecordType.ABORT);
        remove("log");

        assertKnowsAbort();
        refill();
        assertKnowsAbort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "log index timeindex snapshot"})
    void nobodyWaitsBeforeASegmentThatNoTransactionSpans(String removed) throws IOException {
        addSegment(pair(0, 5, 10), transactional(2), marker(3, ControlRecordType.COMMIT));
        addSegment(pair(4, 5, 10));
        addSegment(pair(6, 5, 10));
        remove(removed);

        assertReads(0, 0L, 2L, 3L);
    }

    @Test
    void aRefillWithoutAbortsEndsTheWaitAtOnce() throws IOException {
        addSpanning(ControlRecordType.COMMIT);
        remove("log");
        assertWaits(2);

        refill();

        assertReads(2, 2L, 3L);
    }

    @Test
    void anOperatorsDiscardEndsTheWait() throws IOException {
        addSpanning(ControlRecordType.COMMIT);
        remove("log");
        assertWaits(2);

        own.discard(own.log().damage().ranges().getFirst());

        assertReads(2, 2L, 3L);
    }
}
