package io.regent.it.migration;

import io.regent.it.fixtures.ItCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Offsets, quotas, a user and settings of brokers, so that no part of the {@link ClusterContents} is empty. */
final class SampleSettings {
    private SampleSettings() {}

    /** @param topic has at least two partitions */
    static void store(ItCluster cluster, String topic, String group) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(
                                    new TopicPartition(topic, 0), new OffsetAndMetadata(17, "after lunch"),
                                    new TopicPartition(topic, 1), new OffsetAndMetadata(4)))
                    .all()
                    .get();
            admin.alterClientQuotas(List.of(
                            quota("producer_byte_rate", Map.of(ClientQuotaEntity.USER, "CN=till, O=shop")),
                            quota("consumer_byte_rate", Map.of(ClientQuotaEntity.CLIENT_ID, "report")),
                            quota(
                                    "request_percentage",
                                    Map.of(ClientQuotaEntity.USER, "nightly", ClientQuotaEntity.CLIENT_ID, "report")),
                            quota("connection_creation_rate", Map.of(ClientQuotaEntity.IP, "192.0.2.1"))))
                    .all()
                    .get();
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 5000), "secret")))
                    .all()
                    .get();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""), set("log.retention.ms", "-1"),
                            new ConfigResource(ConfigResource.Type.BROKER, "1"), set("background.threads", "11")))
                    .all()
                    .get();
        }
        cluster.local().brokers().forEach(broker -> awaitDefaults(cluster, broker.brokerId()));
        awaitApplied(cluster, 1, "background.threads", "11");
    }

    /** Waits until a node has what is set for all brokers: that they keep records forever. */
    static void awaitDefaults(ItCluster cluster, int node) {
        awaitApplied(cluster, node, "log.retention.ms", "-1");
    }

    private static void awaitApplied(ItCluster cluster, int broker, String key, String value) {
        cluster.awaitConfig(
                ConfigResource.Type.BROKER,
                Integer.toString(broker),
                config -> value.equals(config.get(key).value()));
    }

    private static ClientQuotaAlteration quota(String key, Map<String, String> entity) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(entity), List.of(new ClientQuotaAlteration.Op(key, 7000.0)));
    }

    private static List<AlterConfigOp> set(String key, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }
}
