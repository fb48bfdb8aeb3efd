package io.regent.broker.api.records.session;

import com.yammer.metrics.core.Meter;
import io.regent.broker.api.records.session.FetchSession.Usage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * The cache of fetch sessions, with at most {@code max.incremental.fetch.session.cache.slots} entries (KIP-227),
 * which take an eighth of the heap at most. A client for which there is no room fetches without a session.
 *
 * <p>Any thread may call it. A session may be evicted at any time; its client then starts again with a full fetch.
 */
public final class FetchSessions implements AutoCloseable {
    private static final int SHARE_OF_HEAP = 8;

    private static final String EVICTIONS_METRIC = "IncrementalFetchSessionEvictionsPerSec";
    private static final String SESSIONS_METRIC = "NumIncrementalFetchSessions";
    private static final String PARTITIONS_METRIC = "NumIncrementalFetchPartitionsCached";

    private final Time time;
    private final KafkaMetricsGroup metrics = new KafkaMetricsGroup("kafka.server", "FetchSessionCache");

    /** Guarded by this object's lock, which every fetch needs: work on a session's partitions is done outside it. */
    private final SessionCache cache;

    public FetchSessions(int maxSessions, Time time) {
        this(maxSessions, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP, time);
    }

    FetchSessions(int maxSessions, long maxBytes, Time time) {
        this.time = time;
        Meter evictions = metrics.newMeter(EVICTIONS_METRIC, "evictions", TimeUnit.SECONDS);
        this.cache = new SessionCache(maxSessions, maxBytes, evictions::mark);
        metrics.newGauge(SESSIONS_METRIC, this::size);
        metrics.newGauge(PARTITIONS_METRIC, this::cachedPartitions);
    }

    /** Combines a request with its session; the session, if any, moves to its next epoch. */
    public FetchContext context(FetchRequest request, SessionOwner sender, Map<Uuid, String> namesById) {
        Map<TopicIdPartition, FetchRequest.PartitionData> requested = request.fetchData(namesById);
        FetchMetadata metadata = request.metadata();
        boolean usesTopicIds = request.version() >= 13;
        if (!metadata.isFull()) {
            return incremental(
                    metadata, sender, requested, request.forgottenTopics(namesById), usesTopicIds, namesById);
        }
        remove(metadata.sessionId(), sender);
        return metadata.epoch() == FetchMetadata.FINAL_EPOCH
                ? new FetchContext.Sessionless(requested)
                : new FetchContext.Full(this, requested, usesTopicIds, sender);
    }

    private FetchContext incremental(
            FetchMetadata metadata,
            SessionOwner sender,
            Map<TopicIdPartition, FetchRequest.PartitionData> requested,
            List<TopicIdPartition> forgotten,
            boolean usesTopicIds,
            Map<Uuid, String> namesById) {
        FetchSession session = find(metadata.sessionId(), sender).orElse(null);
        if (session == null) {
            return new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.usesTopicIds != usesTopicIds) {
            return new FetchContext.Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        Optional<Usage> usage = session.update(metadata.epoch(), requested, forgotten, time.hiResClockMs());
        if (usage.isEmpty()) {
            return new FetchContext.Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
        }
        if (usage.get().partitions() == 0) {
            remove(session.id, sender);
            return new FetchContext.Sessionless(requested);
        }
        return keep(session, usage.get())
                ? new FetchContext.Incremental(session, metadata.epoch(), namesById)
                : new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    /** Opens a session for a full fetch. @return its id, or the invalid id if the cache has no room */
    int open(FetchContext.Full fetch, Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
        Optional<FetchSession> session = fetchedData.isEmpty()
                ? Optional.empty()
                : add(fetch, FetchSession.usageOf(fetchedData.keySet(), time.hiResClockMs()));
        session.ifPresent(added -> added.open(fetch.requested(), fetchedData));
        return session.map(added -> added.id).orElse(FetchMetadata.INVALID_SESSION_ID);
    }

    private synchronized Optional<FetchSession> add(FetchContext.Full fetch, Usage usage) {
        FetchSession session = new FetchSession(newId(), fetch.owner(), fetch.usesTopicIds(), usage.lastUsedMs());
        return cache.put(session, usage) ? Optional.of(session) : Optional.empty();
    }

    private int newId() {
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        } while (cache.find(id).isPresent());
        return id;
    }

    /** False if the session was evicted meanwhile, or has outgrown the room in the cache. */
    private synchronized boolean keep(FetchSession session, Usage usage) {
        return cache.find(session.id).equals(Optional.of(session)) && cache.put(session, usage);
    }

    private synchronized Optional<FetchSession> find(int sessionId, SessionOwner sender) {
        return cache.find(sessionId).filter(session -> session.owner.equals(sender));
    }

    private synchronized void remove(int sessionId, SessionOwner sender) {
        if (find(sessionId, sender).isPresent()) {
            cache.remove(sessionId);
        }
    }

    private synchronized int size() {
        return cache.size();
    }

    private synchronized long cachedPartitions() {
        return cache.partitions();
    }

    @Override
    public void close() {
        metrics.removeMetric(SESSIONS_METRIC);
        metrics.removeMetric(PARTITIONS_METRIC);
        metrics.removeMetric(EVICTIONS_METRIC);
    }
}
