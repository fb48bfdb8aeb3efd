package io.regent.broker.txn;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * A transactional id as {@code __transaction_state} has it, and the states that may follow. Immutable.
 *
 * @param producer the only producer that may write now
 * @param previous the producer's id and epoch before its last InitProducerId, which it may retry
 * @param timeoutMs after how long an open transaction is aborted
 * @param partitions the partitions of the transaction, until all have its marker
 * @param updatedMs when this state was decided
 * @param startedMs when the latest transaction began, or {@link #NOT_STARTED}
 */
record TransactionMetadata(
        ProducerIdAndEpoch producer,
        ProducerIdAndEpoch previous,
        int timeoutMs,
        TransactionState state,
        Set<TopicPartition> partitions,
        long updatedMs,
        long startedMs) {

    static final long NOT_STARTED = -1;

    /** The state in which the producer can begin its first transaction. */
    static TransactionMetadata initialized(
            ProducerIdAndEpoch producer, ProducerIdAndEpoch previous, int timeoutMs, long nowMs) {
        return new TransactionMetadata(
                producer, previous, timeoutMs, TransactionState.EMPTY, Set.of(), nowMs, NOT_STARTED);
    }

    /** The state after partitions are added. A transaction begins if none is open. */
    TransactionMetadata with(Set<TopicPartition> added, long nowMs) {
        Set<TopicPartition> all = new LinkedHashSet<>(partitions);
        all.addAll(added);
        return new TransactionMetadata(
                producer,
                ProducerIdAndEpoch.NONE,
                timeoutMs,
                TransactionState.ONGOING,
                Collections.unmodifiableSet(all),
                nowMs,
                state == TransactionState.ONGOING ? startedMs : nowMs);
    }

    TransactionMetadata prepared(boolean commit, long nowMs) {
        return ending(producer, commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT, nowMs);
    }

    /** The state that aborts the transaction and fences its producer, by a new epoch that no producer gets. */
    TransactionMetadata fenced(long nowMs) {
        ProducerIdAndEpoch nobody = new ProducerIdAndEpoch(producer.producerId, (short) (producer.epoch + 1));
        return ending(nobody, TransactionState.PREPARE_ABORT, nowMs);
    }

    private TransactionMetadata ending(ProducerIdAndEpoch next, TransactionState outcome, long nowMs) {
        return new TransactionMetadata(next, ProducerIdAndEpoch.NONE, timeoutMs, outcome, partitions, nowMs, startedMs);
    }

    /** The state after all partitions have the marker. */
    TransactionMetadata completed(long nowMs) {
        TransactionState outcome = state == TransactionState.PREPARE_COMMIT
                ? TransactionState.COMPLETE_COMMIT
                : TransactionState.COMPLETE_ABORT;
        return new TransactionMetadata(producer, previous, timeoutMs, outcome, Set.of(), nowMs, startedMs);
    }
}
