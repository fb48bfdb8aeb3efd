package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.ZkFixture;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.ZKUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A whole controller over a real ZooKeeper, at a protocol version without topic ids. */
@Tag("thorough")
class TopicsWithoutIdsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private ZkFixture zk;
    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        node = TestNode.start(zk, 1, TestSettings.of(false, ProtocolLevel.V2_4));
        await().atMost(TIMEOUT).until(() -> image().isLive(1));
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private ClusterImage image() {
        return node.controller().status().image();
    }

    @Test
    void aTopicIsCreatedDeletedAndCreatedAgainInOneTerm() throws Exception {
        assertThat(node.createTopic("orders", 2, 1).id()).isEqualTo(TopicId.NONE);

        node.ask(new ControllerRequests.DeleteTopics(List.of(ControllerRequests.TopicRef.of("orders"))));
        await().atMost(TIMEOUT)
                .until(() -> node.createTopic("orders", 3, 1).outcome().isOk());
        // Topics are reported in order, so all readings of the other topic have been handled when this one has a
        // leader.
        zk.create(TopicZnode.path("later"), "{\"version\":1,\"partitions\":{\"0\":[1]}}");
        await().atMost(TIMEOUT).until(() -> zk.exists(PartitionStateZnode.path("later", 0)));

        assertThat(image().topic("orders").orElseThrow().partitionCount()).isEqualTo(3);
        assertThat(zk.read(TopicZnode.path("orders"))).contains("\"version\":2").doesNotContain("topic_id");
        assertThat(zk.read(TopicZnode.path("later"))).doesNotContain("topic_id");
        assertThat(zk.exists(FeatureZnode.PATH)).isFalse();
        assertThat(node.controller().knownControllerEpoch()).isOne();
    }

    @Test
    void aTopicThatAnotherClientDeletesIsDropped() throws Exception {
        node.createTopic("orders", 1, 1);
        await().atMost(TIMEOUT).until(() -> image().topic("orders").isPresent());

        ZKUtil.deleteRecursive(zk.admin, TopicZnode.path("orders"));

        await().atMost(TIMEOUT).until(() -> image().topics().isEmpty());
        assertThat(node.controller().knownControllerEpoch()).isOne();
    }
}
