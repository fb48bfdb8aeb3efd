package io.regent.lab.drill.load;

import io.regent.lab.drill.transfer.TransferLoad;
import io.regent.lab.group.DrilledGroups;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;

/**
 * The load of a drill.
 *
 * @param topic the topic that the drill creates
 * @param run a random number that identifies this drill's records
 * @param partitions number of partitions
 * @param replicationFactor replicas of each partition
 * @param minInsyncReplicas the topic's min.insync.replicas
 * @param recordsPerSecond over all partitions
 * @param acks the setting of the producer of these records
 * @param transactions whether transfers in transactions run beside these records
 * @param consumerGroups whether groups of the consumer protocol (KIP-848) run beside them
 */
public record DrillWorkload(
        String topic,
        long run,
        int partitions,
        short replicationFactor,
        int minInsyncReplicas,
        long recordsPerSecond,
        Acks acks,
        boolean transactions,
        boolean consumerGroups) {
    /**
     * A record every 20 ms for each partition, which is the resolution of a gap. Twice this rate keeps two slow cores
     * busy before any kill, and gaps would show the wait for a core.
     */
    public static final long DEFAULT_RATE_PER_PARTITION = 50;

    /** A workload on a topic that no other drill has. */
    public static DrillWorkload onNewTopic(
            int partitions,
            short replicationFactor,
            int minInsyncReplicas,
            long recordsPerSecond,
            Acks acks,
            boolean transactions,
            boolean consumerGroups) {
        long run = new SecureRandom().nextLong();
        return new DrillWorkload(
                "regent-drill-" + Long.toHexString(run),
                run,
                partitions,
                replicationFactor,
                minInsyncReplicas,
                recordsPerSecond,
                acks,
                transactions,
                consumerGroups);
    }

    /** The group whose coordinator a fault can hit. */
    public String group() {
        return consumerGroups ? DrilledGroups.steadyId(topic) : topic;
    }

    /** All topics that the drill creates, with their numbers of partitions. */
    Map<String, Integer> topics() {
        Map<String, Integer> topics = new HashMap<>(Map.of(topic, partitions));
        if (transactions) {
            topics.putAll(TransferLoad.topics(topic));
        }
        return topics;
    }

    /** The time between two records of one partition. */
    public long intervalNanos() {
        return 1_000_000_000L * partitions / recordsPerSecond;
    }
}
