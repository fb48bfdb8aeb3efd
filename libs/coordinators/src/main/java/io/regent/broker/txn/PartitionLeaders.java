package io.regent.broker.txn;

import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** Finds the brokers to which the markers of transactions must go. */
public interface PartitionLeaders {
    /** The live broker that leads the partition; empty while there is none, or none is known. */
    OptionalInt leaderOf(TopicPartition partition);

    /**
     * Those of a topic's partitions that are deleted or being deleted, at some time after this call. A partition that
     * is missing from this broker's metadata may still exist, so this reads ZooKeeper.
     *
     * @param trustsMetadata whether a partition that the metadata has is assumed to exist, which saves the read
     */
    CompletableFuture<Set<TopicPartition>> deletedAmong(
            String topic, Set<TopicPartition> partitions, boolean trustsMetadata);
}
