package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestRecords.CONSUMER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.reader.SequentialLogReader;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.replica.control.TestRecords.Wanted;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.storage.internals.log.FetchPartitionData;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers wait at a damaged range. Broker 1 leads alone, and has just found its first record missing. */
class FetchAtDamageTest {
    private static final DamagedRange MISSING =
            new DamagedRange(DamagedRange.Kind.RECORDS, 0, 0, 0, 0, 1, "is missing");
    private static final long LONG_WAIT_MS = 600_000;

    @AutoClose
    private TestBroker broker;

    private PartitionLog log;

    @BeforeEach
    void start(@TempDir Path dir) {
        broker = new TestBroker(1, dir);
        broker.replicas.damaged().start(() -> true);
        log = broker.lead(1, 1).log().orElseThrow();
        TestRecords.append(broker, "a");
        LogFixture.roll(log);
        TestRecords.append(broker, "b");
        broker.time.sleep(60_000);
        note(MISSING);
    }

    private void note(DamagedRange range) {
        log.damage()
                .note(
                        log.store().segments().get(0).orElseThrow(),
                        log.store().changes().count(),
                        range);
    }

    private CompletableFuture<FetchPartitionData> fetch(int replicaId, long maxWaitMs) {
        return TestRecords.fetch(broker, replicaId, maxWaitMs, Wanted.at(0));
    }

    private Errors errorFor(int replicaId) {
        return fetch(replicaId, 0).join().error;
    }

    @Test
    void nobodySkipsAMissingRangeAndOnlyItsReadersWait() {
        broker.time.sleep(3_600_000);

        assertThat(TestRecords.fetch(broker, CONSUMER, 0, Wanted.at(1))
                        .join()
                        .records
                        .records())
                .hasSize(1);
        assertThat(errorFor(CONSUMER)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(errorFor(2)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(errorFor(FetchRequest.DEBUGGING_CONSUMER_ID)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        try (SequentialLogReader load = new SequentialLogReader(() -> log, 1_000)) {
            assertThatThrownBy(load::next).isInstanceOf(DamagedRecordsException.class);
        }
    }

    @Test
    void aRangeThatHasBytesIsNeverSkipped() {
        note(new DamagedRange(DamagedRange.Kind.RECORDS, 0, 0, 1, 0, 1, "has a wrong checksum"));
        broker.time.sleep(90_000);

        assertThat(errorFor(CONSUMER)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aConsumerGetsTheErrorWhenItsWaitIsOverAndAFollowerAtOnce() {
        assertThat(fetch(2, LONG_WAIT_MS)).isDone();
        assertThat(fetch(CONSUMER, LONG_WAIT_MS)).isNotDone();

        assertThat(fetch(CONSUMER, 20))
                .succeedsWithin(Duration.ofSeconds(20))
                .matches(data -> data.error == Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aRepairEndsTheWaitOfAConsumer() {
        CompletableFuture<FetchPartitionData> waiting = fetch(CONSUMER, LONG_WAIT_MS);
        broker.scheduler.advance(0);
        assertThat(waiting).isNotDone();

        log.damage().forget(MISSING);
        broker.scheduler.advance(0);

        assertThat(waiting).isCompletedWithValueMatching(data -> data.records.sizeInBytes() > 0);
    }

    @Test
    void aNewLeaderEndsTheWaitOfAConsumer() {
        CompletableFuture<FetchPartitionData> waiting =
                TestRecords.fetch(broker, CONSUMER, LONG_WAIT_MS, Wanted.at(0).inEpoch(1));

        broker.leaderAndIsr(TestBroker.state(2, 2, 20, List.of(1, 2)));

        assertThat(waiting).isCompletedWithValueMatching(data -> data.error == Errors.FENCED_LEADER_EPOCH);
    }
}
