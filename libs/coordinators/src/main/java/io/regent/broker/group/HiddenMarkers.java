package io.regent.broker.group;

import io.regent.broker.log.PartitionLog;
import java.util.Optional;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;

/** Finds the outcome of a transaction without its marker, as a consumer with {@code read_committed} would see it. */
final class HiddenMarkers {
    private HiddenMarkers() {}

    /**
     * Returns the outcome of the transaction that has a record at this offset, or nothing if it is still open. If the
     * log cannot tell, it counts as aborted: an older offset repeats records, whereas a newer one would skip some.
     */
    static Optional<TransactionResult> outcomeOf(PartitionLog log, long producerId, long offset) {
        if (log.damage().doubtfulTransactions().orElse(Long.MAX_VALUE) <= offset
                || isAborted(log, producerId, offset)) {
            return Optional.of(TransactionResult.ABORT);
        }
        ProducerStateEntry producer = log.producers().active().get(producerId);
        boolean isOpen = producer != null && producer.currentTxnFirstOffset().orElse(Long.MAX_VALUE) <= offset;
        return isOpen ? Optional.empty() : Optional.of(TransactionResult.COMMIT);
    }

    private static boolean isAborted(PartitionLog log, long producerId, long offset) {
        return log.abortedTransactions(offset, offset + 1).stream()
                .anyMatch(abort -> abort.producerId() == producerId && abort.lastOffset() > offset);
    }
}
