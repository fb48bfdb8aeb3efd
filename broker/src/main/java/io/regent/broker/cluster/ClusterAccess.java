package io.regent.broker.cluster;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.controller.zk.client.ZkSession;
import io.regent.controller.zk.client.ZkSettings;
import io.regent.controller.zk.client.ZooKeeperSession;
import io.regent.controller.zk.registry.ClusterSearch;
import io.regent.controller.zk.registry.ClusterSession;
import io.regent.controller.zk.registry.ClusterZnodes;
import io.regent.controller.zk.registry.VersionedConfig;
import io.regent.controller.zk.registry.VersionedConfigReader;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.apache.kafka.server.config.ZkConfigs;

/**
 * The broker's ZooKeeper session, and what the broker must read from ZooKeeper before it can open its logs.
 *
 * <p>Created by a thread that blocks on ZooKeeper. Immutable, except for the sessions.
 *
 * @param connection the session with whatever ZooKeeper holds
 * @param session the session with the cluster, for all parts of the node
 * @param topics the names of all topics; empty on a controller-only node
 * @param topicConfigs the overrides of each topic
 * @param brokerConfigs dynamic configuration by broker id, and that for all brokers
 * @param groupPartitions how many partitions {@code __consumer_offsets} has, or will have
 * @param transactionPartitions the same of {@code __transaction_state}
 */
public record ClusterAccess(
        ZooKeeperSession connection,
        ZkSession session,
        ClusterZnodes znodes,
        String clusterId,
        List<String> topics,
        Map<String, VersionedConfig> topicConfigs,
        Map<String, VersionedConfig> brokerConfigs,
        int groupPartitions,
        int transactionPartitions) {

    /**
     * Opens the session, and creates the cluster in ZooKeeper if this is its first broker.
     *
     * @throws StartupException if ZooKeeper cannot be reached or its data cannot be read, if there is no cluster for a
     *     controller-only node to join, or if the cluster is led by a KRaft controller
     */
    public static ClusterAccess open(BrokerConfig config) {
        ZkSettings settings = new ZkSettings(
                config.zookeeperConnect(),
                config.zookeeperSessionTimeoutMs(),
                config.zookeeperConnectionTimeoutMs(),
                config.getInt(ZkConfigs.ZK_MAX_IN_FLIGHT_REQUESTS_CONFIG));
        if (!config.hasBrokerRole()) {
            // A controller-only node needs existing brokers. With a mistyped path it would wait for them forever.
            ClusterSearch.require(settings);
        }
        ZooKeeperSession connection =
                new ZooKeeperSession(settings, config.brokerId() < 0 ? "new" : Integer.toString(config.brokerId()));
        try {
            connection.connect();
            ClusterZnodes found = new ClusterZnodes(connection);
            wait(found.kraftController()).ifPresent(controller -> {
                throw new StartupException(ledByKRaft(controller));
            });
            wait(found.createRoots());
            String clusterId = wait(found.clusterIdOrCreate(Uuid.randomUuid().toString()));
            ZkSession session = new ClusterSession(connection, clusterId);
            ClusterZnodes znodes = new ClusterZnodes(session);
            VersionedConfigReader configs = new VersionedConfigReader(session, clusterId);
            CompletableFuture<Map<String, VersionedConfig>> brokerConfigs =
                    configs.names(EntityType.BROKERS).thenCompose(names -> configs.read(EntityType.BROKERS, names));
            CompletableFuture<List<String>> topics =
                    config.hasBrokerRole() ? znodes.topics() : CompletableFuture.completedFuture(List.of());
            CompletableFuture<Map<String, VersionedConfig>> topicConfigs =
                    topics.thenCompose(names -> configs.read(EntityType.TOPICS, names));
            CompletableFuture<OptionalInt> groupPartitions = znodes.partitionCount(Topic.GROUP_METADATA_TOPIC_NAME);
            CompletableFuture<OptionalInt> transactionPartitions =
                    znodes.partitionCount(Topic.TRANSACTION_STATE_TOPIC_NAME);
            return new ClusterAccess(
                    connection,
                    session,
                    znodes,
                    clusterId,
                    wait(topics),
                    wait(topicConfigs),
                    wait(brokerConfigs),
                    count(groupPartitions, config.getInt(GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG)),
                    count(
                            transactionPartitions,
                            config.getInt(TransactionLogConfigs.TRANSACTIONS_TOPIC_PARTITIONS_CONFIG)));
        } catch (RuntimeException e) {
            connection.close();
            throw StartupException.of(e);
        }
    }

    private static int count(CompletableFuture<OptionalInt> found, int configured) {
        int partitions = wait(found).orElse(0);
        return partitions == 0 ? configured : partitions;
    }

    /** Why a node cannot take part in a cluster whose {@code /controller} is a KRaft controller. */
    public static String ledByKRaft(int controllerId) {
        return "KRaft controller " + controllerId + " leads this cluster, which is being migrated to KRaft or has been."
                + " Regent takes no part in that; docs/guide/leaving.md says how to go back";
    }

    /** Whether ZooKeeper can be reached now. */
    public boolean isConnected() {
        return connection.state() == ZooKeeperSession.State.CONNECTED;
    }

    /** Blocks until the call has completed, as each call has a timeout. A failure becomes a {@link StartupException}. */
    public static <T> T wait(CompletableFuture<T> result) {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartupException("the start was interrupted");
        } catch (ExecutionException | CompletionException e) {
            throw StartupException.of(e);
        }
    }
}
