package io.regent.broker.txn;

import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/** The result of evaluating a {@link TransactionOperation}. */
sealed interface TransactionDecision {
    /** Respond immediately. CONCURRENT_TRANSACTIONS means that the operation may succeed a moment later. */
    record Respond(Errors error) implements TransactionDecision {}

    /** Write the next state, and succeed once it is replicated. An empty state deletes the id. */
    record Write(Optional<TransactionMetadata> next) implements TransactionDecision {}

    /** Abort the open transaction, then retry the operation. */
    record AbortFirst(TransactionMetadata aborted) implements TransactionDecision {}

    /** Retry the operation with a new producer id. */
    record NeedProducerId(LongFunction<TransactionOperation> next) implements TransactionDecision {}
}
