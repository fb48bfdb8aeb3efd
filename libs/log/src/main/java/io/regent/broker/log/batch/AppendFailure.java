package io.regent.broker.log.batch;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse.RecordError;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/**
 * Why an append was refused, as a produce response reports it: the error, the invalid records (KIP-467) and a message.
 * Immutable.
 *
 * @param message what was wrong, or null where the error code says it all
 */
public record AppendFailure(Errors error, List<RecordError> recordErrors, String message) {

    /** Converts any exception of {@code PartitionLog.appendAsLeader}. */
    public static AppendFailure of(Throwable failure) {
        if (failure instanceof RecordValidationException invalid) {
            return new AppendFailure(
                    Errors.forException(invalid.invalidException()),
                    invalid.recordErrors(),
                    invalid.invalidException().getMessage());
        }
        return new AppendFailure(Errors.forException(failure), List.of(), failure.getMessage());
    }
}
