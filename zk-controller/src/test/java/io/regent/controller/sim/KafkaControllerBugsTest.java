package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerRequests.RandomValues;
import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.TopicZnode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Known defects of Kafka's controllers, reproduced in a simulated cluster. The simulator's safety checks apply too. */
class KafkaControllerBugsTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final long SESSION_MS = 6_000;
    private static final long PATIENCE_MS = 60_000;
    /**
     * A cluster of three ordinary nodes without unclean leader election. Nodes 1 and 2 have the partition, and 3
     * controls.
     */
    private static final long SEED = firstSeedOfThree();

    private static AutoCloseable quiet;
    private SimWorld world;

    private static long firstSeedOfThree() {
        for (long seed = 1; seed < 1_000; seed++) {
            try (SimWorld world = new SimWorld(seed, false)) {
                boolean ordinary = world.nodes().values().stream()
                        .allMatch(node -> node.role().equals(SimRole.ORDINARY));
                if (ordinary
                        && world.nodes().size() == 3
                        && !world.isUncleanAllowed()
                        && firstController(world).filter(id -> id == 3).isPresent()) {
                    return seed;
                }
            }
        }
        throw new IllegalStateException("no such seed");
    }

    private static Optional<Integer> firstController(SimWorld world) {
        for (long waitedMs = 0;
                waitedMs < PATIENCE_MS && world.activeController().isEmpty();
                waitedMs += 10) {
            world.pass(10);
        }
        return world.activeController().map(SimNode::id);
    }

    @BeforeAll
    static void sparesTheConsole() {
        quiet = SimTrace.quiet(false);
    }

    @AfterAll
    static void logsAgain() throws Exception {
        quiet.close();
    }

    @BeforeEach
    void start() {
        world = new SimWorld(SEED, false);
        world.network().setLossy(false);
        await(() -> world.activeController().isPresent()
                && world.activeController()
                                .get()
                                .loop()
                                .status()
                                .image()
                                .brokers()
                                .size()
                        == 3);
        request(new ControllerRequests.CreateTopics(
                List.of(new NewTopic(
                        "t",
                        ControllerRequests.DEFAULT,
                        ControllerRequests.DEFAULT,
                        new TreeMap<>(Map.of(0, List.of(1, 2))),
                        Map.of(),
                        Outcome.OK,
                        new RandomValues(new TopicId(7, 7), 0))),
                false));
        await(() -> state() != null);
        // The controller may have written so much that it reads the new topic only now.
        world.pass(1_000);
    }

    /** The cluster must recover from each scenario. */
    @AfterEach
    void heals() {
        try (SimWorld closed = world) {
            closed.heal();
        }
    }

    private void await(BooleanSupplier condition) {
        for (long waitedMs = 0; waitedMs < PATIENCE_MS && !condition.getAsBoolean(); waitedMs += 10) {
            world.pass(10);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    private PartitionState state() {
        return world.safetyChecks().states().get(PARTITION);
    }

    private SimNode activeController() {
        return world.activeController().orElseThrow();
    }

    private void request(Event.Request request) {
        await(() -> world.activeController().isPresent());
        world.requestFromClient(activeController().id(), request);
    }

    private void awaitAnotherControllerThan(SimNode old) {
        await(() -> world.nodes().values().stream()
                .anyMatch(node ->
                        node != old && node.isRunning() && node.loop().status().active()));
    }

    private void create(String path, byte[] data) {
        world.zooKeeper().writeByHand(List.of(Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
    }

    private static ControllerRequests.AlterReassignments move(int... target) {
        return new ControllerRequests.AlterReassignments(
                new TreeMap<>(Map.of(PARTITION, Optional.of(Replicas.of(target)))));
    }

    // KAFKA-1096, KAFKA-6082: the safety checks see any write of a deposed controller.
    @Test
    void aControllerThatWakesFromALongPauseIsNotActiveAndWritesNothing() {
        SimNode old = activeController();
        old.process().pause();
        world.pass(SESSION_MS + 2_000);
        awaitAnotherControllerThan(old);
        world.requestFromClient(old.id(), move(2, 3));
        old.process().resume();
        await(() -> !old.loop().status().active());
    }

    // KAFKA-4447
    @Test
    void queuedRequestsOfADeposedControllerAreNotCarriedOut() {
        SimNode old = activeController();
        old.process().pause();
        world.requestFromClient(old.id(), move(2, 3));
        world.requestFromClient(old.id(), new ControllerRequests.DeleteTopics(List.of(TopicRef.of("t"))));
        world.zooKeeper().writeByHand(List.of(Op.delete(ControllerZnode.PATH, -1)));
        awaitAnotherControllerThan(old);
        old.process().resume();
        world.pass(3_000);
        assertThat(world.safetyChecks().topics()).containsKey("t");
    }

    // KAFKA-13407, KAFKA-6584: its old session still exists when it comes back.
    @Test
    void aNodeThatBouncesReplacesTheZnodesOfItsOldSession() {
        SimNode old = activeController();
        old.kill();
        old.start();
        await(() -> world.activeController().isPresent());
    }

    // KAFKA-4229
    @Test
    void aControllerWhoseSessionExpiresRepeatedlyCanBeElectedAgain() {
        for (int i = 0; i < 6; i++) {
            activeController().session().expire();
            world.pass(500);
            await(() -> world.activeController().isPresent());
        }
    }

    // KAFKA-14845
    @Test
    void aNodeWhoseSessionRequestsAreNotAnsweredRetries() {
        SimNode node = world.nodes().get(3);
        node.kill();
        node.start();
        for (int i = 0; i < 20; i++) {
            world.pass(2);
            node.session().breakOff(true);
        }
    }

    // KAFKA-2729, KAFKA-12751: the ISR shrinks and grows again, also when answers are lost.
    @Test
    void anIsrHealsAfterAnswersWereLost() {
        world.network().cut(1, 2);
        await(() -> state().isr().size() == 1);
        activeController().session().breakOff(true);
        world.network().reconnect(1, 2);
        await(() -> state().isr().size() == 2);
    }

    // KAFKA-14140
    @Test
    void aReplicaThatIsGoneIsNotInTheIsr() {
        world.nodes().get(2).kill();
        await(() -> state().isr().equals(Replicas.of(1)));
        world.pass(3_000);
        assertThat(state().isr()).isEqualTo(Replicas.of(1));
    }

    // KAFKA-9478
    @Test
    void aReassignmentThatCannotBeActedOnDoesNotBlockTheNext() {
        world.safetyChecks().reassignmentRequested(PARTITION, Replicas.of(2, 3));
        for (PartitionId partition : List.of(new PartitionId("nobody", 4), PARTITION)) {
            create(
                    ReassignPartitionsZnode.PATH,
                    ReassignPartitionsZnode.encode(new TreeMap<>(Map.of(partition, Replicas.of(2, 3)))));
            await(() ->
                    world.zooKeeper().agreed().get(ReassignPartitionsZnode.PATH).isEmpty());
        }
        await(() -> world.safetyChecks()
                .topics()
                .get("t")
                .assignments()[0]
                .replicas()
                .equals(Replicas.of(2, 3)));
    }

    // KAFKA-8249
    @Test
    void aTopicIsDeletedInTheMiddleOfItsReassignment() {
        world.nodes().get(3).kill();
        world.safetyChecks().reassignmentRequested(PARTITION, Replicas.of(2, 3));
        request(move(2, 3));
        world.safetyChecks().deletionRequested("t");
        create(DeleteTopicsZnode.path("t"), null);
        world.pass(2_000);
        world.nodes().get(3).start();
        await(() -> !world.safetyChecks().topics().containsKey("t"));
    }

    // ZOOKEEPER-4508
    @Test
    void anOutageInWhichZooKeepersClientsGiveUpCostsNoRegistrationAndNoTerm() {
        world.pass(SESSION_MS);
        int term = world.safetyChecks().controllerEpoch();
        var registrations = activeController().loop().status().image().brokers();

        world.zooKeeper().fail();
        world.pass(10 * SESSION_MS);
        world.zooKeeper().recover();
        world.pass(2 * SESSION_MS);

        assertThat(world.zooKeeper().keptSessions())
                .isGreaterThanOrEqualTo(world.nodes().size());
        assertThat(world.safetyChecks().controllerEpoch()).isEqualTo(term);
        assertThat(activeController().loop().status().image().brokers()).isEqualTo(registrations);
    }

    // KAFKA-1305, KAFKA-9189
    @Test
    void aNodeShutsDownInGoodOrderThoughZooKeeperIsAway() {
        SimNode node = activeController();
        world.zooKeeper().fail();
        node.stop();
        await(() -> !node.isUp());
        assertThat(node.loop().status().active()).isFalse();
        world.pass(2_000);
        assertThat(world.activeController()).isEmpty();
        world.zooKeeper().recover();
        await(() -> world.activeController().isPresent());
    }

    @Test
    void aTopicOfGarbageThatGoesWhileTheControllerIsDisconnectedIsForgotten() {
        create(TopicZnode.path("bad"), "garbage".getBytes(StandardCharsets.UTF_8));
        await(() -> activeController().loop().status().image().topic("bad").isPresent());
        SimNode old = activeController();
        old.session().setReachable(false);
        world.zooKeeper().writeByHand(List.of(Op.delete(TopicZnode.path("bad"), -1)));
        old.session().setReachable(true);
        await(() -> activeController().loop().status().image().topic("bad").isEmpty());
    }

    // Watches are set again after a reconnect, and do not report changes that they missed.
    @Test
    void anOrderThatCameWhileTheControllerWasDisconnectedIsCarriedOut() {
        world.safetyChecks().deletionRequested("t");
        SimNode old = activeController();
        old.session().setReachable(false);
        create(DeleteTopicsZnode.path("t"), null);
        old.session().setReachable(true);
        await(() -> !world.safetyChecks().topics().containsKey("t"));
    }

    // As with Kafka's controllers, the StopReplica of the old topic is sent before the LeaderAndIsr of the new one.
    @Test
    void aTopicThatIsRemovedByHandWhileItsDeletionWaitsCanBeCreatedAgain() {
        world.nodes().get(2).process().pause();
        world.safetyChecks().deletionRequested("t");
        create(DeleteTopicsZnode.path("t"), null);
        world.pass(100);
        List<String> znodes = new ArrayList<>(world.zooKeeper().agreed().below(TopicZnode.path("t")));
        znodes.add(0, DeleteTopicsZnode.path("t"));
        world.zooKeeper()
                .writeByHand(znodes.reversed().stream()
                        .map(path -> Op.delete(path, -1))
                        .toList());
        world.pass(500);
        create(TopicZnode.path("t"), TopicZnode.encode(new TopicId(8, 8), new Assignment[] {
            Assignment.of(Replicas.of(2, 1))
        }));
        world.pass(500);
        world.nodes().get(2).process().resume();
        await(() -> world.nodes().get(2).broker().replicas().containsKey(PARTITION));
        await(() -> state() != null && state().isr().size() == 2);
    }

    // The last live broker leads many partitions alone, so the others are sent many changes when it returns.
    @Test
    void aClusterThatWasKilledAsAWholeServesAgainWhenItsNodesReturnOneByOne() {
        world.zooKeeper().fail();
        world.nodes().values().forEach(SimNode::kill);
        world.pass(2_000);
        world.zooKeeper().recover();
        for (int id : List.of(2, 3, 1)) {
            world.nodes().get(id).start();
            world.pass(SESSION_MS + 2_000);
        }
        await(() -> state().isr().size() == 2 && state().hasLeader());
    }

    @Test
    void othersLeadWhatALogDirectoryTookAlongWhenItFailed() {
        await(() -> world.nodes().get(1).broker().replicas().containsKey(PARTITION));
        world.nodes().get(1).failLogDirectory(PARTITION.partition());
        await(() -> state().leader() == 2);
        assertThat(world.nodes().get(1).isRegistered()).isTrue();
    }
}
