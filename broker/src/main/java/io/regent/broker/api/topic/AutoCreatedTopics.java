package io.regent.broker.api.topic;

import io.regent.broker.RegentConfigs;
import java.util.Properties;
import java.util.function.IntSupplier;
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
 * Partition count, replication factor and configuration of automatically created topics. Any thread.
 *
 * @param groupTopicConfigs the overrides of {@code __consumer_offsets}
 * @param liveBrokers returns the number of live brokers, which is 0 while this broker has no metadata
 */
public record AutoCreatedTopics(AbstractConfig config, Properties groupTopicConfigs, IntSupplier liveBrokers) {

    /** The topic to create. The internal topics get the settings that their coordinators need. */
    CreatableTopic of(String name) {
        short replicas = replicationFactor(config, name, liveBrokers.getAsInt());
        return switch (name) {
            case Topic.GROUP_METADATA_TOPIC_NAME ->
                topic(
                        name,
                        config.getInt(GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG),
                        replicas,
                        groupTopicConfigs);
            case Topic.TRANSACTION_STATE_TOPIC_NAME ->
                topic(
                        name,
                        config.getInt(TransactionLogConfigs.TRANSACTIONS_TOPIC_PARTITIONS_CONFIG),
                        replicas,
                        transactionTopicConfigs(replicas));
            default -> topic(name, config.getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG), replicas, new Properties());
        };
    }

    /** The key that sets the topic's replication factor. */
    static String replicationKey(String topic) {
        return switch (topic) {
            case Topic.GROUP_METADATA_TOPIC_NAME -> GroupCoordinatorConfig.OFFSETS_TOPIC_REPLICATION_FACTOR_CONFIG;
            case Topic.TRANSACTION_STATE_TOPIC_NAME ->
                TransactionLogConfigs.TRANSACTIONS_TOPIC_REPLICATION_FACTOR_CONFIG;
            default -> ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG;
        };
    }

    /** The topic's replication factor. A broker without metadata does not lower it, since others may be live. */
    static short replicationFactor(AbstractConfig config, String topic, int liveBrokers) {
        String key = replicationKey(topic);
        int configured = ((Number) config.values().get(key)).intValue();
        return (short) (fitsDefault(config, key) && liveBrokers > 0 ? Math.min(configured, liveBrokers) : configured);
    }

    /** Whether the key is not set, and its default may be lowered to suit a small cluster. */
    private static boolean fitsDefault(AbstractConfig config, String key) {
        return config.getBoolean(RegentConfigs.INTERNAL_TOPICS_FIT_ENABLE_CONFIG)
                && !config.originals().containsKey(key);
    }

    /** Transaction coordinators of the cluster's Apache Kafka brokers depend on each of these. */
    private Properties transactionTopicConfigs(int replicas) {
        String minIsrKey = TransactionLogConfigs.TRANSACTIONS_TOPIC_MIN_ISR_CONFIG;
        int minIsr = config.getInt(minIsrKey);
        Properties configs = new Properties();
        configs.put(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false");
        configs.put(TopicConfig.COMPRESSION_TYPE_CONFIG, BrokerCompressionType.UNCOMPRESSED.name);
        configs.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
        configs.put(
                TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                fitsDefault(config, minIsrKey) ? Math.clamp(replicas - 1, 1, minIsr) : minIsr);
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
