package io.regent.broker.coordination;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.txn.PartitionLeaders;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Leaders as the controller announced them. Any thread may call it. */
final class MetadataLeaders implements PartitionLeaders {
    private final MetadataCache metadata;
    private final Function<String, CompletableFuture<Integer>> partitionsOf;

    /** @param partitionsOf as in {@code TransactionService.Environment} */
    MetadataLeaders(MetadataCache metadata, Function<String, CompletableFuture<Integer>> partitionsOf) {
        this.metadata = metadata;
        this.partitionsOf = partitionsOf;
    }

    @Override
    public OptionalInt leaderOf(TopicPartition partition) {
        MetadataSnapshot now = metadata.current();
        return now.partition(partition)
                .filter(state -> state.hasLeader() && now.isAlive(state.leader()))
                .map(state -> OptionalInt.of(state.leader()))
                .orElseGet(OptionalInt::empty);
    }

    @Override
    public CompletableFuture<Set<TopicPartition>> deletedAmong(
            String topic, Set<TopicPartition> partitions, boolean trustsMetadata) {
        MetadataSnapshot now = metadata.current();
        List<TopicPartition> unknown = partitions.stream()
                .filter(partition -> !trustsMetadata || !now.contains(partition))
                .toList();
        if (unknown.isEmpty()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return partitionsOf
                .apply(topic)
                .thenApply(count -> unknown.stream()
                        .filter(partition -> partition.partition() >= count)
                        .collect(Collectors.toSet()));
    }
}
