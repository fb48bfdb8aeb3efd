package io.regent.broker.txn;

import static io.regent.broker.txn.CoordinatorFixture.ABORT_INTERVAL_MS;
import static io.regent.broker.txn.CoordinatorFixture.EXPIRATION_MS;
import static io.regent.broker.txn.CoordinatorFixture.TRANSACTION_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When transactions time out and ids expire: while the wall clock jumps, and while a write is under way. */
class CoordinatorTimersTest {
    private static final String ID = "transfer";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long DAY_MS = 86_400_000;

    private final CoordinatorFixture coordinator = CoordinatorFixture.serving();

    static Stream<Arguments> jumpsBeforeAndAfter() {
        return Stream.of(
                Arguments.of(0, 0),
                Arguments.of(-DAY_MS, 0),
                Arguments.of(DAY_MS, 0),
                Arguments.of(0, -DAY_MS),
                Arguments.of(0, DAY_MS));
    }

    @ParameterizedTest
    @MethodSource("jumpsBeforeAndAfter")
    void aTransactionTimesOutAfterItsTimeoutAndNotBefore(long jumpBeforeMs, long jumpAfterMs) {
        coordinator.wallClockMs += jumpBeforeMs;
        long begunMs = coordinator.wallClockMs;
        coordinator.begin(ID, ORDERS);
        coordinator.wallClockMs += jumpAfterMs;

        assertThat(stateAfter(TRANSACTION_TIMEOUT_MS)).contains(TransactionState.ONGOING);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(TransactionState.PREPARE_ABORT);
        assertThat(coordinator.stored.get(ID).startedMs()).isEqualTo(begunMs);
        assertThat(coordinator.stored.get(ID).updatedMs()).isEqualTo(coordinator.wallClockMs);
    }

    @ParameterizedTest
    @MethodSource("jumpsBeforeAndAfter")
    void anIdExpiresAfterItsExpirationAndNotBefore(long jumpBeforeMs, long jumpAfterMs) {
        coordinator.wallClockMs += jumpBeforeMs;
        initialize();
        coordinator.wallClockMs += jumpAfterMs;

        assertThat(stateAfter(EXPIRATION_MS - ABORT_INTERVAL_MS)).contains(TransactionState.EMPTY);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-DAY_MS, DAY_MS})
    void aWriteTimesOutAfterItsTimeoutAndNotBefore(long jumpMs) {
        CompletableFuture<PendingOperation.Outcome> slow = coordinator.init(ID);
        coordinator.wallClockMs += jumpMs;

        coordinator.pass(CoordinatorFixture.WRITE_TIMEOUT_MS - 1);
        assertThat(slow).isNotDone();
        coordinator.pass(1);
        assertThat(slow).isCompletedWithValue(PendingOperation.Outcome.refused(Errors.COORDINATOR_NOT_AVAILABLE));
    }

    @Test
    void neitherAnotherPartitionNorAMoveOfTheCoordinatorExtendsATransaction() {
        ProducerIdAndEpoch producer = coordinator.begin(ID, ORDERS);
        coordinator.pass(TRANSACTION_TIMEOUT_MS / 3);
        moveCoordinator();
        coordinator.pass(TRANSACTION_TIMEOUT_MS / 3);
        coordinator.serve(ID, new TransactionOperation.AddPartitions(producer, Set.of(new TopicPartition("stock", 0))));

        assertThat(stateAfter(TRANSACTION_TIMEOUT_MS / 3)).contains(TransactionState.ONGOING);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(TransactionState.PREPARE_ABORT);
    }

    @Test
    void aTransactionGetsTheLaterTimeAndIsLoadedByTheEarlier() {
        coordinator.clockGapMs = DAY_MS;
        coordinator.begin(ID, ORDERS);
        // The first coordinator's clock was a day behind, and that of the next is a day ahead.
        coordinator.wallClockMs += DAY_MS;
        moveCoordinator();

        assertThat(stateAfter(TRANSACTION_TIMEOUT_MS)).contains(TransactionState.ONGOING);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(TransactionState.PREPARE_ABORT);
    }

    @Test
    void aLoadedTransactionThatBeganInTheFutureGetsItsTimeoutFromNow() {
        coordinator.begin(ID, ORDERS);
        coordinator.wallClockMs -= DAY_MS;
        moveCoordinator();

        assertThat(stateAfter(TRANSACTION_TIMEOUT_MS)).contains(TransactionState.ONGOING);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(TransactionState.PREPARE_ABORT);
    }

    @Test
    void aTransactionWhoseCommitIsBeingWrittenIsNotAborted() {
        ProducerIdAndEpoch producer = coordinator.begin(ID, ORDERS);
        coordinator.pass(TRANSACTION_TIMEOUT_MS);
        var _ = coordinator.request(ID, new TransactionOperation.EndTransaction(producer, true));

        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(TransactionState.PREPARE_COMMIT);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(TransactionState.PREPARE_COMMIT);
        assertThat(coordinator.stored.get(ID).producer()).isEqualTo(producer);
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "ONGOING"})
    void anIdDoesNotExpireWhileAWriteToItIsUnderWay(TransactionState written) {
        ProducerIdAndEpoch producer = initialize();
        coordinator.pass(EXPIRATION_MS - ABORT_INTERVAL_MS);
        var _ = written == TransactionState.EMPTY
                ? coordinator.init(ID)
                : coordinator.request(ID, new TransactionOperation.AddPartitions(producer, Set.of(ORDERS)));

        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(written);
        assertThat(stateAfter(ABORT_INTERVAL_MS)).contains(written);
    }

    @Test
    void aWriteThatTheLogRefusedDoesNotCountAsAUse() {
        initialize();
        coordinator.pass(EXPIRATION_MS - ABORT_INTERVAL_MS);
        coordinator.refusal = Optional.of(Errors.NOT_ENOUGH_REPLICAS);
        var _ = coordinator.init(ID);
        coordinator.refusal = Optional.empty();

        assertThat(stateAfter(ABORT_INTERVAL_MS)).isEmpty();
    }

    private ProducerIdAndEpoch initialize() {
        CompletableFuture<PendingOperation.Outcome> initialized = coordinator.init(ID);
        coordinator.replicate();
        return initialized.join().producer();
    }

    private void moveCoordinator() {
        coordinator.resign(2);
        coordinator.elect(3);
        coordinator.finishLoad();
    }

    /** The second replication is for what was decided when the first one ended a write. */
    private Optional<TransactionState> stateAfter(long ms) {
        coordinator.pass(ms);
        coordinator.replicate();
        coordinator.replicate();
        return coordinator.find(ID).metadata().map(TransactionMetadata::state);
    }
}
