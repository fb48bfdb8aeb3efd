package io.regent.admin.replicas;

import io.regent.controller.core.planner.Layout;
import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What {@code kafka-log-dirs.sh --describe} has printed. Immutable.
 *
 * @param logBytes the largest replica of each partition
 * @param roomBytes by broker, where the file has the space of its volumes
 * @param failedDirectories each as its path and broker
 * @param survivingLogs for each broker with a failed directory, the partitions in its other directories
 */
public record Sizes(
        Map<PartitionId, Long> logBytes,
        Map<Integer, Long> roomBytes,
        List<String> failedDirectories,
        Map<Integer, Set<PartitionId>> survivingLogs) {
    /** The same layout with these sizes. */
    public Layout addTo(Layout layout) {
        SortedMap<Integer, Layout.Broker> brokers = new TreeMap<>(layout.brokers());
        roomBytes.forEach((id, room) -> brokers.computeIfPresent(
                id, (same, broker) -> new Layout.Broker(broker.rack(), broker.state(), OptionalLong.of(room))));
        return new Layout(brokers, layout.partitions(), true)
                .withEach(each -> each.withBytes(logBytes.getOrDefault(each.id(), 0L)));
    }

    /**
     * The same layout with the replicas in failed directories. The file may cover only some topics, so another broker
     * must list the partition.
     */
    public Layout addOfflineReplicasTo(Layout layout) {
        return layout.withEach(each -> logBytes.containsKey(each.id())
                ? each.withOffline(each.replicas()
                        .filter(id -> survivingLogs.containsKey(id)
                                && !survivingLogs.get(id).contains(each.id())))
                : each);
    }
}
