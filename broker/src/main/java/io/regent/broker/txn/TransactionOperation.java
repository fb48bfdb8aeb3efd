package io.regent.broker.txn;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * What a client, or the coordinator itself, wants of one transactional id, with the rules for it. Pure: the time comes
 * as an argument.
 */
sealed interface TransactionOperation {

    /** @param known what is replicated of the id; empty if the coordinator does not know it */
    TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs);

    /** Why it is refused already while something else is being written for the id. */
    default Optional<Errors> refusal(Optional<TransactionMetadata> known) {
        return Optional.empty();
    }

    /** Why this producer has no say in a transaction. */
    static Optional<Errors> refusalOf(ProducerIdAndEpoch producer, Optional<TransactionMetadata> known) {
        if (known.isEmpty() || known.get().producer().producerId != producer.producerId) {
            return Optional.of(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        return known.get().producer().epoch == producer.epoch ? Optional.empty() : Optional.of(Errors.PRODUCER_FENCED);
    }

    /** Whether a partition is in the producer's open transaction, so that it may take the producer's records. */
    static Errors verify(ProducerIdAndEpoch producer, TopicPartition partition, Optional<TransactionMetadata> known) {
        return refusalOf(producer, known).orElseGet(() -> {
            TransactionMetadata now = known.orElseThrow();
            if (now.state().isPrepared()) {
                return Errors.CONCURRENT_TRANSACTIONS;
            }
            return now.partitions().contains(partition) ? Errors.NONE : Errors.TRANSACTION_ABORTABLE;
        });
    }

    /**
     * Gives a producer the id, and fences all that had it. An open transaction of theirs is aborted.
     *
     * @param expected the producer that asks, if it goes on after an error (KIP-360): it may not fence a later one
     * @param newId a producer id that nobody has, if one was needed
     */
    record InitProducerId(int timeoutMs, Optional<ProducerIdAndEpoch> expected, OptionalLong newId)
            implements TransactionOperation {
        /** The epoch after it is left for the abort of the last transaction. */
        static final short LAST_EPOCH = Short.MAX_VALUE - 1;

        @Override
        public TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs) {
            if (known.isEmpty()) {
                return withNewId(ProducerIdAndEpoch.NONE, nowMs);
            }
            TransactionMetadata now = known.get();
            boolean repeats = expected.filter(producer -> producer.isValid() && producer.equals(now.previous()))
                    .isPresent();
            if (expected.isPresent() && !repeats && !expected.get().equals(now.producer())) {
                return new TransactionDecision.Answer(Errors.PRODUCER_FENCED);
            }
            return switch (now.state()) {
                case PREPARE_COMMIT, PREPARE_ABORT -> new TransactionDecision.Answer(Errors.CONCURRENT_TRANSACTIONS);
                case ONGOING -> new TransactionDecision.AbortFirst(now.fenced(nowMs));
                case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT ->
                    repeats ? write(now.producer(), now.previous(), nowMs) : next(now.producer(), nowMs);
            };
        }

        private TransactionDecision next(ProducerIdAndEpoch before, long nowMs) {
            ProducerIdAndEpoch previous = expected.isPresent() ? before : ProducerIdAndEpoch.NONE;
            return before.epoch >= LAST_EPOCH
                    ? withNewId(previous, nowMs)
                    : write(new ProducerIdAndEpoch(before.producerId, (short) (before.epoch + 1)), previous, nowMs);
        }

        private TransactionDecision withNewId(ProducerIdAndEpoch previous, long nowMs) {
            return newId.isPresent()
                    ? write(new ProducerIdAndEpoch(newId.getAsLong(), (short) 0), previous, nowMs)
                    : new TransactionDecision.NeedProducerId(
                            id -> new InitProducerId(timeoutMs, expected, OptionalLong.of(id)));
        }

        private TransactionDecision write(ProducerIdAndEpoch producer, ProducerIdAndEpoch previous, long nowMs) {
            return new TransactionDecision.Write(
                    Optional.of(TransactionMetadata.initialized(producer, previous, timeoutMs, nowMs)));
        }
    }

    /** Adds partitions to the transaction, and begins one if none is open. */
    record AddPartitions(ProducerIdAndEpoch producer, Set<TopicPartition> partitions) implements TransactionOperation {
        @Override
        public Optional<Errors> refusal(Optional<TransactionMetadata> known) {
            return refusalOf(producer, known);
        }

        @Override
        public TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs) {
            Optional<Errors> refusal = refusal(known);
            if (refusal.isPresent()) {
                return new TransactionDecision.Answer(refusal.get());
            }
            TransactionMetadata now = known.orElseThrow();
            if (now.state().isPrepared()) {
                return new TransactionDecision.Answer(Errors.CONCURRENT_TRANSACTIONS);
            }
            boolean hasAll =
                    now.state() == TransactionState.ONGOING && now.partitions().containsAll(partitions);
            return hasAll
                    ? new TransactionDecision.Answer(Errors.NONE)
                    : new TransactionDecision.Write(Optional.of(now.with(partitions, nowMs)));
        }
    }

    /** Commits or aborts. It has succeeded when the outcome is replicated; the markers come after that. */
    record EndTransaction(ProducerIdAndEpoch producer, boolean commit) implements TransactionOperation {
        @Override
        public Optional<Errors> refusal(Optional<TransactionMetadata> known) {
            return refusalOf(producer, known);
        }

        @Override
        public TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs) {
            Optional<Errors> refusal = refusal(known);
            if (refusal.isPresent()) {
                return new TransactionDecision.Answer(refusal.get());
            }
            TransactionMetadata now = known.orElseThrow();
            return switch (now.state()) {
                case ONGOING -> new TransactionDecision.Write(Optional.of(now.prepared(commit, nowMs)));
                case EMPTY -> new TransactionDecision.Answer(Errors.INVALID_TXN_STATE);
                case PREPARE_COMMIT -> ended(commit, Errors.CONCURRENT_TRANSACTIONS);
                case PREPARE_ABORT -> ended(!commit, Errors.CONCURRENT_TRANSACTIONS);
                case COMPLETE_COMMIT -> ended(commit, Errors.NONE);
                case COMPLETE_ABORT -> ended(!commit, Errors.NONE);
            };
        }

        /** The request may be a retry, whose first answer was lost. */
        private static TransactionDecision ended(boolean asRequested, Errors then) {
            return new TransactionDecision.Answer(asRequested ? then : Errors.INVALID_TXN_STATE);
        }
    }

    /**
     * Aborts a transaction that has been open for longer than its timeout.
     *
     * @param overdue the state in which it was found so: a write that was under way may have ended it since
     */
    record AbortOverdue(TransactionMetadata overdue) implements TransactionOperation {
        @Override
        public TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs) {
            return known.filter(overdue::equals)
                    .<TransactionDecision>map(now -> new TransactionDecision.Write(Optional.of(now.fenced(nowMs))))
                    .orElseGet(() -> new TransactionDecision.Answer(Errors.NONE));
        }
    }

    /**
     * Notes that all partitions of an ended transaction have its marker.
     *
     * @param prepared the outcome that was sent: when this comes again, the next transaction may have ended
     */
    record Complete(TransactionMetadata prepared) implements TransactionOperation {
        @Override
        public TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs) {
            return known.filter(prepared::equals)
                    .<TransactionDecision>map(now -> new TransactionDecision.Write(Optional.of(now.completed(nowMs))))
                    .orElseGet(() -> new TransactionDecision.Answer(Errors.NONE));
        }
    }

    /**
     * Deletes an id that nobody has used for long.
     *
     * @param unused the state in which it was found so: a write that was under way may have changed it since
     */
    record Expire(TransactionMetadata unused) implements TransactionOperation {
        @Override
        public TransactionDecision decide(Optional<TransactionMetadata> known, long nowMs) {
            return known.filter(unused::equals).isPresent()
                    ? new TransactionDecision.Write(Optional.empty())
                    : new TransactionDecision.Answer(Errors.NONE);
        }
    }
}
