package io.regent.broker.api.report;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.SpaceLevel;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Which replicas of one broker are on a disk that is short of space. Immutable.
 *
 * @param allShort whether all are, as on a broker with one disk. This names no topic, so every client learns it
 * @param shortReplicas the short ones, if others have room
 */
public record ReplicaSpace(boolean allShort, Set<TopicPartition> shortReplicas) {
    public static final ReplicaSpace AMPLE = new ReplicaSpace(false, Set.of());

    public ReplicaSpace {
        shortReplicas = Set.copyOf(shortReplicas);
    }

    public static ReplicaSpace of(Collection<PartitionLog> logs) {
        var byShortage = logs.stream()
                .collect(Collectors.partitioningBy(
                        log -> log.space().is(SpaceLevel.SHORT),
                        Collectors.mapping(PartitionLog::topicPartition, Collectors.toSet())));
        return byShortage.get(false).isEmpty()
                ? new ReplicaSpace(!byShortage.get(true).isEmpty(), Set.of())
                : new ReplicaSpace(false, byShortage.get(true));
    }

    public boolean isShort(TopicPartition partition) {
        return allShort || shortReplicas.contains(partition);
    }

    ReplicaSpace ofTopics(Predicate<String> included) {
        return new ReplicaSpace(
                allShort,
                shortReplicas.stream()
                        .filter(replica -> included.test(replica.topic()))
                        .collect(Collectors.toSet()));
    }
}
