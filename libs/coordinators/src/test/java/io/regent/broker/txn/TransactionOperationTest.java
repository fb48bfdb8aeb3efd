package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for one transactional id, as a table of states and requests. */
class TransactionOperationTest {
    private static final long NOW_MS = 10_000;
    private static final int TIMEOUT_MS = 500;
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 3);
    private static final TopicPartition KNOWN = new TopicPartition("orders", 0);
    private static final TopicPartition OTHER = new TopicPartition("orders", 1);

    @ParameterizedTest
    @CsvSource({
        "EMPTY,           EMPTY epoch 4, ONGOING epoch 3, INVALID_TXN_STATE,       INVALID_TXN_STATE,       TRANSACTION_ABORTABLE",
        "ONGOING,         abort first,   NONE,            PREPARE_COMMIT epoch 3,  PREPARE_ABORT epoch 3,   NONE",
        "PREPARE_COMMIT,  CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS",
        "PREPARE_ABORT,   CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS",
        "COMPLETE_COMMIT, EMPTY epoch 4, ONGOING epoch 3, NONE,                    INVALID_TXN_STATE,       TRANSACTION_ABORTABLE",
        "COMPLETE_ABORT,  EMPTY epoch 4, ONGOING epoch 3, INVALID_TXN_STATE,       NONE,                    TRANSACTION_ABORTABLE"
    })
    void eachStateHasItsAnswers(
            TransactionState state, String init, String add, String commit, String abort, Errors verify) {
        Optional<TransactionMetadata> known = Optional.of(in(state));

        assertThat(decide(init(Optional.empty()), known)).isEqualTo(init);
        assertThat(decide(new TransactionOperation.AddPartitions(PRODUCER, Set.of(KNOWN)), known))
                .isEqualTo(add);
        assertThat(decide(new TransactionOperation.EndTransaction(PRODUCER, true), known))
                .isEqualTo(commit);
        assertThat(decide(new TransactionOperation.EndTransaction(PRODUCER, false), known))
                .isEqualTo(abort);
        assertThat(TransactionOperation.verify(PRODUCER, KNOWN, known)).isEqualTo(verify);
    }

    @ParameterizedTest
    @EnumSource
    void anotherProducerHasNoSay(TransactionState state) {
        Optional<TransactionMetadata> known = Optional.of(in(state));
        ProducerIdAndEpoch fenced = new ProducerIdAndEpoch(7, (short) 2);
        ProducerIdAndEpoch stranger = new ProducerIdAndEpoch(8, (short) 3);

        for (boolean commit : new boolean[] {true, false}) {
            assertThat(decide(new TransactionOperation.EndTransaction(fenced, commit), known))
                    .isEqualTo("PRODUCER_FENCED");
            assertThat(decide(new TransactionOperation.EndTransaction(stranger, commit), known))
                    .isEqualTo("INVALID_PRODUCER_ID_MAPPING");
        }
        assertThat(decide(new TransactionOperation.AddPartitions(fenced, Set.of(OTHER)), known))
                .isEqualTo("PRODUCER_FENCED");
        // Otherwise a request that was long on its way would abort the transaction of a successor.
        assertThat(decide(init(Optional.of(fenced)), known)).isEqualTo("PRODUCER_FENCED");
        assertThat(TransactionOperation.verify(fenced, KNOWN, known)).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void anUnknownIdGetsANewProducerId() {
        assertThat(decide(init(Optional.empty()), Optional.empty())).isEqualTo("EMPTY epoch 0");
        assertThat(decide(new TransactionOperation.EndTransaction(PRODUCER, true), Optional.empty()))
                .isEqualTo("INVALID_PRODUCER_ID_MAPPING");
    }

    @Test
    void aProducerThatGotNoAnswerAsksAgainForItsNextEpoch() {
        TransactionMetadata next = written(init(Optional.of(PRODUCER)), Optional.of(in(TransactionState.EMPTY)));
        assertThat(next.producer().epoch).isEqualTo((short) 4);

        TransactionMetadata again = written(init(Optional.of(PRODUCER)), Optional.of(next));

        assertThat(again.producer()).isEqualTo(next.producer());
        assertThat(decide(init(Optional.of(PRODUCER)), Optional.of(again.with(Set.of(KNOWN), NOW_MS))))
                .as("its successor has begun a transaction")
                .isEqualTo("PRODUCER_FENCED");
    }

    @Test
    void afterTheLastEpochComesAnotherProducerId() {
        ProducerIdAndEpoch last = new ProducerIdAndEpoch(7, TransactionOperation.InitProducerId.LAST_EPOCH);
        TransactionMetadata exhausted = TransactionMetadata.initialized(last, ProducerIdAndEpoch.NONE, 1, NOW_MS);

        assertThat(written(init(Optional.empty()), Optional.of(exhausted)).producer())
                .isEqualTo(new ProducerIdAndEpoch(99, (short) 0));
        assertThat(exhausted.with(Set.of(KNOWN), NOW_MS).fenced(NOW_MS).producer().epoch)
                .as("an epoch is left to abort its last transaction")
                .isEqualTo(Short.MAX_VALUE);
    }

    @ParameterizedTest
    @EnumSource
    void onlyAnOpenTransactionCanBeOverdue(TransactionState state) {
        TransactionalId id = TransactionalId.loaded("transfer", in(state), NOW_MS, 0);

        assertThat(id.isOverdue(TIMEOUT_MS)).isFalse();
        assertThat(id.isOverdue(TIMEOUT_MS + 1)).isEqualTo(state == TransactionState.ONGOING);
    }

    @ParameterizedTest
    @EnumSource
    void onlyAnIdWithoutATransactionExpires(TransactionState state) {
        TransactionalId id = TransactionalId.loaded("transfer", in(state), NOW_MS, 0);

        assertThat(id.isUnusedFor(1_000, 999)).isFalse();
        assertThat(id.isUnusedFor(1_000, 1_000)).isEqualTo(state != TransactionState.ONGOING && !state.isPrepared());
    }

    @ParameterizedTest
    @EnumSource
    void aTimeoutOrAnExpiryAppliesOnlyToTheStateThatWasFound(TransactionState state) {
        assertThat(decide(new TransactionOperation.AbortOverdue(in(TransactionState.ONGOING)), Optional.of(in(state))))
                .isEqualTo(state == TransactionState.ONGOING ? "PREPARE_ABORT epoch 4" : "NONE");
        assertThat(decide(new TransactionOperation.Expire(in(TransactionState.EMPTY)), Optional.of(in(state))))
                .isEqualTo(state == TransactionState.EMPTY ? "deleted" : "NONE");
    }

    @ParameterizedTest
    @EnumSource
    void aRecordIsReadAsItWasWritten(TransactionState state) {
        TransactionMetadata written = in(state);
        var record = StateRecords.record("transfer", Optional.of(written), NOW_MS);

        assertThat(StateRecords.id(record.key())).isEqualTo("transfer");
        assertThat(StateRecords.value(record.value(), record.headers())).isEqualTo(written);
    }

    private static TransactionOperation init(Optional<ProducerIdAndEpoch> expected) {
        return new TransactionOperation.InitProducerId(TIMEOUT_MS, expected, OptionalLong.of(99));
    }

    private static TransactionMetadata in(TransactionState state) {
        TransactionMetadata empty =
                TransactionMetadata.initialized(PRODUCER, ProducerIdAndEpoch.NONE, TIMEOUT_MS, NOW_MS);
        TransactionMetadata open = empty.with(Set.of(KNOWN), NOW_MS);
        return switch (state) {
            case EMPTY -> empty;
            case ONGOING -> open;
            case PREPARE_COMMIT -> open.prepared(true, NOW_MS);
            case PREPARE_ABORT -> open.prepared(false, NOW_MS);
            case COMPLETE_COMMIT -> open.prepared(true, NOW_MS).completed(NOW_MS);
            case COMPLETE_ABORT -> open.prepared(false, NOW_MS).completed(NOW_MS);
        };
    }

    private static TransactionMetadata written(TransactionOperation request, Optional<TransactionMetadata> known) {
        return ((TransactionDecision.Write) request.decide(known, NOW_MS))
                .next()
                .orElseThrow();
    }

    private static String decide(TransactionOperation request, Optional<TransactionMetadata> known) {
        return describe(request.decide(known, NOW_MS));
    }

    private static String describe(TransactionDecision decision) {
        return switch (decision) {
            case TransactionDecision.Respond answer -> answer.error().name();
            case TransactionDecision.Write write ->
                write.next()
                        .map(next -> next.state() + " epoch " + next.producer().epoch)
                        .orElse("deleted");
            case TransactionDecision.AbortFirst first -> "abort first";
            case TransactionDecision.NeedProducerId need -> "needs a producer id";
        };
    }
}
