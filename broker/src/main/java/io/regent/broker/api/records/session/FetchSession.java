package io.regent.broker.api.records.session;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * One client's fetch session: the partitions that it fetches, in the order in which they are read.
 *
 * <p>Any thread may call it. Its partitions and epoch are guarded by its own lock, its usage by that of the cache.
 */
class FetchSession {
    /** Heap of one partition: its key, its entry in the map, and its {@link CachedPartition}. */
    static final int PARTITION_BYTES = 200;

    /**
     * What the cache knows of a session, as of its last request.
     *
     * @param lastUsedMs of a monotonic clock
     */
    record Usage(int partitions, long bytes, long lastUsedMs) {}

    /** Identifies a partition by topic id if the client uses ids, even if the name is known; else by name. */
    private record Key(Uuid topicId, String topic, int partition) {
        static Key of(TopicIdPartition id) {
            boolean byId = !id.topicId().equals(Uuid.ZERO_UUID);
            return new Key(id.topicId(), byId ? null : id.topic(), id.partition());
        }

        /** A name counts since the client chooses it, also for a topic that does not exist. */
        int heldBytes() {
            return PARTITION_BYTES + (topic == null ? 0 : topic.length());
        }
    }

    final int id;
    final SessionOwner owner;

    /** True for sessions of followers. */
    final boolean privileged;

    final boolean usesTopicIds;
    final long creationMs;
    private Usage usage;
    private long heldBytes;
    private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);
    private final Map<Key, CachedPartition> partitions = new LinkedHashMap<>();

    FetchSession(int id, SessionOwner owner, boolean usesTopicIds, long nowMs) {
        this.id = id;
        this.owner = owner;
        this.privileged = owner.follower();
        this.usesTopicIds = usesTopicIds;
        this.creationMs = nowMs;
    }

    /** The usage of a session that is opened with these partitions. */
    static Usage usageOf(Collection<TopicIdPartition> ids, long nowMs) {
        return new Usage(
                ids.size(), ids.stream().mapToLong(id -> Key.of(id).heldBytes()).sum(), nowMs);
    }

    Usage usage() {
        return usage;
    }

    void setUsage(Usage current) {
        usage = current;
    }

    /** Fills a new session with the partitions of its full fetch, and with what is sent in response. */
    synchronized void open(
            Map<TopicIdPartition, FetchRequest.PartitionData> requested,
            Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
        fetchedData.forEach((partition, data) -> {
            CachedPartition cached = new CachedPartition(partition, requested.get(partition));
            cached.updateSent(data);
            add(Key.of(partition), cached);
        });
    }

    private void add(Key key, CachedPartition partition) {
        if (partitions.put(key, partition) == null) {
            heldBytes += key.heldBytes();
        }
    }

    private void forget(Key key) {
        if (partitions.remove(key) != null) {
            heldBytes -= key.heldBytes();
        }
    }

    /**
     * Applies an incremental request, and moves to the next session epoch.
     *
     * @return the usage after it; empty if the request has the wrong epoch
     */
    synchronized Optional<Usage> update(
            int requestEpoch,
            Map<TopicIdPartition, FetchRequest.PartitionData> requested,
            List<TopicIdPartition> forgotten,
            long nowMs) {
        if (requestEpoch != epoch) {
            return Optional.empty();
        }
        requested.forEach((partition, data) -> {
            CachedPartition known = partitions.get(Key.of(partition));
            if (known == null) {
                add(Key.of(partition), new CachedPartition(partition, data));
            } else {
                known.updateRequest(data);
            }
        });
        forgotten.forEach(partition -> forget(Key.of(partition)));
        epoch = FetchMetadata.nextEpoch(epoch);
        return Optional.of(new Usage(partitions.size(), heldBytes, nowMs));
    }

    synchronized void forEach(
            Map<Uuid, String> namesById, BiConsumer<TopicIdPartition, FetchRequest.PartitionData> action) {
        partitions.values().forEach(partition -> action.accept(partition.id(namesById), partition.requestData()));
    }

    /**
     * The response to the request of epoch {@code requestEpoch}, with changed partitions only. Partitions with records
     * move to the end of the order, so that the others are read first next time.
     */
    synchronized FetchResponse respond(
            int requestEpoch, Map<TopicIdPartition, FetchResponseData.PartitionData> fetchedData) {
        if (epoch != FetchMetadata.nextEpoch(requestEpoch)) {
            return FetchResponse.of(Errors.INVALID_FETCH_SESSION_EPOCH, 0, id, new LinkedHashMap<>());
        }
        LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData> changed = new LinkedHashMap<>();
        fetchedData.forEach((partition, data) -> {
            Key key = Key.of(partition);
            CachedPartition cached = partitions.get(key);
            if (cached.updateSent(data)) {
                changed.put(partition, data);
            }
            if (FetchResponse.recordsSize(data) > 0) {
                partitions.remove(key);
                partitions.put(key, cached);
            }
        });
        return FetchResponse.of(Errors.NONE, 0, id, changed);
    }
}
