package io.regent.broker.api.records.session;

import io.regent.broker.replica.serving.FetchSet;
import java.util.List;
import java.util.function.IntSupplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.storage.internals.log.FetchParams;

/** What one fetch request is to its session. */
public sealed interface FetchContext {

    /** A request with an invalid session id or epoch; its response has only the error. */
    record Refused(Errors error) implements FetchContext {

        public FetchResponse response() {
            return FetchContext.response(error, FetchMetadata.INVALID_SESSION_ID, List.of());
        }
    }

    /** A request that is served. Its methods are called under the monitor of its partitions. */
    sealed interface Accepted extends FetchContext {

        /** All that it fetches, including those of its session. */
        FetchSet partitions();

        /** False once a later request has taken over the session. Only {@link #withoutPartitions} is left then. */
        boolean isCurrent();

        /** The response with what the last read found. */
        FetchResponse respond(FetchParams params);

        /** The response instead of {@link #respond}, as for a client over its quota. It opens no session. */
        FetchResponse withoutPartitions();
    }

    /**
     * A request that names all its partitions.
     *
     * @param opener opens a session for them if one is wanted and has room, and returns its id or else the invalid one
     */
    record Full(FetchSet partitions, IntSupplier opener) implements Accepted {

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public FetchResponse respond(FetchParams params) {
            List<FetchableTopicResponse> topics = partitions.send(params, false);
            int sessionId = opener.getAsInt();
            if (sessionId == FetchMetadata.INVALID_SESSION_ID) {
                partitions.close();
            }
            return response(Errors.NONE, sessionId, topics);
        }

        @Override
        public FetchResponse withoutPartitions() {
            partitions.close();
            return response(Errors.NONE, FetchMetadata.INVALID_SESSION_ID, List.of());
        }
    }

    /** A request that names only the partitions changed since the previous one. */
    record Incremental(FetchSession session, int requestEpoch) implements Accepted {

        @Override
        public FetchSet partitions() {
            return session.partitions;
        }

        @Override
        public boolean isCurrent() {
            return session.isAfter(requestEpoch);
        }

        @Override
        public FetchResponse respond(FetchParams params) {
            return response(Errors.NONE, session.id, session.partitions.send(params, true));
        }

        @Override
        public FetchResponse withoutPartitions() {
            if (!isCurrent()) {
                return response(Errors.INVALID_FETCH_SESSION_EPOCH, session.id, List.of());
            }
            session.partitions.discard();
            return response(Errors.NONE, session.id, List.of());
        }
    }

    private static FetchResponse response(Errors error, int sessionId, List<FetchableTopicResponse> topics) {
        return new FetchResponse(new FetchResponseData()
                .setErrorCode(error.code())
                .setSessionId(sessionId)
                .setResponses(topics));
    }
}
