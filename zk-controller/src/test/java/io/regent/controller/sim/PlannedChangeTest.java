package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

/** Each kind of planned change in a cluster with at most one fault. The world checks that no record is lost. */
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
        STOP,
        MAINTENANCE,
        ELECTION,
        REASSIGNMENT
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

        assertHandedOver(successor);
    }

    @ParameterizedTest
    @EnumSource(names = "STOP", mode = EnumSource.Mode.EXCLUDE)
    void aSlowCommitLosesNoRecord(Kind kind) {
        begin(kind);
        await(SETTLE_MS, this::wasAsked);
        world.zooKeeper().slowDown(1_500, false);
        world.pass(1_000);
        world.zooKeeper().slowDown(0, false);

        assertHandedOver(successor);
    }

    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void anUnfitSuccessorIsPassedOver(Kind kind) {
        node(successor).runShortOfSpace(2 * SETTLE_MS);
        begin(kind);

        assertHandedOver(third);
    }

    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void anUnfitSuccessorLeadsIfThereIsNoOther(Kind kind) {
        node(successor).runShortOfSpace(2 * SETTLE_MS);
        node(third).runShortOfSpace(2 * SETTLE_MS);
        begin(kind);

        assertHandedOver(successor);
    }

    @ParameterizedTest
    @EnumSource
    void aSuccessorWithASlowDiskLosesNoRecord(Kind kind) {
        slowDownSuccessor();
        begin(kind);

        assertHandedOver(successor);
    }

    @ParameterizedTest
    @EnumSource
    void theCheckFailsIfTheLeaderRespondsAtOnce(Kind kind) {
        world.switchOff(Safeguard.WAIT_FOR_ISR);
        slowDownSuccessor();
        begin(kind);

        assertThatThrownBy(() -> assertHandedOver(successor))
                .isInstanceOf(SimWorld.Violation.class)
                .hasMessageEndingWith("which was written with acks=1");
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
    void aChangeThatIsNoLongerWantedIsDropped() {
        beginAndFreezeLeader(Kind.MAINTENANCE);
        world.zooKeeper()
                .writeByHand(List.of(Op.setData(BrokerMarksZnode.PATH, BrokerMarksZnode.encode(BrokerMarks.NONE), -1)));
        world.pass(200);
        node(leader).process().resume();

        world.pass(SETTLE_MS);
        assertThat(leaderOf(MOVED)).isEqualTo(leader);
    }

    private void slowDownSuccessor() {
        node(successor).slowDownDisk(3 * SETTLE_MS);
        world.pass(FAILOVER_MS);
        assertThat(records(leader)).isGreaterThan(records(successor));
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

    /** Freezes the leader after its first response, which says that the successor has yet to fetch. */
    private void beginAndFreezeLeader(Kind kind) {
        node(successor).slowDownDisk(SETTLE_MS);
        node(leader).broker().replicas().get(MOVED).fetchedOffsets.clear();
        begin(kind);
        await(SETTLE_MS, this::wasAsked);
        node(leader).process().pause();
        node(successor).slowDownDisk(0);
    }

    private void assertHandedOver(int expected) {
        await(SETTLE_MS, () -> leads(expected, MOVED));
        world.pass(SETTLE_MS);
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

    private boolean wasAsked() {
        return node(leader).broker().wasAskedSince(0);
    }

    private int records(int broker) {
        return node(broker).usableLog(MOVED).orElseThrow().records().size();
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
