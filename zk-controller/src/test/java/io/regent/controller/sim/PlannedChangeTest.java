package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.ElectionType;
import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each kind of planned change in a cluster with at most one fault. Random histories accept the exceptions of promise
 * (f), and these tests show that a change does not depend on them.
 */
class PlannedChangeTest {
    private static final PartitionId MOVED = new PartitionId("t", 0);
    private static final PartitionId OTHER = new PartitionId("t", 1);
    private static final Optional<SimWorld.Large> CLUSTER = Optional.of(new SimWorld.Large(5, Set.of()));
    private static final long SETTLE_MS = 5_000;

    /** Half of the time for which the controller waits for a report. */
    private static final long FAILOVER_MS = 500;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    private static final long SEED = LongStream.range(1, 1_000)
            .filter(PlannedChangeTest::allKnowHandovers)
            .findFirst()
            .orElseThrow();

    @AutoClose
    private final SimWorld world = new SimWorld(SEED, false, CLUSTER);

    private SimNode controller;
    private int leader;
    private int successor;
    private int third;
    private int otherLeader;

    enum Kind {
        STOP(Situation.STOP_WITHOUT_LOSS),
        MAINTENANCE(Situation.MAINTENANCE_WITHOUT_LOSS),
        ELECTION(Situation.ELECTION_WITHOUT_LOSS),
        REASSIGNMENT(Situation.REASSIGNMENT_WITHOUT_LOSS);

        private final Situation withoutLoss;

        Kind(Situation withoutLoss) {
            this.withoutLoss = withoutLoss;
        }
    }

    @BeforeEach
    void createsATopic() {
        world.heal();
        controller = world.activeController().orElseThrow();
        Replicas brokers = Replicas.of(world.brokerIds()).without(controller.id());
        leader = brokers.get(0);
        successor = brokers.get(1);
        third = brokers.get(2);
        otherLeader = brokers.get(3);
        create(TopicZnode.path("t"), TopicZnode.encode(new TopicId(7, 7), new Assignment[] {
            Assignment.of(Replicas.of(leader, successor, third)),
            Assignment.of(Replicas.of(otherLeader, third, controller.id()))
        }));
        world.heal();
    }

    @ParameterizedTest
    @EnumSource
    void aHealthyClusterLosesNoRecord(Kind kind) {
        begin(kind);

        assertHandedOver(kind, successor);
    }

    @ParameterizedTest
    @EnumSource(names = "STOP", mode = EnumSource.Mode.EXCLUDE)
    void theHoldOutlastsASlowCommit(Kind kind) {
        begin(kind);
        await(SETTLE_MS, this::isHeld);
        world.zooKeeper().slowDown(1_500, false);
        world.pass(1_000);
        assertThat(isHeld()).isTrue();
        world.zooKeeper().slowDown(0, false);

        assertHandedOver(kind, successor);
    }

    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void anUnfitSuccessorIsPassedOver(Kind kind) {
        node(successor).runShortOfSpace(2 * SETTLE_MS);
        begin(kind);

        assertHandedOver(kind, third);
    }

    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void anUnfitSuccessorLeadsIfThereIsNoOther(Kind kind) {
        node(successor).runShortOfSpace(2 * SETTLE_MS);
        node(third).runShortOfSpace(2 * SETTLE_MS);
        begin(kind);

        assertHandedOver(kind, successor);
    }

    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void aSuccessorWithASlowDiskIsPassedOver(Kind kind) {
        slowDownSuccessor();
        begin(kind);

        assertHandedOver(kind, third);
    }

    @Test
    void aPreferredReplicaWithASlowDiskIsNotElected() {
        slowDownSuccessor();
        begin(Kind.ELECTION);
        world.pass(SETTLE_MS);

        assertThat(leaderOf(MOVED)).isEqualTo(leader);
        assertThat(world.counters().situations())
                .contains(Situation.SUCCESSOR_LAGS)
                .doesNotContain(Situation.HOLD_EXPIRED);
    }

    @Test
    void anUnfitPreferredReplicaIsNotElected() {
        node(successor).runShortOfSpace(2 * SETTLE_MS);
        begin(Kind.ELECTION);
        world.pass(SETTLE_MS);

        assertThat(leaderOf(MOVED)).isEqualTo(leader);
        assertThat(world.counters().situations()).contains(Situation.SUCCESSOR_UNFIT);
    }

    @ParameterizedTest
    @EnumSource
    void theFailoverOfTheAskedLeaderDoesNotWaitForItsReport(Kind kind) {
        beginAndFreezeLeader(kind);

        node(leader).kill();

        await(FAILOVER_MS, () -> leads(successor, MOVED));
    }

    @ParameterizedTest
    @EnumSource
    void anotherFailoverDoesNotWaitForTheReport(Kind kind) {
        beginAndFreezeLeader(kind);

        node(otherLeader).kill();

        await(FAILOVER_MS, () -> leads(third, OTHER));
        assertThat(leaderOf(MOVED)).isEqualTo(leader);
    }

    @ParameterizedTest
    @EnumSource
    void theChangeGoesAheadAfterASecondWithoutAReport(Kind kind) {
        beginAndFreezeLeader(kind);

        world.pass(900);
        assertThat(leaderOf(MOVED)).isEqualTo(leader);
        await(FAILOVER_MS, () -> leads(successor, MOVED));
    }

    @Test
    void aChangeThatIsNoLongerWantedEndsItsHold() {
        beginAndFreezeLeader(Kind.MAINTENANCE);
        world.zooKeeper()
                .writeByHand(List.of(Op.setData(BrokerMarksZnode.PATH, BrokerMarksZnode.encode(BrokerMarks.NONE), -1)));
        world.pass(200);
        node(leader).process().resume();

        await(FAILOVER_MS, () -> !isHeld());
        assertThat(leaderOf(MOVED)).isEqualTo(leader);
    }

    @ParameterizedTest
    @EnumSource
    void writesResumeWithinTheLimitIfTheControllerDies(Kind kind) {
        begin(kind);
        await(SETTLE_MS, this::isHeld);
        long written = acksOneRecords(leader);

        controller.kill();

        await(3_000 + FAILOVER_MS, () -> acksOneRecords(leaderOf(MOVED)) > written);
    }

    private void slowDownSuccessor() {
        node(successor).slowDownDisk(3 * SETTLE_MS);
        await(SETTLE_MS, () -> acksOneRecords(leader) > acksOneRecords(successor));
    }

    private void begin(Kind kind) {
        switch (kind) {
            case STOP -> node(leader).stop();
            case MAINTENANCE ->
                create(
                        BrokerMarksZnode.PATH,
                        BrokerMarksZnode.encode(BrokerMarks.NONE.withMaintenance(Set.of(leader), 0)));
            case ELECTION -> {
                reassign(Replicas.of(successor, leader, third));
                await(SETTLE_MS, () -> world.safetyChecks().assignment(MOVED).preferredLeader() == successor);
                world.requestFromClient(
                        controller.id(),
                        new ControllerRequests.ElectLeaders(
                                ElectionType.PREFERRED, Optional.empty(), /* timeoutMs= */ 60_000));
            }
            case REASSIGNMENT -> reassign(Replicas.of(successor, third));
        }
    }

    /** Freezes the leader after its first response, which finds the successor behind. */
    private void beginAndFreezeLeader(Kind kind) {
        begin(kind);
        await(SETTLE_MS, this::isHeld);
        node(leader).process().pause();
    }

    private void assertHandedOver(Kind kind, int expected) {
        await(SETTLE_MS, () -> leads(expected, MOVED));
        world.pass(3_000);
        assertThat(world.counters().situations())
                .contains(kind.withoutLoss)
                .doesNotContain(
                        Situation.LOSS_WITHOUT_REPORT, Situation.LOSS_AFTER_LIMIT_OF_HOLD, Situation.HOLD_EXPIRED);
    }

    private void reassign(Replicas target) {
        world.safetyChecks().reassignmentRequested(MOVED, target);
        world.requestFromClient(
                controller.id(),
                new ControllerRequests.AlterReassignments(new TreeMap<>(Map.of(MOVED, Optional.of(target)))));
    }

    private void create(String path, byte[] data) {
        world.zooKeeper().writeByHand(List.of(Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
    }

    private void await(long limitMs, BooleanSupplier condition) {
        for (long waitedMs = 0; waitedMs < limitMs && !condition.getAsBoolean(); waitedMs++) {
            world.pass(1);
        }
        assertThat(condition.getAsBoolean())
                .as(
                        "the condition after %d ms, with %s",
                        limitMs, world.safetyChecks().states())
                .isTrue();
    }

    private boolean isHeld() {
        return node(leader).broker().replicas().get(MOVED).hold.isPresent();
    }

    private long acksOneRecords(int broker) {
        return node(broker).usableLog(MOVED).orElseThrow().records().stream()
                .filter(SimProducers::hasAcksOne)
                .count();
    }

    private boolean leads(int broker, PartitionId partition) {
        return node(broker).broker().replicas().get(partition).leader == broker;
    }

    private int leaderOf(PartitionId partition) {
        return world.safetyChecks().states().get(partition).leader();
    }

    private SimNode node(int id) {
        return world.nodes().get(id);
    }

    private static boolean allKnowHandovers(long seed) {
        try (SimWorld world = new SimWorld(seed, false, CLUSTER)) {
            return world.nodes().values().stream()
                    .allMatch(node -> node.knowsHandovers() && node.role().equals(SimRole.ORDINARY));
        }
    }
}
