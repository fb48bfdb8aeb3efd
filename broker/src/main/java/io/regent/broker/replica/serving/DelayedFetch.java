package io.regent.broker.replica.serving;

import io.regent.broker.replica.DelayedOperation;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionReader;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.ReplicationThrottles;
import io.regent.broker.replica.serving.FetchReader.PartitionRead;
import io.regent.broker.replica.serving.FetchReader.Position;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogOffsetSnapshot;

/**
 * A Fetch that waits until there are fetch.min.bytes for it, or a partition has an error or a diverged log to report. Then,
 * or at its timeout, it reads the logs again.
 *
 * <p>A check looks only at the partitions that have changed, so that its cost does not grow with the fetch.
 */
final class DelayedFetch extends DelayedOperation<Map<TopicIdPartition, PartitionRead>> {
    private final FetchReader reader;
    private final PartitionRegistry partitions;
    private final ReplicationThrottles throttles;
    private final FetchParams params;
    private final Map<TopicIdPartition, FetchRequest.PartitionData> wanted;

    private final Map<TopicPartition, Watch> watches;

    /** Changed since the last check. Guarded by this object's lock. */
    private Set<TopicPartition> unchecked = new HashSet<>();

    /** The sum over all watches. Like them, it is used only by the thread that checks. */
    private long bytes;

    private volatile boolean stopped;

    /** One partition of the fetch. The rest of its first read is not kept, as it takes several times as much. */
    private static final class Watch {
        final FetchRequest.PartitionData request;
        final Position position;
        int bytes;

        Watch(FetchRequest.PartitionData request, Position position) {
            this.request = request;
            this.position = position;
        }
    }

    DelayedFetch(
            FetchReader reader,
            PartitionRegistry partitions,
            ReplicationThrottles throttles,
            FetchParams params,
            Map<TopicIdPartition, FetchRequest.PartitionData> wanted,
            Map<TopicIdPartition, PartitionRead> firstReads) {
        super(params.maxWaitMs);
        this.reader = reader;
        this.partitions = partitions;
        this.throttles = throttles;
        this.params = params;
        this.wanted = wanted;
        this.watches = HashMap.newHashMap(wanted.size());
        firstReads.forEach((id, read) -> watches.put(id.topicPartition(), new Watch(wanted.get(id), read.position())));
    }

    @Override
    protected Collection<TopicPartition> watched() {
        return watches.keySet();
    }

    @Override
    protected synchronized void changed(TopicPartition partition) {
        unchecked.add(partition);
    }

    private synchronized Set<TopicPartition> takeUnchecked() {
        Set<TopicPartition> taken = unchecked;
        unchecked = new HashSet<>();
        return taken;
    }

    /** Satisfies it from its next check on, however little data there is. */
    void stop() {
        stopped = true;
    }

    @Override
    protected boolean isSatisfied() {
        for (TopicPartition partition : takeUnchecked()) {
            Watch watch = watches.get(partition);
            OptionalInt available = availableBytes(partition, watch.request, watch.position);
            if (available.isEmpty()) {
                return true;
            }
            bytes += available.getAsInt() - watch.bytes;
            watch.bytes = available.getAsInt();
        }
        return stopped || bytes >= params.minBytes;
    }

    /** Empty when the fetch must complete now, whatever the other partitions have. */
    private OptionalInt availableBytes(TopicPartition id, FetchRequest.PartitionData request, Position position) {
        try {
            Partition partition = partitions.require(id);
            PartitionReader partitionReader = new PartitionReader(partition);
            LogOffsetSnapshot offsets = partitionReader.offsets(request.currentLeaderEpoch, params.fetchOnlyLeader());
            // The replica has moved to another directory, or its topic was deleted and created again.
            boolean replaced = !partition.log().equals(position.log());
            if (replaced || hasDiverged(partitionReader, request, offsets)) {
                return OptionalInt.empty();
            }
            if (params.isFromFollower() && throttles.holdsBackServing(partition, params.replicaId)) {
                return OptionalInt.of(0);
            }
            return FetchCompletion.availableBytes(position.offset(), end(offsets), request.maxBytes);
        } catch (ApiException e) {
            // The next read yields its error code.
            return OptionalInt.empty();
        }
    }

    private LogOffsetMetadata end(LogOffsetSnapshot offsets) {
        return switch (params.isolation) {
            case LOG_END -> offsets.logEndOffset;
            case HIGH_WATERMARK -> offsets.highWatermark;
            case TXN_COMMITTED -> offsets.lastStableOffset;
        };
    }

    private boolean hasDiverged(
            PartitionReader partitionReader, FetchRequest.PartitionData request, LogOffsetSnapshot offsets) {
        return request.lastFetchedEpoch.isPresent()
                && partitionReader
                        .divergence(
                                partitionReader.logFor(request.currentLeaderEpoch, params.fetchOnlyLeader()),
                                request.lastFetchedEpoch.get(),
                                request.fetchOffset,
                                offsets.logStartOffset)
                        .isPresent();
    }

    @Override
    protected Map<TopicIdPartition, PartitionRead> buildResult() {
        return reader.read(params, wanted, false);
    }
}
