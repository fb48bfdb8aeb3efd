package io.regent.controller.zk.registry;

import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the partitions in which ZooKeeper gives a broker a certain role. Znodes that cannot be parsed give no role.
 * Session's thread only.
 */
record StoredRoles(ZkHandle handle, int brokerId, Predicate<PartitionState> isRole) {

    /** Enough to read thousands of topics in a second, and too few to delay a controller that is taking over. */
    private static final int TOPICS_IN_FLIGHT = 32;

    /** Reads all topics. It leaves out those that are being deleted, for which controllers elect no leaders. */
    CompletableFuture<List<PartitionId>> all() {
        return handle.children(TopicZnode.PARENT)
                .thenCombine(
                        handle.children(DeleteTopicsZnode.PARENT).thenApply(Set::copyOf),
                        (topics, deleted) -> topics.stream()
                                .filter(topic -> !deleted.contains(topic))
                                .toList())
                // The znode of a single topic can be nearly as large as a reply may be.
                .thenCompose(topics -> Calls.pipeline(topics, TOPICS_IN_FLIGHT, this::assigned))
                .thenCompose(assigned ->
                        among(assigned.stream().flatMap(List::stream).toList()));
    }

    private CompletableFuture<List<PartitionId>> assigned(String topic) {
        return handle.read(TopicZnode.path(topic))
                .thenApply(read ->
                        read.stream().flatMap(znode -> assigned(topic, znode)).toList());
    }

    private Stream<PartitionId> assigned(String topic, Znode znode) {
        try {
            Assignment[] assignments = TopicZnode.decode(topic, znode.data()).assignments();
            return IntStream.range(0, assignments.length)
                    .filter(number -> assignments[number].replicas().contains(brokerId))
                    .mapToObj(number -> new PartitionId(topic, number));
        } catch (BadZnodeException e) {
            return Stream.empty();
        }
    }

    /** Reads only the states of these partitions. */
    CompletableFuture<List<PartitionId>> among(List<PartitionId> partitions) {
        List<String> paths = partitions.stream().map(PartitionStateZnode::path).toList();
        return Calls.readAll(handle, paths, 1)
                .thenApply(read -> IntStream.range(0, partitions.size())
                        .filter(i -> read.get(i)
                                .filter(znode -> hasRole(partitions.get(i), znode))
                                .isPresent())
                        .mapToObj(partitions::get)
                        .toList());
    }

    private boolean hasRole(PartitionId partition, Znode znode) {
        try {
            return isRole.test(PartitionStateZnode.decode(partition, znode.data(), znode.version()));
        } catch (BadZnodeException e) {
            return false;
        }
    }
}
