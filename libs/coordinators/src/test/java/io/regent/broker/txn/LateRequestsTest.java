package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which requests of a producer count as late, by the order in which their connections were opened. */
class LateRequestsTest {
    private static final String ID = "transfer";
    private static final TopicPartition DEBITS = new TopicPartition("debits", 0);
    private static final TopicPartition CREDITS = new TopicPartition("credits", 0);

    /** The monotonic clock overflows between the two connections. */
    private static final long OLD = Long.MAX_VALUE;

    private static final long NEW = Long.MIN_VALUE;

    private final CoordinatorFixture coordinator = CoordinatorFixture.serving();
    private ProducerIdAndEpoch producer;

    @BeforeEach
    void initialize() {
        coordinator.leaders.put(DEBITS, 1);
        coordinator.leaders.put(CREDITS, 1);
        var initialized = coordinator.init(ID);
        coordinator.finishWrites();
        producer = initialized.resultNow().producer();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateCommitOrAbortDoesNotEndTheNextTransaction(boolean commit) {
        assertServed(add(DEBITS, OLD));
        assertServed(end(commit, NEW));
        assertServed(add(DEBITS, NEW));

        assertLate(end(commit, OLD));
        assertThat(state()).isEqualTo(TransactionState.ONGOING);
        assertServed(end(!commit, NEW));
    }

    @Test
    void aLateAdditionOpensNoTransaction() {
        assertServed(add(DEBITS, NEW));
        assertServed(end(true, NEW));

        assertLate(add(DEBITS, OLD));
        assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void aClientWithAPoolIsRefusedOnceInEachEpoch() {
        for (int epoch = 0; epoch < 2; epoch++) {
            assertServed(add(DEBITS, OLD));
            assertServed(end(true, NEW));
            assertLate(add(DEBITS, OLD));
            for (int transaction = 0; transaction < 3; transaction++) {
                assertServed(add(DEBITS, OLD));
                assertServed(end(true, transaction % 2 == 0 ? NEW : OLD));
            }
            initialize();
        }
    }

    @Test
    void aLateRequestClearsTheWayNeitherForAnotherOneNorForItsCopyOnAnotherConnection() {
        assertServed(add(DEBITS, NEW));
        assertServed(end(false, NEW));
        assertServed(add(DEBITS, NEW));

        assertLate(add(DEBITS, OLD));
        assertLate(end(false, OLD));
        assertLate(end(false, OLD - 1));
        assertServed(end(true, NEW));
    }

    @Test
    void aReturnedCoordinatorLearnsTheConnectionFromTheNextTransaction() {
        assertServed(add(DEBITS, OLD));
        assertServed(end(true, NEW));
        moveAndReturn();
        assertServed(add(DEBITS, NEW));

        assertLate(end(true, OLD));
        assertThat(state()).isEqualTo(TransactionState.ONGOING);
    }

    @Test
    void aRequestThatWaitsIsJudgedAgain() {
        assertServed(add(DEBITS, OLD));
        var ended = end(true, OLD);
        var waiting = end(true, OLD);
        var next = add(DEBITS, NEW);
        coordinator.replicate();

        assertLate(waiting);
        assertServed(ended);
        assertServed(next);
        assertThat(state()).isEqualTo(TransactionState.ONGOING);
    }

    /** Flink's committer may have connected before the writer. */
    @Test
    void anOlderConnectionMayEndTheFirstTransactionOfEachEpoch() {
        for (long committer : new long[] {NEW, OLD, OLD - 1}) {
            assertServed(add(DEBITS, NEW));
            assertServed(add(CREDITS, NEW));
            assertServed(end(true, committer));
            initialize();
        }
    }

    @Test
    void anAdditionToAnOpenTransactionReplacesNoConnection() {
        assertServed(add(DEBITS, OLD));
        assertServed(end(true, OLD));
        assertServed(add(DEBITS, OLD));
        assertServed(add(CREDITS, NEW));

        assertServed(end(true, OLD));
    }

    @Test
    void aFencedProducerOnANewerConnectionDoesNotLockItsSuccessorOut() {
        ProducerIdAndEpoch fenced = producer;
        initialize();
        assertServed(add(DEBITS, OLD));
        var refused = send(new TransactionOperation.EndTransaction(fenced, true), NEW);

        assertThat(refused.resultNow().error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertServed(end(true, OLD));
    }

    @Test
    void aConnectionThatIsOlderThanTheLoadIsServed() {
        assertServed(add(DEBITS, OLD));
        moveAndReturn();

        assertServed(end(true, OLD));
    }

    @Test
    void theAdditionOfABrokerIsNeverLate() {
        assertServed(add(DEBITS, NEW));
        assertServed(end(true, NEW));

        assertServed(coordinator.request(ID, new TransactionOperation.AddPartitions(producer, Set.of(DEBITS))));
    }

    private CompletableFuture<PendingOperation.Outcome> add(TopicPartition partition, long connectedNs) {
        return send(new TransactionOperation.AddPartitions(producer, Set.of(partition)), connectedNs);
    }

    private CompletableFuture<PendingOperation.Outcome> end(boolean commit, long connectedNs) {
        return send(new TransactionOperation.EndTransaction(producer, commit), connectedNs);
    }

    private CompletableFuture<PendingOperation.Outcome> send(TransactionOperation request, long connectedNs) {
        return coordinator.request(ID, new TransactionOperation.FromClient(request, connectedNs));
    }

    private void assertServed(CompletableFuture<PendingOperation.Outcome> outcome) {
        coordinator.finishWrites();
        assertThat(outcome.resultNow().error()).isEqualTo(Errors.NONE);
    }

    private void assertLate(CompletableFuture<PendingOperation.Outcome> outcome) {
        coordinator.finishWrites();
        assertThat(outcome.resultNow().error()).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    }

    private void moveAndReturn() {
        coordinator.resign(2);
        coordinator.elect(3);
        coordinator.finishLoad();
        coordinator.finishWrites();
    }

    private TransactionState state() {
        return coordinator.stored.get(ID).state();
    }
}
