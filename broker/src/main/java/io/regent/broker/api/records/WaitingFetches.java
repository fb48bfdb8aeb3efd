package io.regent.broker.api.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.network.Request;
import io.regent.broker.replica.serving.FetchWait;
import io.regent.common.AttemptLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of the fetches that wait for records, over all connections.
 *
 * <p>Any thread may call it. A wait that is ended here gets the same response as at its timeout. Its client is then
 * throttled for a moment, or it would fetch again at once and end the next wait, without end.
 */
final class WaitingFetches {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingFetches.class);

    /** The request with its header, and its timer task. */
    private static final int REQUEST_BYTES = 2048;

    /** What a partition or a topic takes in the request and as a slot. */
    private static final int ENTRY_BYTES = 400;

    /** How much larger a request is once it is parsed. */
    private static final int PARSED_PER_SENT_BYTE = 4;

    private record Wait(long bytes, Request request) {}

    private final long limitBytes;
    private final AttemptLimit logLines = AttemptLimit.oncePer(Duration.ofMinutes(5));
    private final int maxPauseMs;

    /** Oldest first. */
    @GuardedBy("this")
    private final SequencedMap<FetchWait, Wait> waits = new LinkedHashMap<>();

    @GuardedBy("this")
    private long heldBytes;

    /** @param maxPauseMs how long a displaced client is throttled, unless it has asked for a shorter wait */
    WaitingFetches(long limitBytes, int maxPauseMs) {
        this.maxPauseMs = maxPauseMs;
        this.limitBytes = limitBytes;
    }

    /**
     * About how much heap a fetch takes while it waits. Partitions that it does not name belong to its session, and
     * count against the memory for sessions.
     */
    static long bytesOf(FetchRequest request) {
        FetchRequestData data = request.data();
        long entries = 0;
        for (FetchRequestData.FetchTopic topic : data.topics()) {
            entries += 1 + topic.partitions().size();
        }
        for (FetchRequestData.ForgottenTopic topic : data.forgottenTopicsData()) {
            entries += 1 + topic.partitions().size();
        }
        long sentBytes = data.size(new ObjectSerializationCache(), request.version());
        return REQUEST_BYTES + entries * ENTRY_BYTES + sentBytes * PARSED_PER_SENT_BYTE;
    }

    /**
     * Counts a fetch until it is removed, and ends the oldest waits to make room for it: ordinary clients do not wait
     * long. The newest always waits, or a client with more partitions than the limit allows would fetch in a busy loop.
     */
    void add(FetchWait fetch, Request request) {
        long bytes = bytesOf(request.body(FetchRequest.class));
        List<FetchWait> displaced = new ArrayList<>();
        synchronized (this) {
            if (fetch.hasEnded()) {
                return;
            }
            heldBytes += bytes;
            while (heldBytes > limitBytes && !waits.isEmpty()) {
                Request oldest = waits.firstEntry().getValue().request;
                oldest.throttle(
                        Math.min(maxPauseMs, oldest.body(FetchRequest.class).maxWait()));
                displaced.add(waits.firstEntry().getKey());
                remove(displaced.getLast());
            }
            waits.put(fetch, new Wait(bytes, request));
        }

        displaced.forEach(FetchWait::end);
        if (!displaced.isEmpty() && logLines.tryAcquire(Time.SYSTEM.hiResClockMs())) {
            LOG.warn(
                    "Waiting fetches have reached their memory limit of {} bytes. The oldest get an early response, and their clients pause for up to {} ms."
                            + " Raise the heap or max.incremental.fetch.session.cache.slots.",
                    limitBytes,
                    maxPauseMs);
        }
    }

    /** Ends the waits of clients that have closed their connections. Called periodically. */
    void endAbandoned() {
        List<FetchWait> abandoned = new ArrayList<>();
        synchronized (this) {
            waits.forEach((fetch, wait) -> {
                if (!wait.request.isConnected()) {
                    abandoned.add(fetch);
                }
            });
        }
        abandoned.forEach(FetchWait::end);
    }

    /** Called when a wait has ended. */
    synchronized void remove(FetchWait fetch) {
        Wait removed = waits.remove(fetch);
        heldBytes -= removed == null ? 0 : removed.bytes;
    }
}
