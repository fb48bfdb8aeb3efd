package io.regent.broker.replica.serving;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.storage.internals.log.FetchPartitionData;

/** The data or error of each partition of a fetch, which may still wait for records. Any thread may use it. */
public final class PendingFetch extends CompletableFuture<Map<TopicIdPartition, FetchPartitionData>> {
    private final Runnable expire;

    PendingFetch(Runnable expire) {
        this.expire = expire;
    }

    /** Completes the fetch as its timeout would; this thread reads the logs, unless another is checking it. May be repeated. */
    public void stopWaiting() {
        expire.run();
    }
}
