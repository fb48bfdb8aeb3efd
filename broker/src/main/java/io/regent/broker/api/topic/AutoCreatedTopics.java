package io.regent.broker.api.topic;

import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.record.BrokerCompressionType;

/**
 * Partition count, replication factor and configuration of automatically created topics. Immutable.
 *
 * @param groupTopicConfigs the overrides of {@code __consumer_offsets}
 */
public record AutoCreatedTopics(AbstractConfig config, Properties groupTopicConfigs) {

    /** The topic to create. The internal topics get the settings that their coordinators need. */
    CreatableTopic of(String name) {
        return switch (name) {
            case Topic.GROUP_METADATA_TOPIC_NAME ->
                topic(
                        name,
                        config.getInt(GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG),
                        config.getShort(GroupCoordinatorConfig.OFFSETS_TOPIC_REPLICATION_FACTOR_CONFIG),
                        groupTopicConfigs);
            case Topic.TRANSACTION_STATE_TOPIC_NAME ->
                topic(
                        name,
                        config.getInt(TransactionLogConfigs.TRANSACTIONS_TOPIC_PARTITIONS_CONFIG),
                        config.getShort(TransactionLogConfigs.TRANSACTIONS_TOPIC_REPLICATION_FACTOR_CONFIG),
                        transactionTopicConfigs());
            default ->
                topic(
                        name,
                        config.getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG),
                        config.getInt(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG)
                                .shortValue(),
                        new Properties());
        };
    }

    /** Transaction coordinators of the cluster's Apache Kafka brokers depend on each of these. */
    private Properties transactionTopicConfigs() {
        Properties configs = new Properties();
        configs.put(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
        configs.put(TopicConfig.COMPRESSION_TYPE_CONFIG, BrokerCompressionType.UNCOMPRESSED.name);
        configs.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
        configs.put(
                TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                config.getInt(TransactionLogConfigs.TRANSACTIONS_TOPIC_MIN_ISR_CONFIG));
        configs.put(
                TopicConfig.SEGMENT_BYTES_CONFIG,
                config.getInt(TransactionLogConfigs.TRANSACTIONS_TOPIC_SEGMENT_BYTES_CONFIG));
        return configs;
    }

    private static CreatableTopic topic(String name, int partitions, short replicationFactor, Properties configs) {
        CreatableTopicConfigCollection overrides = new CreatableTopicConfigCollection();
        configs.forEach((key, value) ->
                overrides.add(new CreatableTopicConfig().setName(key.toString()).setValue(value.toString())));
        return new CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor(replicationFactor)
                .setConfigs(overrides);
    }
}
