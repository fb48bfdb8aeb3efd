package io.regent.admin.health;

import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.broker.metadata.PartitionMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The replicas that reassignments are adding. Immutable.
 *
 * <p>Announcements do not name them, so there are two sources. Comparing announcements finds a replica at the moment it
 * is added. The controller's list is some seconds late, but also has the reassignments that began before this node
 * started.
 */
public record AddedReplicas(Map<TopicPartition, List<Integer>> brokers) {
    public static final AddedReplicas NONE = new AddedReplicas(Map.of());

    public static AddedReplicas of(List<Reassignment> running) {
        Map<TopicPartition, List<Integer>> brokers = new HashMap<>();
        running.forEach(each -> brokers.put(new TopicPartition(each.topic(), each.partition()), each.adding()));
        return new AddedReplicas(brokers);
    }

    /**
     * A replica counts as added from the change that assigns it to an existing partition until it first joins the ISR.
     */
    public AddedReplicas after(List<Change> changes) {
        Map<TopicPartition, List<Integer>> next = new HashMap<>(brokers);
        for (Change change : changes) {
            TopicPartition partition = new TopicPartition(change.topic(), change.partition());
            List<Integer> added = change.before()
                    .flatMap(before -> change.after().map(after -> stillAdded(partition, before, after)))
                    .orElse(List.of());
            if (added.isEmpty()) {
                next.remove(partition);
            } else {
                next.put(partition, added);
            }
        }
        return new AddedReplicas(next);
    }

    private List<Integer> stillAdded(TopicPartition partition, PartitionMetadata before, PartitionMetadata after) {
        return after.replicas().stream()
                .filter(id -> !after.isr().contains(id))
                .filter(id -> !before.replicas().contains(id) || contains(partition, id))
                .toList();
    }

    boolean contains(TopicPartition partition, int brokerId) {
        return brokers.getOrDefault(partition, List.of()).contains(brokerId);
    }
}
