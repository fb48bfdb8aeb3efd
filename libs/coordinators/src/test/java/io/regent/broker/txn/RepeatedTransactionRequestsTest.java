package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A producer repeats each request, whose first response is lost before or after its record is replicated. */
class RepeatedTransactionRequestsTest {
    private static final String ID = "transfer";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** What happens between a request and its repetition. */
    enum Meanwhile {
        NOTHING,
        REPLICATION,
        MARKERS,
        FAILOVER
    }

    private final CoordinatorFixture coordinator = CoordinatorFixture.serving();
    private int leaderEpoch = 1;

    @ParameterizedTest
    @EnumSource
    void aProducerTakesOverCommitsAbortsAndRaisesItsEpoch(Meanwhile meanwhile) {
        coordinator.leaders.put(ORDERS, 1);
        coordinator.begin(ID, ORDERS);
        ProducerIdAndEpoch producer = twice(init(Optional.empty()), meanwhile);

        for (boolean commit : List.of(true, false)) {
            twice(new TransactionOperation.AddPartitions(producer, Set.of(ORDERS)), meanwhile);
            twice(new TransactionOperation.EndTransaction(producer, commit), meanwhile);
            assertThat(coordinator.stored.get(ID).state())
                    .isEqualTo(commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT);

            ProducerIdAndEpoch raised = twice(init(Optional.of(producer)), meanwhile);
            assertThat(raised).isEqualTo(new ProducerIdAndEpoch(producer.producerId, (short) (producer.epoch + 1)));
            producer = raised;
        }
    }

    private static TransactionOperation init(Optional<ProducerIdAndEpoch> expected) {
        return new TransactionOperation.InitProducerId(
                CoordinatorFixture.TRANSACTION_TIMEOUT_MS, expected, OptionalLong.empty());
    }

    private ProducerIdAndEpoch twice(TransactionOperation request, Meanwhile meanwhile) {
        var _ = coordinator.request(ID, request);
        switch (meanwhile) {
            case NOTHING -> {}
            case REPLICATION -> coordinator.replicate();
            case MARKERS -> coordinator.finishWrites();
            case FAILOVER -> {
                coordinator.resign(++leaderEpoch);
                coordinator.elect(++leaderEpoch);
                coordinator.finishLoad();
                coordinator.replicate();
            }
        }
        CompletableFuture<PendingOperation.Outcome> repeated = coordinator.request(ID, request);
        coordinator.finishWrites();
        assertThat(repeated.resultNow().error()).as("%s", request).isEqualTo(Errors.NONE);
        return repeated.resultNow().producer();
    }
}
