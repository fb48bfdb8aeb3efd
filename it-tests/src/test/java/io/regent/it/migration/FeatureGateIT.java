package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.Feature;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A local cluster uses the consumer protocol, and then returns to Apache Kafka. */
@Tag("thorough")
class FeatureGateIT {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final String OFFSETS = "__consumer_offsets";

    /** The groups "b" and "classic" are in partition 0 of the offsets, and "a" is in partition 1. */
    private static final Map<String, Long> COMMITTED = Map.of("a", 11L, "b", 22L, "classic", 33L);

    private final MixedLauncher launcher = new MixedLauncher().kafka("kafka-3.9", 3);

    @AutoClose
    private ItCluster cluster;

    @Test
    void kafkaStaysOutWhileTheFeatureIsOnAndThenTakesOverEveryOffset() throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                3, Map.of("offsets.topic.num.partitions", "2", "auto.leader.rebalance.enable", "false"), launcher);
        cluster.startSupervised(1);
        cluster.controller();
        cluster.startSupervised(2);
        cluster.create(ItCluster.placed(EVENTS.topic(), List.of(List.of(1, 2))));
        cluster.create(ItCluster.placed(OFFSETS, List.of(List.of(1, 2), List.of(2, 1)))
                .configs(Map.of("cleanup.policy", "compact", "min.insync.replicas", "2")));

        theFirstClientEnablesTheFeature();
        kafkaExitsAtItsStart();
        disablingOutlivesTheControllerAndCoordinator();
        kafkaTakesOver();
    }

    private void theFirstClientEnablesTheFeature() throws Exception {
        assertThat(KafkaTool.FEATURES.on(cluster, "describe"))
                .containsPattern("group.version.*FinalizedVersionLevel: 0");
        commit("classic", "classic").close();
        commit("a", "consumer").close();
        try (var member = commit("b", "consumer")) {
            assertThat(KafkaTool.FEATURES.on(cluster, "describe"))
                    .containsPattern("group.version.*FinalizedVersionLevel: 1");
            assertThat(refusalOf("disable", "--feature", "group.version"))
                    .contains("Groups with members use group.version: b.");
            assertThat(member.assignment()).containsExactly(EVENTS);
        }
    }

    private void kafkaExitsAtItsStart() throws Exception {
        cluster.local().start(NodeName.broker(3));
        await().atMost(ItCluster.TIMEOUT.multipliedBy(2)).until(() -> cluster.isDead(3));
        assertThat(cluster.logOf(3)).contains("Feature incompatibilities seen", "group.version");
    }

    /**
     * With one in-sync replica the groups cannot be converted, so the disabling is under way when broker 1 is killed.
     */
    private void disablingOutlivesTheControllerAndCoordinator() throws Exception {
        cluster.shutDown(2);
        cluster.awaitUnregistered(2);
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(refusalOf("upgrade", "--feature", "streams.version=1", "--dry-run"))
                        .contains("broker 2 is offline"));
        try (Admin admin = cluster.admin()) {
            var off = Map.of("group.version", new FeatureUpdate((short) 0, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE));
            await().atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThatThrownBy(
                                    admin.updateFeatures(off, new UpdateFeaturesOptions().timeoutMs(2_000))
                                            .all()::get)
                            .hasMessageContaining("waits for the in-sync replicas of " + OFFSETS));
        }
        cluster.kill(1);
        cluster.startSupervised(2, 1);
        await().atMost(ItCluster.TIMEOUT).until(() -> cluster.logOf(2).contains(Feature.WAY_BACK));
    }

    private void kafkaTakesOver() throws Exception {
        cluster.awaitIsr(OFFSETS, 2);
        cluster.awaitIsr(EVENTS.topic(), 2);
        cluster.shutDown(2);
        await().atMost(ItCluster.TIMEOUT).until(() -> cluster.actsAsController(1));
        launcher.kafka("kafka-3.9", 2);
        cluster.startSupervised(2);
        cluster.awaitIsr(OFFSETS, 2);
        cluster.awaitIsr(EVENTS.topic(), 2);
        assertThat(refusalOf("upgrade", "--feature", "group.version=1")).contains("broker 2 runs Apache Kafka");
        cluster.shutDown(1);
        // Broker 2 may still name broker 1 as the coordinator, and an admin client would wait for that one for good.
        cluster.awaitIsr(OFFSETS, 1);
        try (Admin admin = cluster.admin()) {
            for (String group : COMMITTED.keySet()) {
                assertThat(admin.listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .as(group)
                        .isEqualTo(offsetsOf(group));
            }
        }
    }

    private String refusalOf(String... arguments) throws Exception {
        PeerProcess.Result result = KafkaTool.FEATURES.run(cluster, arguments);
        assertThat(result.exitCode()).as(result.output()).isOne();
        return result.output();
    }

    /** Returns a member that has committed its group's offset. */
    private KafkaConsumer<byte[], byte[]> commit(String group, String protocol) {
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        false),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.subscribe(List.of(EVENTS.topic()));
        await().atMost(ItCluster.TIMEOUT).pollInSameThread().until(() -> {
            consumer.poll(Duration.ofMillis(100));
            return !consumer.assignment().isEmpty();
        });
        consumer.commitSync(offsetsOf(group));
        return consumer;
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsetsOf(String group) {
        return Map.of(EVENTS, new OffsetAndMetadata(COMMITTED.get(group)));
    }
}
