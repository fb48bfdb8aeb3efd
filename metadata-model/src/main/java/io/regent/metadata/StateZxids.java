package io.regent.metadata;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The transaction that last wrote each partition's state znode. Kept apart from {@link PartitionState}, so that equal states
 * stay one object. Immutable.
 */
public final class StateZxids {

    public static final StateZxids NONE = new StateZxids(HashTreePMap.empty());

    private static final long[] NO_PARTITIONS = {};

    /** By topic and partition number; 0 where unknown. The arrays are never changed. */
    private final PMap<String, long[]> zxids;

    private StateZxids(PMap<String, long[]> zxids) {
        this.zxids = zxids;
    }

    /** Whether the state is known to have been written before this transaction. */
    public boolean isBefore(PartitionId partition, long zxid) {
        long[] topic = zxids.getOrDefault(partition.topic(), NO_PARTITIONS);
        return partition.partition() < topic.length
                && topic[partition.partition()] != 0
                && topic[partition.partition()] < zxid;
    }

    public StateZxids withoutTopic(String topic) {
        return new StateZxids(zxids.minus(topic));
    }

    public Editor edit() {
        return new Editor();
    }

    /** Collects changes, and copies each changed topic once. Used by one thread, until {@link #build}. */
    public final class Editor {
        private final Map<String, long[]> changed = new HashMap<>();

        /** @param partitionCount of the partition's topic */
        public void set(PartitionId partition, int partitionCount, long zxid) {
            long[] topic = changed.get(partition.topic());
            if (topic == null) {
                topic = Arrays.copyOf(zxids.getOrDefault(partition.topic(), NO_PARTITIONS), partitionCount);
                changed.put(partition.topic(), topic);
            }
            topic[partition.partition()] = zxid;
        }

        public StateZxids build() {
            return new StateZxids(zxids.plusAll(changed));
        }
    }
}
