package io.regent.broker.replica;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Decides whether a broker has rejoined its ISRs, from what the broker itself knows. Pure. */
public final class Rejoin {

    /** The state of a replica in this process. */
    public enum Progress {
        /** It has no role yet, or has not reached its leader's high watermark since the start. */
        BEHIND,
        CAUGHT_UP,
        /** A reassignment adds it, which may take hours. Until then the ISR needs the replicas that will be removed. */
        ADDING,
        /** Its topic uses tiered storage, so it never catches up, and the ISR does not count on it. */
        TIERED,
        OFFLINE
    }

    private Rejoin() {}

    /** What the broker waits for; empty if nothing. It names no topic, since a probe needs no login. */
    public static Optional<String> obstacle(
            int brokerId, MetadataSnapshot cluster, Function<TopicPartition, Progress> replicas) {
        int behind = 0;
        int offline = 0;
        for (TopicMetadata topic : cluster.topics()) {
            for (PartitionMetadata partition : topic.partitions()
                    .filter(each -> each.replicas().contains(brokerId) && canBeFollowed(each, cluster))
                    .toList()) {
                // The ISR alone proves nothing: after a quick restart it still lists the former process.
                switch (replicas.apply(new TopicPartition(topic.name(), partition.partition()))) {
                    case BEHIND -> behind++;
                    case CAUGHT_UP -> behind += partition.isr().contains(brokerId) ? 0 : 1;
                    case OFFLINE -> offline++;
                    case ADDING, TIERED -> {}
                }
            }
        }
        if (offline > 0) {
            return Optional.of("A log directory has failed, so " + count(offline)
                    + " cannot catch up; repair it and restart the broker");
        }
        return behind == 0 ? Optional.empty() : Optional.of("Waiting for " + count(behind) + " to catch up");
    }

    /** A leader's death may be announced before its successor is, so any live member of the ISR counts. */
    private static boolean canBeFollowed(PartitionMetadata partition, MetadataSnapshot cluster) {
        return partition.hasLeader() && !cluster.aliveIsr(partition).isEmpty();
    }

    private static String count(int replicas) {
        return replicas + (replicas == 1 ? " replica" : " replicas");
    }
}
