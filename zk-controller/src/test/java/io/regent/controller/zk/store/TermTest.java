package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Streams;
import io.regent.controller.ControllerNode;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.loop.NotControllerException;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.ZkFixture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.zookeeper.ZKUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole controllers over a real ZooKeeper, with brokers that only record the requests that they get. */
@Tag("thorough")
class TermTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private ZkFixture zk;
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        for (int id = 1; id <= 3; id++) {
            nodes.add(TestNode.start(zk, id));
        }
        await().atMost(PATIENCE)
                .until(() -> active().controller().status().image().brokers().size() == 3);
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private TestNode active() {
        return await().atMost(PATIENCE)
                .until(
                        () -> nodes.stream()
                                .filter(node -> node.controller().isActive())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private ControllerResponse.CreatedTopic createTopic(String name) throws Exception {
        ControllerRequests.NewTopic topic = new ControllerRequests.NewTopic(
                name,
                4,
                (short) 3,
                new TreeMap<>(),
                Map.of(),
                Outcome.OK,
                new ControllerRequests.RandomValues(new TopicId(1, 2), 0));
        ControllerResponse answer = active().controller()
                .submit(new ControllerRequests.CreateTopics(List.of(topic), false))
                .get(10, TimeUnit.SECONDS);
        return ((ControllerResponse.TopicsCreated) answer).topics().get(0);
    }

    @Test
    void aCreatedTopicIsStoredAndAnnouncedToEachBroker() throws Exception {
        assertThat(createTopic("orders").outcome()).isEqualTo(Outcome.OK);

        assertThat(zk.exists("/brokers/topics/orders/partitions/3/state")).isTrue();
        await().atMost(PATIENCE).untilAsserted(() -> {
            for (TestNode node : nodes) {
                assertThat(node.broker().all(LeaderAndIsrRequest.class))
                        .anySatisfy(
                                request -> assertThat(request.partitionStates()).hasSize(4));
                // Each partition is announced once its leader is ready.
                assertThat(node.broker().all(UpdateMetadataRequest.class).stream()
                                .flatMap(request -> Streams.stream(request.partitionStates()))
                                .map(UpdateMetadataPartitionState::partitionIndex))
                        .contains(0, 1, 2, 3);
            }
        });
    }

    private TopicId storedId(String topic) throws Exception {
        return TopicZnode.decode(topic, zk.read(TopicZnode.path(topic)).getBytes(StandardCharsets.UTF_8))
                .id();
    }

    @Test
    void aTopicWrittenByAToolGetsLeadersAndAnIdAndCanGrow() throws Exception {
        TestNode active = active();
        zk.create("/brokers/topics/by-hand", "{\"version\":1,\"partitions\":{\"0\":[1,2]}}");
        await().atMost(PATIENCE).until(() -> zk.exists("/brokers/topics/by-hand/partitions/0/state"));
        TopicId id = storedId("by-hand");
        assertThat(id).isNotEqualTo(TopicId.NONE);

        zk.set("/brokers/topics/by-hand", "{\"version\":1,\"partitions\":{\"0\":[1,2],\"1\":[3,1]}}");
        await().atMost(PATIENCE)
                .until(() -> nodes.get(2).broker().all(LeaderAndIsrRequest.class).stream()
                        .flatMap(request ->
                                StreamSupport.stream(request.partitionStates().spliterator(), false))
                        .anyMatch(state -> state.topicName().equals("by-hand")
                                && state.partitionIndex() == 1
                                && state.leader() == 3));
        assertThat(storedId("by-hand")).isEqualTo(id);

        ZKUtil.deleteRecursive(zk.admin, "/brokers/topics/by-hand");
        await().atMost(PATIENCE)
                .until(() -> active.controller().status().image().topics().isEmpty());
        assertThat(active.controller().isActive()).isTrue();
    }

    @Test
    void aTopicCreatedByAToolAtTheSameTimeExistsAndTheControllerStaysActive() throws Exception {
        TestNode active = active();
        int epoch = active.controller().knownControllerEpoch();
        String collided = null;
        // Repeated until both write at the same time: otherwise the controller sees the tool's znode in time.
        for (int i = 0; i < 100 && collided == null; i++) {
            String topic = "topic-" + i;
            zk.createInBackground("/brokers/topics/" + topic, "{\"version\":1,\"partitions\":{\"0\":[1,2]}}");
            try {
                assertThat(active.createTopic(topic, 4, 3).outcome().error())
                        .isIn(ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS);
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(NotControllerException.class);
                collided = topic;
            }
        }
        assertThat(collided).as("a topic that was created by two at once").isNotNull();

        assertThat(createTopic(collided).outcome().error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(active()).isEqualTo(active);
        assertThat(active.controller().knownControllerEpoch()).isEqualTo(epoch + 1);
        String state = "/brokers/topics/" + collided + "/partitions/0/state";
        await().atMost(PATIENCE).until(() -> zk.exists(state));
        assertThat(zk.read(state)).contains("\"isr\":[1,2]");
    }

    @Test
    void allNodesKnowTheActiveControllerAndItsEpoch() {
        int active = active().id();
        await().atMost(PATIENCE)
                .until(() -> nodes.stream()
                        .allMatch(node -> node.controller().controllerId().equals(OptionalInt.of(active))
                                && node.controller().knownControllerEpoch() == 1));
        assertThat(nodes.stream().filter(node -> node.controller().isActive())).hasSize(1);
    }

    @Test
    void whenTheControllerStopsAnotherTakesOverWithAHigherEpoch() throws Exception {
        createTopic("orders");
        TestNode first = active();
        first.controller().close();

        TestNode second = await().atMost(PATIENCE)
                .until(
                        () -> nodes.stream()
                                .filter(node -> node.id() != first.id()
                                        && node.controller().isActive())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        await().atMost(PATIENCE)
                .until(() ->
                        second.controller().status().image().topic("orders").isPresent());
        await().atMost(PATIENCE)
                .until(() -> second.broker().all(LeaderAndIsrRequest.class).stream()
                        .anyMatch(request -> request.controllerEpoch() == 2 && request.controllerId() == second.id()));
    }

    @Test
    void whenTheControllersSessionExpiresAnotherTakesOverAndItsBrokerRegistersAgain() throws Exception {
        createTopic("orders");
        TestNode first = active();
        long oldEpoch = first.controller()
                .status()
                .image()
                .broker(first.id())
                .orElseThrow()
                .epoch();
        zk.expire(first.session());
        await().atMost(PATIENCE)
                .until(() -> nodes.stream()
                        .anyMatch(node ->
                                node.id() != first.id() && node.controller().isActive()));
        await().atMost(PATIENCE).until(() -> !first.controller().isActive());
        ControllerNode successor = active().controller();
        await().atMost(PATIENCE)
                .until(() -> successor
                        .status()
                        .image()
                        .broker(first.id())
                        .filter(broker -> broker.epoch() > oldEpoch)
                        .isPresent());
        assertThat(successor.knownControllerEpoch()).isEqualTo(2);
        assertThat(successor.status().image().brokers()).hasSize(3);
        assertThat(createTopic("more").outcome()).isEqualTo(Outcome.OK);
    }

    @Test
    void theClusterContinuesAfterARestartOfZooKeeper() throws Exception {
        createTopic("orders");
        zk.restart();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> createTopic("afterwards").outcome().equals(Outcome.OK));
    }
}
