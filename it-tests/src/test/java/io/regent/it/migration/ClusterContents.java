package io.regent.it.migration;

import io.regent.it.fixtures.ItCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Sanitizer;
import org.awaitility.Awaitility;

/**
 * Everything in a cluster that has to outlive a change of its software, as clients see it. Two of them are equal if
 * nothing was lost or changed.
 *
 * @param clusterId the id that the brokers report
 * @param replicas the ids and racks of each partition's replicas
 * @param topicIds the ids of these topics
 * @param configs what is set dynamically for these topics, for all brokers and for broker 1
 * @param records each partition's records, with their offsets and timestamps
 * @param committed the offsets of the group
 * @param quotas those of users, clients and addresses
 * @param users the SCRAM credentials of each user
 */
record ClusterContents(
        String clusterId,
        Map<TopicPartition, List<String>> replicas,
        Map<String, Uuid> topicIds,
        Map<ConfigResource, Map<String, String>> configs,
        Map<TopicPartition, List<String>> records,
        Map<TopicPartition, OffsetAndMetadata> committed,
        Map<ClientQuotaEntity, Map<String, Double>> quotas,
        Map<String, List<ScramCredentialInfo>> users) {

    private static final String MIN_ISR = "min.insync.replicas";

    /** What is set for all brokers, and for the first one. */
    private static final List<ConfigResource> BROKERS = List.of(
            new ConfigResource(ConfigResource.Type.BROKER, ""), new ConfigResource(ConfigResource.Type.BROKER, "1"));

    private static final ClientQuotaFilter ADDRESSES =
            ClientQuotaFilter.contains(List.of(ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.IP)));

    static ClusterContents read(ItCluster cluster, Set<String> topics, String group) throws Exception {
        try (Admin admin = cluster.admin()) {
            Map<String, TopicDescription> described =
                    admin.describeTopics(topics).allTopicNames().get();
            Map<String, Uuid> ids = new TreeMap<>();
            described.forEach((topic, description) -> ids.put(topic, description.topicId()));
            Map<TopicPartition, List<String>> replicas = replicas(described);
            return new ClusterContents(
                    admin.describeCluster().clusterId().get(),
                    replicas,
                    ids,
                    configs(admin, topics),
                    records(cluster, replicas.keySet()),
                    admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get(),
                    quotas(admin),
                    users(admin));
        }
    }

    /** Kafka 2.8 lists the users by the percent-encoded names of their znodes. */
    private static Map<String, List<ScramCredentialInfo>> users(Admin admin) throws Exception {
        return admin.describeUserScramCredentials().all().get().values().stream()
                .collect(Collectors.toMap(
                        user -> Sanitizer.desanitize(user.name()), UserScramCredentialsDescription::credentialInfos));
    }

    /** A broker in ZooKeeper mode lists the quotas of addresses only when asked for them. */
    private static Map<ClientQuotaEntity, Map<String, Double>> quotas(Admin admin) throws Exception {
        Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
        for (ClientQuotaFilter filter : List.of(ClientQuotaFilter.all(), ADDRESSES)) {
            quotas.putAll(admin.describeClientQuotas(filter).entities().get());
        }
        return quotas;
    }

    private static Map<TopicPartition, List<String>> replicas(Map<String, TopicDescription> topics) {
        Map<TopicPartition, List<String>> replicas = new HashMap<>();
        topics.forEach((name, topic) -> topic.partitions()
                .forEach(partition -> replicas.put(
                        new TopicPartition(name, partition.partition()),
                        partition.replicas().stream()
                                .map(node -> node.id() + " in " + node.rack())
                                .toList())));
        return replicas;
    }

    private static Map<ConfigResource, Map<String, String>> configs(Admin admin, Set<String> topics) throws Exception {
        List<ConfigResource> resources = new ArrayList<>(BROKERS);
        topics.forEach(topic -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>();
        admin.describeConfigs(resources).all().get().forEach((resource, config) -> configs.put(resource, set(config)));
        // A move to Kafka 4 makes this key a dynamic default, so its value in force is compared instead.
        configs.get(BROKERS.getFirst()).remove(MIN_ISR);
        return configs;
    }

    private static Map<String, String> set(Config config) {
        return config.entries().stream()
                .filter(entry -> entry.name().equals(MIN_ISR)
                        || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                        || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                        || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG)
                .filter(entry -> entry.value() != null)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    static Map<TopicPartition, List<String>> records(ItCluster cluster, Set<TopicPartition> partitions) {
        Map<TopicPartition, List<String>> records = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>copyOf(cluster.clientSettings()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            consumer.seekToBeginning(partitions);
            Awaitility.await("all records read").atMost(ItCluster.TIMEOUT).until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> records.computeIfAbsent(
                                        new TopicPartition(record.topic(), record.partition()),
                                        each -> new ArrayList<>())
                                .add("%d at %d: %s=%s"
                                        .formatted(record.offset(), record.timestamp(), record.key(), record.value())));
                return partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
            });
        }
        return records;
    }
}
