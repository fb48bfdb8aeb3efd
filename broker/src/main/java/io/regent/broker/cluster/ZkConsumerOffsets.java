package io.regent.broker.cluster;

import io.regent.broker.api.group.ZooKeeperOffsets;
import io.regent.controller.zk.registry.ConsumerOffsets;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** The offsets of clients without a group coordinator, in ZooKeeper. Any thread may call it. */
public record ZkConsumerOffsets(ConsumerOffsets znodes) implements ZooKeeperOffsets {
    @Override
    public CompletableFuture<OptionalLong> read(String group, TopicPartition partition) {
        return znodes.read(group, partition.topic(), partition.partition());
    }

    @Override
    public CompletableFuture<Void> write(String group, TopicPartition partition, long offset) {
        return znodes.write(group, partition.topic(), partition.partition(), offset);
    }
}
