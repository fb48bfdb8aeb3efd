package io.regent.broker.txn;

import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/** A request until it is answered. It may be tried several times. Confined to the coordinator's thread. */
final class PendingOperation {
    /** @param producer who has the transactional id now, if there was no error */
    record Outcome(Errors error, ProducerIdAndEpoch producer) {
        static Outcome refused(Errors error) {
            return new Outcome(error, ProducerIdAndEpoch.NONE);
        }
    }

    private final String id;
    private final Consumer<Outcome> reply;
    private TransactionOperation request;
    private boolean answered;
    private boolean waited;
    private boolean written;

    PendingOperation(String id, TransactionOperation request, Consumer<Outcome> reply) {
        this.id = id;
        this.request = request;
        this.reply = reply;
    }

    String id() {
        return id;
    }

    TransactionOperation request() {
        return request;
    }

    void changeTo(TransactionOperation next) {
        request = next;
    }

    boolean isAnswered() {
        return answered;
    }

    /** Only the first answer counts. */
    void answer(Outcome outcome) {
        if (!answered) {
            answered = true;
            reply.accept(outcome);
        }
    }

    void refuse(Errors error) {
        answer(Outcome.refused(error));
    }

    void beginsToBeWritten() {
        written = true;
    }

    /** Makes the client ask again, unless the request is taking effect: it would then take effect twice. */
    void endWait() {
        if (!written) {
            refuse(Errors.CONCURRENT_TRANSACTIONS);
        }
    }

    /** Whether it begins to wait now, for the first time. */
    boolean beginsToWait() {
        boolean first = !waited;
        waited = true;
        return first;
    }
}
