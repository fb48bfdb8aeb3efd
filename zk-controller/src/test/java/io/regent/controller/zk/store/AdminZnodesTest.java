package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.link.FakeBroker;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.ProducerIdBlock;
import io.regent.zk.client.ZkFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the active controller handles the znodes that tools and brokers write for it. Over a real ZooKeeper. */
@Tag("thorough")
class AdminZnodesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final PartitionId ORDERS_0 = new PartitionId("orders", 0);
    private static final String ORDERS_0_STATE = "/brokers/topics/orders/partitions/0/state";

    private ZkFixture zk;
    private TestNode active;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        // Its only in-sync replica is away.
        zk.createTopic("away", "[1,9]", -1, "[9]");
    }

    private void startNodes() throws Exception {
        TestNode other = TestNode.start(zk, 1);
        await().atMost(PATIENCE).until(() -> other.controller().isActive());
        active = other;
        TestNode.start(zk, 2);
        await().atMost(PATIENCE)
                .until(() -> active.controller().status().image().brokers().size() == 2);
        zk.create("/brokers/topics/orders", "{\"version\":1,\"partitions\":{\"0\":[1,2]}}");
        // The image shows a decision before ZooKeeper has stored it.
        await().atMost(PATIENCE).until(() -> state(ORDERS_0).hasLeader() && zk.exists(ORDERS_0_STATE));
    }

    /** The state is written after the registrations, so neither broker counts as restarted. */
    private void createTopicLedByItsSecondReplica() throws Exception {
        register(1);
        register(2);
        zk.createTopic("orders", "[1,2]", 2, "[1,2]");
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private PartitionState state(PartitionId partition) {
        return active.controller().status().image().state(partition);
    }

    private void awaitGone(String path) {
        await().atMost(PATIENCE).until(() -> !zk.exists(path));
    }

    /** Registers a broker that only responds, since the controller elects none that it cannot reach. */
    private void register(int broker) throws Exception {
        int port = zk.own(new FakeBroker()).port();
        zk.createEphemeral(
                "/brokers/ids/" + broker,
                "{\"version\":4,\"listener_security_protocol_map\":{\"PLAINTEXT\":\"PLAINTEXT\"},"
                        + "\"endpoints\":[\"PLAINTEXT://127.0.0.1:" + port + "\"],\"host\":\"127.0.0.1\",\"port\":"
                        + port
                        + ",\"jmx_port\":-1,\"timestamp\":\"1\"}");
    }

    @Test
    void aPreferredElectionRequestedByZnodeIsHeldAndTheZnodeRemoved() throws Exception {
        createTopicLedByItsSecondReplica();
        active = TestNode.start(zk, 3);
        await().atMost(PATIENCE).until(() -> state(ORDERS_0).exists());
        assertThat(state(ORDERS_0).leader()).as("before the election").isEqualTo(2);
        zk.create(
                "/admin/preferred_replica_election",
                "{\"version\":1,\"partitions\":[{\"topic\":\"nobody\",\"partition\":0},"
                        + "{\"topic\":\"orders\",\"partition\":0}]}");
        awaitGone("/admin/preferred_replica_election");
        assertThat(state(ORDERS_0).leader()).isEqualTo(1);
        assertThat(zk.read(ORDERS_0_STATE)).contains("\"leader\":1");
    }

    @Test
    void aPreferredElectionRequestedBeforeTheTermIsHeld() throws Exception {
        createTopicLedByItsSecondReplica();
        zk.create(
                "/admin/preferred_replica_election",
                "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");
        active = TestNode.start(zk, 3);
        awaitGone("/admin/preferred_replica_election");
        assertThat(zk.read(ORDERS_0_STATE)).contains("\"leader\":1");
    }

    @Test
    void anIsrWrittenByTheLeaderIsAdoptedAndAnnounced() throws Exception {
        startNodes();
        int leader = state(ORDERS_0).leader();
        zk.set(
                ORDERS_0_STATE,
                "{\"controller_epoch\":1,\"leader\":" + leader + ",\"version\":1,\"leader_epoch\":"
                        + state(ORDERS_0).leaderEpoch() + ",\"isr\":[" + leader + "]}");
        int version = zk.stat(ORDERS_0_STATE).getVersion();
        zk.create(
                "/isr_change_notification/isr_change_0000000007",
                "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]}");

        awaitGone("/isr_change_notification/isr_change_0000000007");
        assertThat(state(ORDERS_0).version()).isEqualTo(version);
        assertThat(state(ORDERS_0).isr().toList()).containsExactly(leader);
        await().atMost(PATIENCE)
                .until(() -> active.broker().all(UpdateMetadataRequest.class).stream()
                        .flatMap(request -> iterable(request.partitionStates()).stream())
                        .anyMatch(request -> request.topicName().equals("orders") && request.zkVersion() == version));
    }

    private static <T> List<T> iterable(Iterable<T> items) {
        List<T> list = new CopyOnWriteArrayList<>();
        items.forEach(list::add);
        return list;
    }

    @Test
    void aBrokerWithAFailedLogDirectoryGetsLeaderAndIsrAgain() throws Exception {
        startNodes();
        await().atMost(PATIENCE)
                .until(() -> !active.broker().all(LeaderAndIsrRequest.class).isEmpty());
        int before = active.broker().all(LeaderAndIsrRequest.class).size();
        zk.create("/log_dir_event_notification/log_dir_event_0000000003", "{\"version\":1,\"broker\":1,\"event\":1}");
        awaitGone("/log_dir_event_notification/log_dir_event_0000000003");
        await().atMost(PATIENCE)
                .until(() -> active.broker().all(LeaderAndIsrRequest.class).size() > before);
    }

    @Test
    void allowingUncleanElectionsForATopicElectsALeaderAtOnce() throws Exception {
        startNodes();
        PartitionId away = new PartitionId("away", 0);
        await().atMost(PATIENCE).until(() -> state(away).exists());
        assertThat(state(away).hasLeader()).isFalse();
        zk.create(
                "/config/topics/away",
                "{\"version\":1,\"config\":{\"unclean.leader.election.enable\":\"true\",\"retention.ms\":\"5\"}}");
        await().atMost(PATIENCE).until(() -> state(away).leader() == 1);
        assertThat(active.controller()
                        .status()
                        .image()
                        .topic("away")
                        .orElseThrow()
                        .config())
                .containsEntry("retention.ms", "5");
    }

    @Test
    void allowingUncleanElectionsForTheClusterElectsLeadersAtOnce() throws Exception {
        startNodes();
        PartitionId away = new PartitionId("away", 0);
        await().atMost(PATIENCE).until(() -> state(away).exists());
        zk.create(
                "/config/brokers/<default>",
                "{\"version\":1,\"config\":{\"unclean.leader.election.enable\":\"true\"}}");
        await().atMost(PATIENCE).until(() -> state(away).leader() == 1);
    }

    @Test
    void producerIdBlocksNeverOverlapAcrossTerms() throws Exception {
        active = TestNode.start(zk, 1);
        await().atMost(PATIENCE).until(() -> active.controller().isActive());
        List<CompletableFuture<ControllerResponse>> requested = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 20; i++) {
            requested.add(active.controller()
                    .submit(new ControllerRequests.AllocateProducerIds(
                            1, active.registrar().epoch())));
        }
        List<Long> firsts = new CopyOnWriteArrayList<>();
        for (CompletableFuture<ControllerResponse> each : requested) {
            ControllerResponse.ProducerIdsAllocated answer =
                    (ControllerResponse.ProducerIdsAllocated) each.get(10, TimeUnit.SECONDS);
            assertThat(answer.outcome()).isEqualTo(Outcome.OK);
            firsts.add(answer.block().first());
        }
        assertThat(firsts).doesNotHaveDuplicates().contains(0L, 19_000L);
        assertThat(zk.read("/latest_producer_id_block")).contains("\"block_start\":\"19000\",\"block_end\":\"19999\"");

        zk.delete("/controller");
        await().atMost(PATIENCE).ignoreExceptions().until(() -> allocate(1).first() == 20_000L);
    }

    @Test
    void producerIdsAreNotReusedWhenTheirZnodeIsDeleted() throws Exception {
        active = TestNode.start(zk, 1);
        await().atMost(PATIENCE).until(() -> active.controller().isActive());
        assertThat(allocate(1).last()).isEqualTo(999);

        zk.delete("/latest_producer_id_block");
        // If the controller notices the missing znode only when it writes the next block, its term ends and the next
        // one answers.
        await().atMost(PATIENCE).ignoreExceptions().until(() -> allocate(1).first() >= 1_000);

        long given = allocate(1).last();
        int epoch = active.controller().knownControllerEpoch();
        zk.delete("/latest_producer_id_block");
        zk.delete("/controller");
        await().atMost(PATIENCE)
                .until(() ->
                        active.controller().isActive() && active.controller().knownControllerEpoch() > epoch);
        assertThat(allocate(1).first()).isGreaterThan(given);
    }

    private ProducerIdBlock allocate(int broker) throws Exception {
        ControllerResponse.ProducerIdsAllocated answer =
                (ControllerResponse.ProducerIdsAllocated) active.ask(new ControllerRequests.AllocateProducerIds(
                        broker, active.registrar().epoch()));
        assertThat(answer.outcome().error()).isEqualTo(ErrorCode.NONE);
        return answer.block();
    }

    @Test
    void aNewTermWritesTheFeatures() throws Exception {
        startNodes();
        await().atMost(PATIENCE).until(() -> zk.exists("/feature"));
        assertThat(zk.read("/feature")).isEqualTo("{\"features\":{},\"version\":2,\"status\":1}");
    }
}
