package io.regent.broker.cluster;

import io.regent.broker.BrokerConfig;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;

/**
 * What a broker must read from ZooKeeper before it can open its logs. Immutable.
 *
 * @param topics the names of all topics; empty on a controller-only node
 * @param topicConfigs the overrides of each topic
 * @param brokerConfigs dynamic configuration by broker id, including the defaults for all brokers
 * @param brokerEntities the names of those znodes, including any that cannot be parsed
 * @param userConfigs the credentials and quotas of users, by sanitized name
 * @param groupConfigs the overrides of groups, by the names of their znodes
 * @param groupPartitions how many partitions {@code __consumer_offsets} has, or will have
 * @param transactionPartitions the same for {@code __transaction_state}
 */
public record InitialState(
        List<String> topics,
        Map<String, VersionedConfig> topicConfigs,
        Map<String, VersionedConfig> brokerConfigs,
        List<String> brokerEntities,
        Map<String, VersionedConfig> userConfigs,
        Map<String, VersionedConfig> groupConfigs,
        int groupPartitions,
        int transactionPartitions) {

    /** Starts all reads at once. Does not block. */
    public static CompletableFuture<InitialState> read(BrokerConfig config, ClusterConnection cluster) {
        ClusterZnodes znodes = cluster.znodes();
        VersionedConfigReader configs = new VersionedConfigReader(cluster.session(), cluster.clusterId());
        CompletableFuture<List<String>> brokerEntities = configs.names(EntityType.BROKERS);
        CompletableFuture<Map<String, VersionedConfig>> brokerConfigs =
                brokerEntities.thenCompose(names -> configs.read(EntityType.BROKERS, names));
        CompletableFuture<Map<String, VersionedConfig>> userConfigs =
                configs.names(EntityType.USERS).thenCompose(names -> configs.read(EntityType.USERS, names));
        CompletableFuture<Map<String, VersionedConfig>> groupConfigs =
                configs.names(EntityType.GROUPS).thenCompose(names -> configs.read(EntityType.GROUPS, names));
        CompletableFuture<List<String>> topics =
                config.hasBrokerRole() ? znodes.topics() : CompletableFuture.completedFuture(List.of());
        CompletableFuture<Map<String, VersionedConfig>> topicConfigs =
                topics.thenCompose(names -> configs.read(EntityType.TOPICS, names));
        CompletableFuture<Integer> groups = partitionCount(
                znodes,
                Topic.GROUP_METADATA_TOPIC_NAME,
                config.getInt(GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG));
        CompletableFuture<Integer> transactions = partitionCount(
                znodes,
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                config.getInt(TransactionLogConfigs.TRANSACTIONS_TOPIC_PARTITIONS_CONFIG));
        return CompletableFuture.allOf(topicConfigs, brokerConfigs, userConfigs, groupConfigs, groups, transactions)
                .thenApply(done -> new InitialState(
                        topics.join(),
                        topicConfigs.join(),
                        brokerConfigs.join(),
                        brokerEntities.join(),
                        userConfigs.join(),
                        groupConfigs.join(),
                        groups.join(),
                        transactions.join()));
    }

    private static CompletableFuture<Integer> partitionCount(ClusterZnodes znodes, String topic, int configured) {
        return znodes.partitionCount(topic).thenApply(found -> found.orElse(0) == 0 ? configured : found.getAsInt());
    }
}
