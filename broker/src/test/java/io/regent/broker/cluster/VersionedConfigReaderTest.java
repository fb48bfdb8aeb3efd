package io.regent.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.store.ClusterIdCheck;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class VersionedConfigReaderTest {
    private static final String KEPT = "{\"version\":1,\"config\":{\"retention.ms\":\"-1\"}}";

    private ZkFixture zookeeper;
    private VersionedConfigReader reads;

    @BeforeEach
    void start() throws Exception {
        zookeeper = new ZkFixture().withRoots();
        zookeeper.create("/cluster", "");
        zookeeper.create(ClusterIdZnode.PATH, new String(ClusterIdZnode.encode("ours"), StandardCharsets.UTF_8));
        reads = new VersionedConfigReader(zookeeper.session("reads"), "ours");
    }

    @AfterEach
    void stop() throws Exception {
        zookeeper.close();
    }

    private static <T> T get(CompletableFuture<T> read) throws Exception {
        return read.get(10, TimeUnit.SECONDS);
    }

    @Test
    void eachChangeHasAHigherZxid() throws Exception {
        zookeeper.create("/config/topics/keep", KEPT);
        VersionedConfig first =
                get(reads.read(EntityType.TOPICS, List.of("keep"))).get("keep");
        zookeeper.set("/config/topics/keep", "{\"version\":1,\"config\":{}}");
        VersionedConfig second =
                get(reads.read(EntityType.TOPICS, List.of("keep"))).get("keep");

        assertThat(first.overrides()).containsExactly(Map.entry("retention.ms", "-1"));
        assertThat(second.overrides()).isEmpty();
        assertThat(second.exists()).isTrue();
        assertThat(second.changedAt()).isGreaterThan(first.changedAt());
    }

    @Test
    void aRemovedConfigurationHasAHigherZxidThanItsLastChange() throws Exception {
        zookeeper.create("/config/users/alice", KEPT);
        VersionedConfig before =
                get(reads.read(EntityType.USERS, List.of("alice"))).get("alice");
        zookeeper.delete("/config/users/alice");
        VersionedConfig after =
                get(reads.read(EntityType.USERS, List.of("alice"))).get("alice");

        assertThat(after.exists()).isFalse();
        assertThat(after.changedAt()).isGreaterThan(before.changedAt());
    }

    @Test
    void aTopicWithoutAConfigurationExistsAndADeletedOneDoesNot() throws Exception {
        zookeeper.create("/brokers/topics/plain", "{\"version\":3,\"partitions\":{\"0\":[1]}}");

        Map<String, VersionedConfig> read = get(reads.read(EntityType.TOPICS, List.of("plain", "gone")));

        assertThat(read.get("plain").exists()).isTrue();
        assertThat(read.get("gone").exists()).isFalse();
    }

    @Test
    void invalidZnodesAreLeftOut() throws Exception {
        zookeeper.create("/config/topics/bad", "{\"version\":1,\"config\":");
        zookeeper.create("/config/topics/keep", KEPT);

        assertThat(get(reads.read(EntityType.TOPICS, List.of("bad", "no//path", "keep"))))
                .containsOnlyKeys("keep");
    }

    @Test
    void clientsOfUsersAreEntitiesOfTheirOwn() throws Exception {
        zookeeper.create("/config/users/alice", KEPT);
        zookeeper.create("/config/users/alice/clients", "");
        zookeeper.create("/config/users/alice/clients/app", KEPT);

        List<String> names = get(reads.names(EntityType.USERS));

        assertThat(names).containsExactlyInAnyOrder("alice", "alice/clients/app");
        assertThat(get(reads.read(EntityType.USERS, names))).hasSize(2);
    }

    @Test
    void readsFailIfZooKeeperHoldsAnotherCluster() throws Exception {
        zookeeper.delete(ClusterIdZnode.PATH);
        assertThatThrownBy(() -> get(reads.read(EntityType.TOPICS, List.of("keep"))))
                .hasCauseInstanceOf(ClusterIdCheck.OtherClusterException.class)
                .hasMessageContaining("/cluster/id should be ours but is missing");

        zookeeper.create(ClusterIdZnode.PATH, new String(ClusterIdZnode.encode("other"), StandardCharsets.UTF_8));
        assertThatThrownBy(() -> get(reads.names(EntityType.IPS)))
                .hasCauseInstanceOf(ClusterIdCheck.OtherClusterException.class)
                .hasMessageContaining("is other");
    }
}
