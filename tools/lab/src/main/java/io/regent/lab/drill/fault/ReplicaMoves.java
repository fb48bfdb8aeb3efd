package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Moves a replica of each partition of a topic to a broker that has none, slowly enough that something can happen
 * meanwhile.
 *
 * <p>One thread.
 *
 * @param clients the cluster's clients
 */
record ReplicaMoves(KafkaClients clients, String topic) {
    /** Replication throttle in bytes per second, for replicas that are not in sync. */
    private static final String RATE = "100";

    private static final List<String> RATES =
            List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
    private static final List<String> REPLICAS =
            List.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    /** Begins the moves. */
    void begin() {
        throttle(AlterConfigOp.OpType.SET);
        try (Admin admin = admin()) {
            List<Integer> brokers = brokers(admin);
            Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
            for (TopicPartitionInfo partition : await(
                            admin.describeTopics(List.of(topic)).allTopicNames())
                    .get(topic)
                    .partitions()) {
                List<Integer> replicas =
                        partition.replicas().stream().map(Node::id).toList();
                targets.put(
                        new TopicPartition(topic, partition.partition()),
                        Optional.of(new NewPartitionReassignment(moved(replicas, brokers))));
            }
            await(admin.alterPartitionReassignments(targets).all());
        }
    }

    /** Replaces the last replica by one on a broker that has none. */
    static List<Integer> moved(List<Integer> replicas, Collection<Integer> brokers) {
        int next = brokers.stream()
                .filter(broker -> !replicas.contains(broker))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        "cannot move replicas: every broker already has a replica of each partition"));
        List<Integer> moved = new ArrayList<>(replicas.subList(0, replicas.size() - 1));
        moved.add(next);
        return moved;
    }

    /** How many partitions are still being reassigned. */
    int inProgress() {
        try (Admin admin = admin()) {
            return await(admin.listPartitionReassignments().reassignments()).size();
        }
    }

    void unthrottle() {
        throttle(AlterConfigOp.OpType.DELETE);
    }

    private void throttle(AlterConfigOp.OpType what) {
        try (Admin admin = admin()) {
            Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
            changes.put(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes(REPLICAS, "*", what));
            // The default of all brokers: one that does not run gets it as well.
            changes.put(new ConfigResource(ConfigResource.Type.BROKER, ""), changes(RATES, RATE, what));
            await(admin.incrementalAlterConfigs(changes).all());
        }
    }

    private static Collection<AlterConfigOp> changes(List<String> keys, String value, AlterConfigOp.OpType what) {
        return keys.stream()
                .map(key -> new AlterConfigOp(new ConfigEntry(key, value), what))
                .toList();
    }

    private static List<Integer> brokers(Admin admin) {
        return await(admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .sorted()
                .toList();
    }

    private Admin admin() {
        return clients.admin(Map.of("client.id", "regent-drill"));
    }

    private static <T> T await(KafkaFuture<T> future) {
        return KafkaClients.await(future, "move replicas");
    }
}
