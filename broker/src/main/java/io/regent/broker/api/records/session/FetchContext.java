package io.regent.broker.api.records.session;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The partitions that one fetch request reads, including those of its session, and how its response is built.
 *
 * <p>Used for one request; {@link #respond} is called once, after {@link #forEach}, possibly by another thread.
 */
public sealed interface FetchContext {
    /** Calls {@code action} for each partition to read, in order. */
    void forEach(BiConsumer<TopicIdPartition, FetchRequest.PartitionData> action);

    /** Builds the response from the data of all partitions, in order; the session records what it sends. */
    FetchResponse respond(Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData);

    /** The response for a client over its quota, instead of {@link #respond}: no partitions, and no new session. */
    default FetchResponse throttled() {
        return respond(Map.of());
    }

    /** A request with an invalid session id or epoch; its response has only the error. */
    record Refused(Errors error) implements FetchContext {
        @Override
        public void forEach(BiConsumer<TopicIdPartition, FetchRequest.PartitionData> action) {}

        @Override
        public FetchResponse respond(Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
            return FetchResponse.of(error, 0, FetchMetadata.INVALID_SESSION_ID, new LinkedHashMap<>());
        }
    }

    /** A request without a session. */
    record Sessionless(Map<TopicIdPartition, FetchRequest.PartitionData> requested) implements FetchContext {
        @Override
        public void forEach(BiConsumer<TopicIdPartition, FetchRequest.PartitionData> action) {
            requested.forEach(action);
        }

        @Override
        public FetchResponse respond(Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
            return FetchResponse.of(Errors.NONE, 0, FetchMetadata.INVALID_SESSION_ID, new LinkedHashMap<>(fetchedData));
        }
    }

    /** A full fetch request that opens a session, if the cache has room. */
    record Full(
            FetchSessions sessions,
            Map<TopicIdPartition, FetchRequest.PartitionData> requested,
            boolean usesTopicIds,
            SessionOwner owner)
            implements FetchContext {
        @Override
        public void forEach(BiConsumer<TopicIdPartition, FetchRequest.PartitionData> action) {
            requested.forEach(action);
        }

        @Override
        public FetchResponse respond(Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
            return FetchResponse.of(Errors.NONE, 0, sessions.open(this, fetchedData), new LinkedHashMap<>(fetchedData));
        }

        @Override
        public FetchResponse throttled() {
            return new Sessionless(requested).throttled();
        }
    }

    /** A request that names only the partitions changed since the previous one. */
    record Incremental(FetchSession session, int requestEpoch, Map<Uuid, String> namesById) implements FetchContext {
        @Override
        public void forEach(BiConsumer<TopicIdPartition, FetchRequest.PartitionData> action) {
            session.forEach(namesById, action);
        }

        @Override
        public FetchResponse respond(Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
            return session.respond(requestEpoch, fetchedData);
        }
    }
}
