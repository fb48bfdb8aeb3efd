package io.regent.lab.drill.observe;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The metadata that one broker has of the cluster and of a drill's topic.
 *
 * @param source the broker that sent it
 * @param controller the active controller
 * @param live the live brokers, by id
 * @param partitions the partitions that the broker knows, by number
 */
public record BrokerView(
        BrokerAddress source,
        ActiveController controller,
        Map<Integer, BrokerAddress> live,
        Map<Integer, PartitionView> partitions) {
    /**
     * One partition.
     *
     * @param leader its leader, or -1
     * @param replicas the brokers with a replica
     * @param isr the brokers in the ISR
     */
    public record PartitionView(int leader, Set<Integer> replicas, Set<Integer> isr) {
        /** A dead broker may stay in the ISR until its session ends. */
        boolean healthy(Set<Integer> live) {
            return leader >= 0 && isr.containsAll(replicas) && live.containsAll(replicas);
        }
    }

    long ledBy(int broker) {
        return partitions.values().stream()
                .filter(partition -> partition.leader() == broker)
                .count();
    }

    /** The live broker, other than this one, that leads most partitions; of several the one with the lowest id. */
    public OptionalInt leadsMostBesides(int broker) {
        return live.keySet().stream()
                .filter(id -> id != broker)
                .sorted(Comparator.comparingLong(this::ledBy).reversed().thenComparing(Comparator.naturalOrder()))
                .mapToInt(Integer::intValue)
                .findFirst();
    }

    /** Whether all {@code count} partitions are known and led by other brokers than this one. */
    public boolean ledWithout(int broker, int count) {
        return partitions.size() == count
                && partitions.values().stream()
                        .allMatch(partition -> partition.leader() >= 0 && partition.leader() != broker);
    }

    /** Whether the broker is live and in the ISR of all of its partitions. */
    public boolean inSync(int broker, int count) {
        return live.containsKey(broker)
                && partitions.size() == count
                && partitions.values().stream()
                        .filter(partition -> partition.replicas().contains(broker))
                        .allMatch(partition -> partition.isr().contains(broker));
    }

    /** Whether the broker has left the ISR of some partitions, while all partitions have a leader in the ISR. */
    public boolean hasLostReplicas(int broker, int count) {
        return partitions.size() == count
                && partitions.values().stream()
                        .allMatch(partition -> partition.isr().contains(partition.leader()))
                && partitions.values().stream()
                        .anyMatch(partition -> partition.replicas().contains(broker)
                                && !partition.isr().contains(broker));
    }

    public boolean healthy(int count) {
        return controller.exists()
                && partitions.size() == count
                && partitions.values().stream().allMatch(partition -> partition.healthy(live.keySet()));
    }
}
