package io.regent.broker.api.txn;

import io.regent.broker.network.Request;
import org.apache.kafka.common.protocol.Errors;

/** The error of a producer that another one with its transactional id has replaced. Pure. */
final class FencedError {
    private FencedError() {}

    /** Old clients do not know PRODUCER_FENCED, and treat INVALID_PRODUCER_EPOCH as fatal. */
    static Errors of(Errors error, Request request, short firstVersion) {
        return error == Errors.PRODUCER_FENCED && request.header().apiVersion() < firstVersion
                ? Errors.INVALID_PRODUCER_EPOCH
                : error;
    }
}
