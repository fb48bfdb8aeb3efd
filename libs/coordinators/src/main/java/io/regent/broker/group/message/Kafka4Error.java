package io.regent.broker.group.message;

import io.regent.broker.group.convert.GroupErrors;
import io.regent.broker.protocol.ErrorResponses;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.errors.ApiException;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.common.requests.ApiError;

/**
 * An error as Kafka 4 reports it for consumer and streams groups.
 *
 * @param message null if there is nothing to add to the code
 */
public record Kafka4Error(short code, String message) {
    public Kafka4Error {
        message = ErrorResponses.shortened(message);
    }

    public Kafka4Error(Errors error) {
        this(error.code(), null);
    }

    /**
     * The state machine and the checks throw Kafka 4's exceptions; the log and the rest of the broker throw those of
     * Kafka 3.9.
     */
    public static Kafka4Error of(Kafka4Api api, Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        if (cause instanceof ApiException && Errors.forException(cause) != Errors.UNKNOWN_SERVER_ERROR) {
            ApiError refusal = ApiError.fromThrowable(cause);
            return new Kafka4Error(refusal.error().code(), refusal.message());
        }
        var original = org.apache.kafka.common.requests.ApiError.fromThrowable(cause);
        var reported = GroupErrors.of(api.requestName(), cause);
        return switch (original.error()) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                new Kafka4Error(
                        Errors.UNKNOWN_SERVER_ERROR.code(),
                        "The group's records exceed max.message.bytes of __consumer_offsets.");
            default -> new Kafka4Error(reported.code(), reported == original.error() ? original.message() : null);
        };
    }
}
