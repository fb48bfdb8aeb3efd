package io.regent.broker.txn;

import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** Where the partitions of transactions are. */
interface PartitionLeaders {
    /** The live broker that leads it; empty while there is none, or none is known. */
    OptionalInt leaderOf(TopicPartition partition);

    /**
     * Those of a topic's partitions that are deleted or being deleted, at some time after this call. A partition that is
     * missing from this broker's metadata may still exist, so this reads ZooKeeper.
     */
    CompletableFuture<Set<TopicPartition>> deletedAmong(String topic, Set<TopicPartition> partitions);
}
