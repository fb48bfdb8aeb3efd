package io.regent.broker.txn;

import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/** What follows from a {@link TransactionOperation}. */
sealed interface TransactionDecision {
    /** It is answered at once. CONCURRENT_TRANSACTIONS means that it may succeed a moment later. */
    record Answer(Errors error) implements TransactionDecision {}

    /** It succeeds when this is replicated. Empty: the id is deleted. */
    record Write(Optional<TransactionMetadata> next) implements TransactionDecision {}

    /** The open transaction is aborted; then the request is tried again. */
    record AbortFirst(TransactionMetadata aborted) implements TransactionDecision {}

    /** It is tried again with a new producer id. */
    record NeedProducerId(LongFunction<TransactionOperation> next) implements TransactionDecision {}
}
