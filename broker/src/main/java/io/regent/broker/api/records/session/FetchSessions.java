package io.regent.broker.api.records.session;

import com.yammer.metrics.core.Meter;
import io.regent.broker.api.records.session.FetchSession.Usage;
import io.regent.broker.replica.serving.FetchSet;
import io.regent.broker.replica.serving.Fetches;
import io.regent.common.AttemptLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.ThreadUtils;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cache of fetch sessions, with at most {@code max.incremental.fetch.session.cache.slots} entries (KIP-227), which
 * take an eighth of the heap at most. A client for which there is no room fetches without a session.
 *
 * <p>Any thread may call it. A session may be evicted at any time; its client then starts again with a full fetch.
 */
public final class FetchSessions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FetchSessions.class);

    /** Clients that still read ask far more often, and a suspension costs the others one read of each partition. */
    public static final long SUSPEND_AFTER_MS = 30_000;

    private static final int SHARE_OF_HEAP = 8;

    /**
     * This exceeds the reads that the default numbers of threads can have stalled. While all closers are busy, ended
     * sessions wait for one.
     */
    static final int MAX_CLOSERS = 32;

    private static final int CLOSER_IDLE_SECONDS = 30;

    private static final String EVICTIONS_METRIC = "IncrementalFetchSessionEvictionsPerSec";
    private static final String SESSIONS_METRIC = "NumIncrementalFetchSessions";
    private static final String PARTITIONS_METRIC = "NumIncrementalFetchPartitionsCached";

    private final Time time;
    private final AttemptLimit logLines = AttemptLimit.oncePer(Duration.ofMinutes(5));
    private final KafkaMetricsGroup metrics = new KafkaMetricsGroup("kafka.server", "FetchSessionCache");

    /** Guarded by this object's lock, which every fetch needs: work on a session's partitions is done outside it. */
    private final SessionCache cache;

    /** Sessions that have left the cache. The next request passes them to the closers. */
    private final Queue<FetchSession> ended = new ConcurrentLinkedQueue<>();

    /**
     * Closing a session waits for its read, which may wait for a disk. So each such read may hold one of these threads.
     */
    private final ExecutorService closers;

    public FetchSessions(int maxSessions, Time time) {
        this(
                maxSessions,
                Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP,
                time,
                new ThreadPoolExecutor(
                        0,
                        MAX_CLOSERS,
                        CLOSER_IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        ThreadUtils.createThreadFactory("fetch-session-closer-%d", true),
                        new ThreadPoolExecutor.DiscardPolicy()));
    }

    FetchSessions(int maxSessions, long maxBytes, Time time, ExecutorService closers) {
        this.closers = closers;
        this.time = time;
        Meter evictions = metrics.newMeter(EVICTIONS_METRIC, "evictions", TimeUnit.SECONDS);
        this.cache = new SessionCache(maxSessions, maxBytes, evicted -> {
            evictions.mark();
            ended.add(evicted);
        });
        metrics.newGauge(SESSIONS_METRIC, this::size);
        metrics.newGauge(PARTITIONS_METRIC, this::cachedPartitions);
    }

    /**
     * Combines a request with its session; the session, if any, moves to its next epoch.
     *
     * @param fetches makes the set of partitions for a full request
     */
    public FetchContext context(FetchRequest request, SessionOwner sender, Fetches fetches) {
        FetchMetadata metadata = request.metadata();
        try {
            if (!metadata.isFull()) {
                return incremental(request, sender, fetches);
            }
            if (metadata.sessionId() != FetchMetadata.INVALID_SESSION_ID) {
                remove(metadata.sessionId(), sender);
            }
            return full(request, sender, fetches, metadata.epoch() != FetchMetadata.FINAL_EPOCH);
        } finally {
            closeEnded();
        }
    }

    private FetchContext full(FetchRequest request, SessionOwner sender, Fetches fetches, boolean wantsSession) {
        FetchSet partitions = fetches.newSet();
        partitions.update(request);
        return new FetchContext.Full(partitions, () -> {
            boolean opens = wantsSession && partitions.size() > 0;
            return opens ? open(partitions, sender, FetchSet.usesTopicIds(request)) : FetchMetadata.INVALID_SESSION_ID;
        });
    }

    private FetchContext incremental(FetchRequest request, SessionOwner sender, Fetches fetches) {
        FetchSession session = find(request.data().sessionId(), sender).orElse(null);
        if (session == null) {
            return new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.usesTopicIds != FetchSet.usesTopicIds(request)) {
            return new FetchContext.Refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        Optional<Usage> usage = session.update(request, time.hiResClockMs());
        if (usage.isEmpty()) {
            return new FetchContext.Refused(Errors.INVALID_FETCH_SESSION_EPOCH);
        }
        if (usage.get().partitions() == 0) {
            remove(session.id, sender);
            return full(request, sender, fetches, false);
        }
        if (keep(session, usage.get())) {
            return new FetchContext.Incremental(session, request.data().sessionEpoch());
        }
        session.partitions.close();
        return new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    /** @return the new session's id, or the invalid id if the cache has no room */
    private synchronized int open(FetchSet partitions, SessionOwner owner, boolean usesTopicIds) {
        long nowMs = time.hiResClockMs();
        FetchSession session = new FetchSession(newId(), owner, usesTopicIds, nowMs, partitions);
        if (cache.put(session, Usage.of(partitions, nowMs))) {
            return session.id;
        }
        if (logLines.tryAcquire(Time.SYSTEM.hiResClockMs())) {
            LOG.info(
                    "The cache of fetch sessions is full, with {} sessions of {} partitions. Further clients fetch without a session, which costs more."
                            + " Raise max.incremental.fetch.session.cache.slots or the heap.",
                    cache.size(),
                    cache.partitions());
        }
        return FetchMetadata.INVALID_SESSION_ID;
    }

    /**
     * Unsubscribes the sessions that nobody uses. A client that dies leaves its session in the cache, where it would
     * slow down every append and hold on to deleted logs. Called periodically.
     */
    public void suspendUnused() {
        List<FetchSession> unused;
        synchronized (this) {
            unused = cache.unusedSince(time.hiResClockMs() - SUSPEND_AFTER_MS);
        }
        unused.forEach(session -> session.partitions.suspend());
        closeEnded();
    }

    private void closeEnded() {
        if (!ended.isEmpty()) {
            closers.execute(this::drainEnded);
        }
    }

    private void drainEnded() {
        for (FetchSession session = ended.poll(); session != null; session = ended.poll()) {
            session.partitions.close();
        }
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
        find(sessionId, sender).ifPresent(session -> {
            cache.remove(sessionId);
            ended.add(session);
        });
    }

    private synchronized int size() {
        return cache.size();
    }

    private synchronized long cachedPartitions() {
        return cache.partitions();
    }

    @Override
    public void close() {
        closers.shutdown();
        metrics.removeMetric(SESSIONS_METRIC);
        metrics.removeMetric(PARTITIONS_METRIC);
        metrics.removeMetric(EVICTIONS_METRIC);
    }
}
