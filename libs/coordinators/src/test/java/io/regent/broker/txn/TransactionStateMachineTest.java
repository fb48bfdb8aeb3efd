package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the coordinator reads, writes and answers. What it decides is in {@link TransactionOperationTest}. */
class TransactionStateMachineTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final CoordinatorFixture coordinator = CoordinatorFixture.serving();

    @Test
    void aRequestIsAnsweredWhenItsRecordIsReplicated() {
        CompletableFuture<PendingOperation.Outcome> answer = coordinator.init("transfer");

        assertThat(answer).isNotDone();
        assertThat(coordinator.find("transfer").metadata()).isEmpty();
        coordinator.replicate();

        assertThat(answer.join().error()).isEqualTo(Errors.NONE);
        assertThat(coordinator.find("transfer").metadata()).isPresent();
    }

    @Test
    void nothingIsServedBeforeAllThatWasReadIsReplicated() {
        CoordinatorFixture elected = new CoordinatorFixture();
        elected.endOffset = 5;
        elected.elect(1);
        assertThat(errorOf(elected.init("transfer"))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        elected.finishLoad();
        assertThat(errorOf(elected.init("transfer"))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        elected.replicate();

        assertThat(elected.init("transfer")).isNotDone();
    }

    @Test
    void aPartitionThatCouldNotBeReadIsReadAgain() {
        CoordinatorFixture elected = new CoordinatorFixture();
        elected.elect(1);
        elected.loads.remove().completeExceptionally(new IOException("of the test"));
        elected.pass(0);
        assertThat(errorOf(elected.init("transfer"))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        elected.pass(500);
        elected.finishLoad();

        assertThat(elected.init("transfer")).isNotDone();
    }

    @Test
    void aLeaderThatStaysDoesNotReadAgain() {
        coordinator.begin("transfer", ORDERS);

        coordinator.elect(2);

        assertThat(coordinator.loads).isEmpty();
        assertThat(coordinator.find("transfer").metadata()).isPresent();
    }

    @Test
    void whoeverWaitsIsSentToTheNextCoordinator() {
        CompletableFuture<PendingOperation.Outcome> written = coordinator.init("transfer");
        CompletableFuture<PendingOperation.Outcome> waiting = coordinator.init("transfer");

        coordinator.resign(2);

        assertThat(errorOf(written)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(errorOf(waiting)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(errorOf(coordinator.init("transfer"))).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_ENOUGH_REPLICAS,        COORDINATOR_NOT_AVAILABLE",
        "UNKNOWN_TOPIC_OR_PARTITION, COORDINATOR_NOT_AVAILABLE",
        "NOT_LEADER_OR_FOLLOWER,     NOT_COORDINATOR",
        "KAFKA_STORAGE_ERROR,        NOT_COORDINATOR",
        "MESSAGE_TOO_LARGE,          UNKNOWN_SERVER_ERROR"
    })
    void anErrorOfTheLogIsToldAsOneOfTheCoordinator(Errors ofLog, Errors told) {
        coordinator.refusal = Optional.of(ofLog);

        assertThat(errorOf(coordinator.init("transfer"))).isEqualTo(told);
    }

    /** KAFKA-14880: it would never expire. */
    @Test
    void anIdWhoseFirstRecordWasRefusedIsForgotten() {
        coordinator.refusal = Optional.of(Errors.NOT_ENOUGH_REPLICAS);
        var _ = coordinator.init("transfer");
        coordinator.refusal = Optional.empty();

        coordinator.pass(CoordinatorFixture.EXPIRATION_MS + CoordinatorFixture.ABORT_INTERVAL_MS);

        assertThat(coordinator.batches).isEmpty();
    }

    /** KAFKA-9666: the epochs of a producer id would run out. */
    @Test
    void anAbortThatWasRefusedRaisesTheEpochOnce() {
        ProducerIdAndEpoch old = coordinator.begin("transfer", ORDERS);
        coordinator.refusal = Optional.of(Errors.NOT_ENOUGH_REPLICAS);
        for (int tries = 0; tries < 3; tries++) {
            assertThat(errorOf(coordinator.init("transfer"))).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        }
        coordinator.refusal = Optional.empty();

        var _ = coordinator.init("transfer");
        coordinator.replicate();

        assertThat(coordinator.find("transfer").metadata().orElseThrow().producer())
                .isEqualTo(new ProducerIdAndEpoch(old.producerId, (short) (old.epoch + 1)));
    }

    @Test
    void aWriteThatTakesTooLongIsAnsweredAndKeepsItsIdBusy() {
        CompletableFuture<PendingOperation.Outcome> slow = coordinator.init("transfer");
        coordinator.pass(CoordinatorFixture.WRITE_TIMEOUT_MS);
        assertThat(errorOf(slow)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        CompletableFuture<PendingOperation.Outcome> next = coordinator.init("transfer");
        assertThat(coordinator.batches)
                .as("nothing is decided on grounds of what may be lost")
                .hasSize(1);
        coordinator.replicate();
        coordinator.replicate();

        assertThat(next.join().producer().epoch).isEqualTo((short) 1);
    }

    @Test
    void theNextTransactionWaitsForTheEndOfTheLastOne() {
        coordinator.leaders.put(ORDERS, 2);
        ProducerIdAndEpoch producer = coordinator.begin("transfer", ORDERS);
        coordinator.serve("transfer", new TransactionOperation.EndTransaction(producer, true));
        TransactionOperation next = new TransactionOperation.AddPartitions(producer, Set.of(ORDERS));
        CompletableFuture<PendingOperation.Outcome> patient = coordinator.request("transfer", next);
        coordinator.pass(CoordinatorFixture.CONFLICT_WAIT_MS);
        assertThat(errorOf(patient)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);

        CompletableFuture<PendingOperation.Outcome> begun = coordinator.request("transfer", next);
        assertThat(begun).isNotDone();
        coordinator.answerMarkers(Errors.NONE);
        coordinator.replicate();
        coordinator.replicate();

        assertThat(errorOf(begun)).isEqualTo(Errors.NONE);
    }

    @Test
    void aRequestThatHasWaitedIsNotRefusedWhileItIsWritten() {
        coordinator.leaders.put(ORDERS, 2);
        coordinator.begin("transfer", ORDERS);
        CompletableFuture<PendingOperation.Outcome> successor = coordinator.init("transfer");
        coordinator.replicate();
        coordinator.answerMarkers(Errors.NONE);
        coordinator.replicate();

        coordinator.pass(CoordinatorFixture.CONFLICT_WAIT_MS);
        assertThat(successor).isNotDone();
        coordinator.replicate();

        assertThat(errorOf(successor)).isEqualTo(Errors.NONE);
    }

    @Test
    void allThatIsDecidedInATurnIsOneBatch() {
        coordinator.begin("one", ORDERS);
        coordinator.begin("two", ORDERS);
        coordinator.batches.clear();

        coordinator.pass(CoordinatorFixture.TRANSACTION_TIMEOUT_MS + CoordinatorFixture.ABORT_INTERVAL_MS);

        assertThat(coordinator.batches).hasSize(1);
        assertThat(coordinator.batches.get(0)).containsExactlyInAnyOrder("one", "two");
    }

    /** KAFKA-13099: a batch that the log refuses would keep all of its ids for ever. */
    @Test
    void idsThatNobodyUsesAreDeletedInBatchesThatTheLogTakes() {
        for (int number = 0; number < 10; number++) {
            var _ = coordinator.init("id-" + number);
        }
        coordinator.replicate();
        coordinator.batches.clear();
        coordinator.maxBatchBytes = 300;

        coordinator.pass(CoordinatorFixture.EXPIRATION_MS + CoordinatorFixture.ABORT_INTERVAL_MS);
        coordinator.replicate();

        assertThat(coordinator.batches).hasSizeGreaterThan(1);
        assertThat(coordinator.batches.stream().mapToInt(List::size).sum()).isEqualTo(10);
        assertThat(coordinator.find("id-3").metadata()).isEmpty();
    }

    @Test
    void aNewCoordinatorFinishesWhatTheLastOneHasDecided() {
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(7, (short) 3);
        CoordinatorFixture elected = new CoordinatorFixture();
        elected.leaders.put(ORDERS, 2);
        elected.stored.putAll(Map.of(
                "transfer",
                TransactionMetadata.initialized(producer, ProducerIdAndEpoch.NONE, 1, 1)
                        .with(Set.of(ORDERS), 1)
                        .prepared(true, 1)));
        elected.elect(1);
        elected.finishLoad();

        elected.answerMarkers(Errors.NONE);
        elected.replicate();

        assertThat(elected.find("transfer").metadata().orElseThrow().state())
                .isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void aFencedCoordinatorServesNothingUntilItsRoleIsConfirmed() {
        coordinator.begin("transfer", ORDERS);

        coordinator.fenced = true;
        assertThat(coordinator.find("transfer").error()).isEqualTo(Errors.NOT_COORDINATOR);

        coordinator.fenced = false;
        assertThat(coordinator.find("transfer").error()).isEqualTo(Errors.NONE);
    }

    /** Another coordinator may have added the partition: a verification would fail a healthy transaction. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCoordinatorWhoseReplicaHasFollowedNeitherReadsNorWritesItsOldState(boolean leadsAgain) {
        ProducerIdAndEpoch producer = coordinator.begin("transfer", ORDERS);
        coordinator.batches.clear();
        CompletableFuture<PendingOperation.Outcome> decided =
                coordinator.receive("transfer", new TransactionOperation.EndTransaction(producer, true));

        coordinator.replicaChanges(leadsAgain ? OptionalInt.of(3) : OptionalInt.empty());

        assertThat(coordinator.find("transfer").error()).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(errorOf(coordinator.init("another"))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(errorOf(decided)).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(coordinator.batches).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "STAYS,   NONE",
        "LOST,    NOT_COORDINATOR",
        "LOADING, COORDINATOR_LOAD_IN_PROGRESS",
        "LOADED,  NONE",
    })
    void theRoleMayChangeWhileABlockOfProducerIdsIsReserved(String role, Errors expected) {
        coordinator.producerIdBlock = new CompletableFuture<>();
        CompletableFuture<PendingOperation.Outcome> initialized = coordinator.init("transfer");
        if (!role.equals("STAYS")) {
            coordinator.resign(2);
        }
        if (role.startsWith("LOAD")) {
            coordinator.elect(3);
        }
        if (role.equals("LOADED")) {
            coordinator.finishLoad();
        }

        coordinator.producerIdBlock.complete(null);
        coordinator.pass(0);
        coordinator.replicate();

        assertThat(errorOf(initialized)).isEqualTo(expected);
    }

    /** The controller moved, or did not respond. */
    @ParameterizedTest
    @EnumSource(names = {"NOT_CONTROLLER", "STALE_BROKER_EPOCH", "REQUEST_TIMED_OUT", "UNKNOWN_SERVER_ERROR"})
    void aProducerRetriesWhenNoBlockOfProducerIdsCouldBeReserved(Errors ofController) {
        CompletableFuture<ProducerIds.Block> block = new CompletableFuture<>();
        coordinator.producerIdBlock = new ProducerIds(() -> block).next().thenAccept(id -> {});
        CompletableFuture<PendingOperation.Outcome> initialized = coordinator.init("transfer");

        block.completeExceptionally(ofController.exception());
        coordinator.pass(0);

        assertThat(errorOf(initialized)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    @Test
    void theNextCoordinatorFencesAProducerThatAnotherOneHasReplaced() {
        CompletableFuture<PendingOperation.Outcome> first = coordinator.init("transfer");
        coordinator.replicate();
        var _ = coordinator.init("transfer");
        coordinator.replicate();
        coordinator.resign(2);
        coordinator.elect(3);
        coordinator.finishLoad();

        TransactionOperation late = new TransactionOperation.InitProducerId(
                1, Optional.of(first.join().producer()), OptionalLong.empty());

        assertThat(coordinator.serve("transfer", late).error()).isEqualTo(Errors.PRODUCER_FENCED);
    }

    private static Errors errorOf(CompletableFuture<PendingOperation.Outcome> answer) {
        assertThat(answer).isDone();
        return answer.join().error();
    }
}
