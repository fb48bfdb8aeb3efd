package io.regent.it.random;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;

/**
 * An operator's requests during faults. A request may fail or take effect late; the history says so, and the run
 * continues.
 */
record Operator(Admin admin, Cluster cluster, Journal journal) {
    private static final int WAIT_MS = 3_000;
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    /** Makes a broker the preferred leader of partitions that all brokers host. */
    void prefer(int leader, List<TopicPartition> partitions) throws InterruptedException {
        List<Integer> replicas = new ArrayList<>(Setup.BROKERS);
        Collections.rotate(replicas, -replicas.indexOf(leader));
        reassign(partitions, replicas);
    }

    void electPreferredLeaders() throws InterruptedException {
        attempt(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
    }

    void reassign(List<TopicPartition> partitions, List<Integer> replicas) throws InterruptedException {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        partitions.forEach(partition -> targets.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        attempt(admin.alterPartitionReassignments(targets).all());
    }

    void throttle(int broker, int bytesPerSecond) throws InterruptedException {
        attempt(set(
                resourceOf(broker),
                bytesPerSecond,
                "leader.replication.throttled.rate",
                "follower.replication.throttled.rate"));
    }

    void configureBrokers(String key, int value) throws InterruptedException {
        attempt(set(ALL_BROKERS, value, key));
    }

    /**
     * Gives a broker its own value, which overrides later changes for all brokers. This request is repeated until it
     * succeeds.
     */
    void pin(int broker, String key, int value) throws InterruptedException {
        journal.require(() -> {
            set(resourceOf(broker), value, key).get();
            return Optional.empty();
        });
    }

    void moveToLogDir(int broker, List<TopicPartition> partitions, int logDir) throws InterruptedException {
        String path = cluster.logDirs(broker).get(logDir).toString();
        Map<TopicPartitionReplica, String> targets = new HashMap<>();
        partitions.forEach(partition ->
                targets.put(new TopicPartitionReplica(partition.topic(), partition.partition(), broker), path));
        attempt(admin.alterReplicaLogDirs(targets).all());
    }

    void deleteRecords(TopicPartition partition, long offset) throws InterruptedException {
        attempt(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .all());
    }

    void createEmptyTopic(String name) throws InterruptedException {
        attempt(admin.createTopics(List.of(new NewTopic(name, 1, (short) Setup.BROKERS.size())))
                .all());
    }

    private static ConfigResource resourceOf(int broker) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
    }

    private Future<Void> set(ConfigResource resource, int value, String... keys) {
        List<AlterConfigOp> changes = Stream.of(keys)
                .map(key -> new AlterConfigOp(new ConfigEntry(key, Integer.toString(value)), AlterConfigOp.OpType.SET))
                .toList();
        return admin.incrementalAlterConfigs(Map.of(resource, changes)).all();
    }

    private void attempt(Future<?> request) throws InterruptedException {
        try {
            request.get(WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            journal.note("    The request failed: " + e.getCause());
        } catch (TimeoutException e) {
            journal.note("    The request is still under way");
        }
    }
}
