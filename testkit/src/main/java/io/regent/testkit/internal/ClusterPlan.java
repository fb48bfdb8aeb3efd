package io.regent.testkit.internal;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What kind of cluster to start. Immutable.
 *
 * @param brokers how many, with the ids from 1 on
 * @param properties of every broker, under the keys of server.properties
 * @param zookeeperConnect the ZooKeeper to use; empty to start one
 * @param users the users of a secured cluster besides its admin; empty for a cluster that is not secured
 * @param topics by their names
 * @param firstPort of broker 1, followed by those of the others; empty for random ports
 * @param zookeeperPort of the cluster's own ZooKeeper; empty for a random port
 */
public record ClusterPlan(
        int brokers,
        Map<String, String> properties,
        Optional<String> zookeeperConnect,
        Optional<Set<String>> users,
        Map<String, TopicPlan> topics,
        OptionalInt firstPort,
        OptionalInt zookeeperPort) {
    public ClusterPlan {
        properties = Map.copyOf(properties);
        users = users.map(Set::copyOf);
        topics = Map.copyOf(topics);
    }
}
