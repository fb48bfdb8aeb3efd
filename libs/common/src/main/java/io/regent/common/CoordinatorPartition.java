package io.regent.common;

import org.apache.kafka.common.utils.Utils;

/** Maps a group id or a transactional id to the partition that stores its state, as Kafka does. Pure. */
public final class CoordinatorPartition {
    private CoordinatorPartition() {}

    public static int of(String id, int partitionCount) {
        return Utils.abs(id.hashCode()) % partitionCount;
    }
}
