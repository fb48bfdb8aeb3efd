package io.regent.broker.replica.control;

import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.batch;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.replica.Partition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each request that waits on a partition, with each change of this broker's role meanwhile. */
class RoleChangesTest {
    private static final int EPOCH_DURING_DELETE = -2;

    enum Change {
        ELECTED,
        LOST,
        LOST_AND_REGAINED,
        DELETED,
        RECREATED
    }

    private TestBroker broker;
    private Partition partition;

    /** This broker leads, and one record is committed. */
    @BeforeEach
    void start(@TempDir Path dir) {
        broker = new TestBroker(1, dir);
        partition = broker.lead(1, 1, 2);
        append(broker, "committed");
        follow(broker, 2, 1);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    /** Where this broker leads afterwards, the high watermark passes all earlier offsets. */
    private void make(Change change) {
        int next = partition.leaderEpoch() + 1;
        switch (change) {
            case ELECTED -> leadAndCommit(next);
            case LOST -> followIn(next);
            case LOST_AND_REGAINED -> {
                followIn(next);
                partition.log().orElseThrow().truncateTo(1);
                leadAndCommit(next + 1);
            }
            case DELETED -> broker.stopReplica(EPOCH_DURING_DELETE, true);
            case RECREATED -> {
                make(Change.DELETED);
                broker.topicIds.put(TestBroker.TOPIC, Uuid.randomUuid());
                leadAndCommit(1);
            }
        }
    }

    private void followIn(int epoch) {
        broker.leaderAndIsr(state(2, epoch, epoch * 10, List.of(1, 2)));
    }

    private void leadAndCommit(int epoch) {
        Partition led = broker.lead(epoch, 1, 2);
        append(broker, "later", "later");
        follow(broker, 2, led.log().orElseThrow().logEndOffset());
    }

    @ParameterizedTest
    @CsvSource({
        "ELECTED, NONE",
        "LOST, NOT_LEADER_OR_FOLLOWER",
        "LOST_AND_REGAINED, NOT_LEADER_OR_FOLLOWER",
        "DELETED, UNKNOWN_TOPIC_OR_PARTITION",
        "RECREATED, UNKNOWN_TOPIC_OR_PARTITION"
    })
    void aProduceThatWaitsForTheIsr(Change change, Errors expected) {
        var produced = produce(broker, -1, "waiting");
        assertThat(produced).isNotDone();

        make(change);

        assertThat(produced).isCompletedWithValueMatching(response -> response.error == expected);
    }

    @ParameterizedTest
    @CsvSource({
        "ELECTED, NONE",
        "LOST, NOT_LEADER_OR_FOLLOWER",
        "LOST_AND_REGAINED, NOT_LEADER_OR_FOLLOWER",
        "DELETED, UNKNOWN_TOPIC_OR_PARTITION",
        "RECREATED, UNKNOWN_TOPIC_OR_PARTITION"
    })
    void aDeletionOfRecordsThatWaitsForFollowers(Change change, Errors expected) {
        var deleted = deleteFirstRecord();
        assertThat(deleted).isNotDone();

        make(change);
        for (int follower : List.of(2, 3)) {
            var _ = TestRecords.fetch(
                    broker, follower, 0, TestRecords.Wanted.at(1).startingAt(1));
        }

        assertThat(deleted).isCompletedWithValue(expected);
    }

    @Test
    void aDeletionOfRecordsStopsWaitingForAFollowerThatDies() {
        var deleted = deleteFirstRecord();
        TestRecords.fetch(broker, 2, 0, TestRecords.Wanted.at(1).startingAt(1)).join();
        assertThat(deleted).isNotDone();

        broker.aliveBrokers(1, 2);

        assertThat(deleted).isCompletedWithValue(Errors.NONE);
    }

    private CompletableFuture<Errors> deleteFirstRecord() {
        var deleted = broker.replicas.recordDeletion().delete(Map.of(PARTITION, 1L), 60_000);
        broker.scheduler.advance(0);
        return deleted.thenApply(
                results -> Errors.forCode(results.get(PARTITION).errorCode()));
    }

    /** The wait may time out before the change. Then the refusal stands, and the producer retries the batch. */
    @ParameterizedTest
    @CsvSource({
        "ELECTED, OUT_OF_ORDER_SEQUENCE_NUMBER",
        "LOST, NOT_LEADER_OR_FOLLOWER",
        "LOST_AND_REGAINED, NOT_LEADER_OR_FOLLOWER",
        "DELETED, UNKNOWN_TOPIC_OR_PARTITION",
        "RECREATED, UNKNOWN_TOPIC_OR_PARTITION"
    })
    void aBatchThatWaitsForAnEarlierOne(Change change, Errors expected) throws Exception {
        assertThat(produceInSequence(0)).isCompletedWithValue(Errors.NONE);
        var early = produceInSequence(2);

        make(change);

        assertThat(early.get(10, TimeUnit.SECONDS)).isIn(expected, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    private CompletableFuture<Errors> produceInSequence(int sequence) {
        var records = Map.of(PARTITION, idempotent(7, 0, sequence, record("a", "b")));
        return broker.replicas
                .appends()
                .append(TestRecords.clientRequest((short) 1, 60_000, false, records))
                .thenApply(all -> all.get(PARTITION).error);
    }

    @ParameterizedTest
    @CsvSource({
        "ELECTED, NONE",
        "LOST, NOT_LEADER_OR_FOLLOWER",
        "LOST_AND_REGAINED, NONE",
        "DELETED, UNKNOWN_TOPIC_OR_PARTITION",
        "RECREATED, NONE"
    })
    void aProduceThatWaitsForThisBrokersRole(Change change, Errors expected) throws Exception {
        followIn(2);
        partition.setLeaderResponding(false);
        var role = broker.replicas.appends().awaitRoles(List.of(PARTITION));

        make(change);
        role.get(10, TimeUnit.SECONDS);

        assertThat(produce(broker, 1, "held").join().error).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void anIsrChangeInFlightIsDroppedAndBlocksNoLaterOne(Change change) {
        follow(broker, 3, 1);
        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2, 3);

        make(change);
        broker.controller.agree();

        assertThat(broker.replicas.partitions().online())
                .noneMatch(replica -> replica.isr().contains(3));
        Partition led = broker.lead(9, 1, 2);
        follow(broker, 3, led.log().orElseThrow().logEndOffset());
        assertThat(broker.controller.proposal().leaderEpoch()).isEqualTo(9);
    }

    @Test
    void aCoordinatorWritesOnlyWhileNoOtherBrokerHasLedSinceItsElection() {
        make(Change.ELECTED);
        assertThat(appendAsCoordinatorElectedIn(1).leaderEpoch()).isEqualTo(2);

        make(Change.LOST_AND_REGAINED);

        assertThatThrownBy(() -> appendAsCoordinatorElectedIn(1)).isInstanceOf(NotLeaderOrFollowerException.class);
        assertThat(appendAsCoordinatorElectedIn(4).leaderEpoch()).isEqualTo(4);
    }

    private Partition.Appended appendAsCoordinatorElectedIn(int epoch) {
        return broker.replicas
                .appends()
                .appendOfCoordinator(PARTITION, epoch, batch("state"), (short) -1, VerificationGuard.SENTINEL);
    }
}
