package io.regent.broker.replica.serving;

import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.serving.FetchReader.PartitionRead;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.FetchPartitionData;

/**
 * Serves Fetch requests of consumers and followers: at once, or after a wait for more data (see {@link DelayedFetch}).
 * Any thread may call it; it never blocks.
 */
public record Fetches(PartitionRegistry partitions, FetchReader reader, PartitionContext context) {

    /**
     * Reads for a consumer or a follower. A follower's fetch also shows the leader how far it has come.
     *
     * @param wanted in the order in which the size limit is spent
     * @return each partition's data or error, in that order, once there is enough or the wait is over
     */
    public PendingFetch fetch(FetchParams params, Map<TopicIdPartition, FetchRequest.PartitionData> wanted) {
        Map<TopicIdPartition, PartitionRead> reads = reader.read(params, wanted, true);
        reads.keySet().forEach(id -> context.traffic().fetchRequested(id.topic()));
        if (FetchCompletion.isDone(params, reads.values())) {
            PendingFetch done = new PendingFetch(() -> {});
            done.complete(buildResponse(params, reads));
            return done;
        }
        DelayedFetch delayed = new DelayedFetch(reader, partitions, context.throttles(), params, wanted, reads);
        context.operations().fetch().tryCompleteElseWatch(delayed);
        PendingFetch pending = new PendingFetch(() -> {
            // Not left to the thread of the timeouts: fetches could then arrive faster than their memory is freed.
            delayed.stop();
            context.operations().fetch().tryCompleteElseWatch(delayed);
        });
        var unused = delayed.result()
                .thenAccept(laterReads -> pending.complete(buildResponse(params, laterReads)))
                .exceptionally(failure -> {
                    pending.completeExceptionally(failure);
                    return null;
                });
        return pending;
    }

    private Map<TopicIdPartition, FetchPartitionData> buildResponse(
            FetchParams params, Map<TopicIdPartition, PartitionRead> reads) {
        Map<TopicIdPartition, FetchPartitionData> all = LinkedHashMap.newLinkedHashMap(reads.size());
        reads.forEach((id, read) -> {
            all.put(id, read.data());
            if (params.isFromFollower() && read.bytes() > 0) {
                partitions
                        .find(id.topicPartition())
                        .ifPresent(partition -> context.throttles().served(partition, read.bytes()));
            }
        });
        return all;
    }
}
