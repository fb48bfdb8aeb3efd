package io.regent.admin.maintenance;

import io.regent.controller.core.leadership.RestartCheck;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The partitions that live brokers in maintenance still lead, sorted. Pure.
 *
 * @param pending another member of the ISR can lead them
 * @param irreplaceable no other can
 */
public record RemainingLeaders(List<PartitionId> pending, List<PartitionId> irreplaceable) {

    public static RemainingLeaders of(Set<Integer> brokers, ClusterImage image) {
        Map<Boolean, List<PartitionId>> byMovable = RestartCheck.partitionsOn(brokers, image).stream()
                .filter(partition -> brokers.contains(image.state(partition).leader()))
                .filter(partition -> image.isLive(image.state(partition).leader()))
                .collect(Collectors.partitioningBy(partition -> image.state(partition).isr().stream()
                        .anyMatch(id -> !brokers.contains(id)
                                && image.isLive(id)
                                && !image.marks().isInMaintenance(id))));
        return new RemainingLeaders(byMovable.get(true), byMovable.get(false));
    }
}
