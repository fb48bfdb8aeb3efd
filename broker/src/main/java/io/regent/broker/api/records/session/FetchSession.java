package io.regent.broker.api.records.session;

import io.regent.broker.replica.serving.FetchSet;
import java.util.Optional;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * One client's fetch session.
 *
 * <p>Any thread may call it. Its epoch is guarded by the monitor of its partitions, its usage by the lock of the cache.
 */
class FetchSession {

    /**
     * What the cache knows of a session, as of its last request.
     *
     * @param lastUsedMs of a monotonic clock
     */
    record Usage(int partitions, long bytes, long lastUsedMs) {

        static Usage of(FetchSet partitions, long nowMs) {
            return new Usage(partitions.size(), partitions.heldBytes(), nowMs);
        }
    }

    final int id;
    final SessionOwner owner;

    /** True for sessions of followers. */
    final boolean privileged;

    final boolean usesTopicIds;
    final long creationMs;
    final FetchSet partitions;
    private Usage usage;
    private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);

    FetchSession(int id, SessionOwner owner, boolean usesTopicIds, long nowMs, FetchSet partitions) {
        this.id = id;
        this.owner = owner;
        this.privileged = owner.follower();
        this.usesTopicIds = usesTopicIds;
        this.creationMs = nowMs;
        this.partitions = partitions;
    }

    Usage usage() {
        return usage;
    }

    void setUsage(Usage current) {
        usage = current;
    }

    /**
     * Applies an incremental request, and moves to the next session epoch.
     *
     * @return the usage after it; empty if the request has the wrong epoch
     */
    Optional<Usage> update(FetchRequest request, long nowMs) {
        synchronized (partitions) {
            if (request.data().sessionEpoch() != epoch) {
                return Optional.empty();
            }
            epoch = FetchMetadata.nextEpoch(epoch);
            partitions.update(request);
            partitions.forget(request);
            return Optional.of(Usage.of(partitions, nowMs));
        }
    }

    /** Whether the request of this epoch is the latest. */
    boolean isAfter(int requestEpoch) {
        return epoch == FetchMetadata.nextEpoch(requestEpoch);
    }
}
