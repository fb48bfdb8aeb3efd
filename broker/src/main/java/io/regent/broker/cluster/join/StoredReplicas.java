package io.regent.broker.cluster.join;

import io.regent.metadata.Replicas;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * How the logs on a broker's disks compare with the assignments in ZooKeeper. Topics that are being deleted do not
 * count.
 *
 * @param unclaimed the replicas of each partition that has a log in a directory without meta.properties. A log of an
 *     earlier topic with the same name does not count
 * @param missing the partitions that have had a leader, have their only replica on this broker, and have no log here. A
 *     replica that a reassignment is adding does not count as a second one until it is in sync
 * @param hasOtherBrokers whether another broker is registered or has replicas
 */
public record StoredReplicas(
        Map<TopicPartition, Replicas> unclaimed, Set<TopicPartition> missing, boolean hasOtherBrokers) {

    static final StoredReplicas NONE = new StoredReplicas(Map.of(), Set.of(), false);
}
