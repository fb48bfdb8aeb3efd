package io.regent.controller.zk.cache;

import io.regent.metadata.ClusterImage;
import io.regent.zk.client.SessionThread;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * The topic cache's metrics, in JMX as {@code kafka.controller:type=Mirror}: the number of dirty znodes
 * ({@code DirtyCount}), for how many milliseconds there have been dirty znodes to read ({@code LagMs}, 0 if there are
 * none), the size of the cache ({@code TopicCount}, {@code PartitionCount}), and the number of znodes requested from
 * ZooKeeper so far ({@code ReadCount}). Updated on the session's thread, read by any.
 */
final class TopicCacheMetrics implements AutoCloseable {

    private static final List<String> NAMES =
            List.of("DirtyCount", "LagMs", "TopicCount", "PartitionCount", "ReadCount");
    private static final long NEVER = -1;

    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.controller", "Mirror");
    private final SessionThread clock;
    private final AtomicLong read = new AtomicLong();
    private volatile int dirtyCount;
    private volatile long dueSinceMs = NEVER;
    private volatile ClusterImage cached = ClusterImage.EMPTY;

    TopicCacheMetrics(SessionThread clock) {
        this.clock = clock;
    }

    void register() {
        group.newGauge("DirtyCount", () -> dirtyCount);
        group.newGauge("LagMs", this::lagMs);
        group.newGauge("TopicCount", () -> cached.topics().size());
        group.newGauge("PartitionCount", () -> cached.partitionCount());
        group.newGauge("ReadCount", read::get);
    }

    /** The number of cached partitions; 0 while there are dirty znodes. Any thread. */
    int cachedPartitions() {
        return dirtyCount > 0 ? 0 : cached.partitionCount();
    }

    /** Counts znodes that are requested from ZooKeeper. */
    void addReads(int znodes) {
        read.addAndGet(znodes);
    }

    /** @param nothingDue whether there is nothing to read now, although znodes may be dirty */
    void update(DirtyZnodes dirty, ClusterImage image, boolean nothingDue) {
        dirtyCount = dirty.count();
        cached = image;
        if (nothingDue) {
            dueSinceMs = NEVER;
        } else if (dueSinceMs == NEVER) {
            dueSinceMs = clock.nowMs();
        }
    }

    private long lagMs() {
        long since = dueSinceMs;
        return since == NEVER ? 0 : clock.nowMs() - since;
    }

    @Override
    public void close() {
        NAMES.forEach(group::removeMetric);
    }
}
