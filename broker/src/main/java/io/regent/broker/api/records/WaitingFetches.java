package io.regent.broker.api.records;

import io.regent.broker.replica.serving.FetchWait;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Limits the memory of the fetches that wait for records, over all connections.
 *
 * <p>Any thread may call it. A wait that is ended here gets the same response as at its timeout, so its client only
 * fetches again sooner.
 */
final class WaitingFetches {
    /** The request with its header, and its timer task. */
    private static final int REQUEST_BYTES = 2048;

    /** What a partition or a topic takes in the request and as a slot. */
    private static final int ENTRY_BYTES = 400;

    /** How much larger a request is once it is parsed. */
    private static final int PARSED_PER_SENT_BYTE = 4;

    private record Wait(long bytes, BooleanSupplier isConnected) {}

    private final long limitBytes;

    /** Oldest first. */
    private final SequencedMap<FetchWait, Wait> waits = new LinkedHashMap<>();

    private long heldBytes;

    WaitingFetches(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * About how much heap a fetch takes while it waits.
     *
     * @param partitions all that it fetches, including those of its session and those that do not exist
     */
    static long bytesOf(FetchRequest request, int partitions) {
        FetchRequestData data = request.data();
        long entries = (long) partitions + data.topics().size();
        for (FetchRequestData.ForgottenTopic topic : data.forgottenTopicsData()) {
            entries += 1 + topic.partitions().size();
        }
        long sentBytes = data.size(new ObjectSerializationCache(), request.version());
        return REQUEST_BYTES + entries * ENTRY_BYTES + sentBytes * PARSED_PER_SENT_BYTE;
    }

    /**
     * Counts a fetch until it is removed, and ends the oldest waits to make room for it: ordinary clients do not wait long.
     * The newest always waits, or a client with more partitions than the limit allows would fetch in a busy loop.
     */
    void add(FetchWait fetch, long bytes, BooleanSupplier isConnected) {
        List<FetchWait> displaced = new ArrayList<>();
        synchronized (this) {
            if (fetch.hasEnded()) {
                return;
            }
            heldBytes += bytes;
            while (heldBytes > limitBytes && !waits.isEmpty()) {
                displaced.add(waits.firstEntry().getKey());
                remove(displaced.getLast());
            }
            waits.put(fetch, new Wait(bytes, isConnected));
        }

        displaced.forEach(FetchWait::end);
    }

    /** Ends the waits of clients that have closed their connections. Called periodically. */
    void endAbandoned() {
        List<FetchWait> abandoned = new ArrayList<>();
        synchronized (this) {
            waits.forEach((fetch, wait) -> {
                if (!wait.isConnected.getAsBoolean()) {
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
