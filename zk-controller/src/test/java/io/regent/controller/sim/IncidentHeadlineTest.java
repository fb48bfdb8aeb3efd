package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.regent.controller.core.incident.IncidentTracker;
import io.regent.controller.core.incident.Sighting;
import io.regent.controller.sim.runtime.SimTrace;
import io.regent.controller.status.Sightings;
import io.regent.controller.zk.shared.ZooKeeperContact;
import io.regent.metadata.Assignment;
import io.regent.metadata.Incident;
import io.regent.metadata.IncidentEntry.Outage;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.TopicZnode;
import io.regent.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the record of incidents with what the simulated brokers really did. */
class IncidentHeadlineTest {
    private static final long STEP_MS = 10;

    /** The last acknowledgement may follow the new leader's by a few slow messages. */
    private static final long TOLERANCE_MS = 250;

    /** A broker leads for up to this long after its stop has begun. */
    private static final long SHUTDOWN_MS = 1_000;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    private static final long SEED = MajorityOfWitnessesTest.firstSeedOfFiveWitnesses();

    @AutoClose
    private final SimWorld world = new SimWorld(SEED, false);

    private final Map<SimController, IncidentTracker> trackers = new HashMap<>();
    private final Map<PartitionId, Long> servedMs = new HashMap<>();
    private IncidentLog log = IncidentLog.EMPTY;
    private long longestMs;
    private SimNode controller;
    private List<SimNode> others;

    @BeforeEach
    void startsTheCluster() {
        pass(6_000);
        controller = world.activeController().orElseThrow();
        others = world.nodes().values().stream()
                .filter(node -> node.id() != controller.id())
                .toList();
    }

    private void create(String name, SimNode... hosts) {
        Replicas replicas = Replicas.of(List.of(hosts).stream().map(SimNode::id).toList());
        byte[] topic = TopicZnode.encode(world.nextTopicId(), new Assignment[] {Assignment.of(replicas)});
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path(name), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        pass(1_000);
        servedMs.put(new PartitionId(name, 0), world.clock().nowMs());
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += STEP_MS) {
            world.nodes().values().stream().filter(SimNode::isRunning).forEach(this::record);
            world.pass(STEP_MS);
            long nowMs = world.clock().nowMs();
            servedMs.replaceAll((partition, lastMs) -> isServed(partition) ? nowMs : lastMs);
            servedMs.values().forEach(lastMs -> longestMs = Math.max(longestMs, nowMs - lastMs));
        }
    }

    private void record(SimNode node) {
        SimController process = node.regentController().orElseThrow();
        IncidentTracker tracker = trackers.computeIfAbsent(process, any -> new IncidentTracker(node.id()));
        Sightings sightings = process.history().sightings();
        sightings.open();
        if (sightings.areDue(world.clock().nowMs())) {
            sightings.take().forEach(each -> log = log.with(tracker.saw(each.sighting(), each.atMs())));
        }
    }

    /** A deposed leader that resumes after a hang does not count, though it still believes that it leads. */
    private boolean isServed(PartitionId partition) {
        int stored = world.safetyChecks().states().get(partition).leader();
        return world.nodes().values().stream().filter(SimNode::isRunning).anyMatch(node -> {
            SimBroker.Replica replica = node.broker().replicas().get(partition);
            return replica != null && replica.leader == node.id() && stored == node.id();
        });
    }

    private void assertHeadlineIsTrue(long toleranceMs) {
        long nowMs = world.clock().nowMs();
        long headlineMs = log.incidents().stream()
                .flatMap(each -> each.longestOutage(nowMs).stream())
                .mapToLong(outage -> outage.lengthMs(nowMs))
                .max()
                .orElse(0);
        assertThat(headlineMs).as("%s", log).isCloseTo(longestMs, within(toleranceMs));
    }

    /** A hang shows only at the next heartbeat. */
    private long toleranceOfHangsMs() {
        return TOLERANCE_MS + world.timeouts().silenceMs() / 4;
    }

    @Test
    void anOnlyReplicaCountsWhileItIsAwayAndNeitherMovesNorIsCompared() {
        create("single", controller);
        create("replicated", controller, others.get(0), others.get(1));
        controller.kill();
        pass(12_000);
        assertHeadlineIsTrue(TOLERANCE_MS);
        controller.start();
        pass(8_000);

        assertHeadlineIsTrue(TOLERANCE_MS);
        assertThat(log.incidents().getLast().outages())
                .noneMatch(log.incidents().getLast()::isLowerBound);
        assertThat(log.incidents().getLast().partitions())
                .containsEntry(Incident.Stage.LEADERS_MOVED, 1)
                .doesNotContainKey(Incident.Stage.LOGS_COMPARED);
    }

    @Test
    void aKillDuringAPlannedStopIsAnIncidentOfItsOwn() {
        create("replicated", others.get(1), others.get(0), controller);
        others.get(0).stop();
        pass(9_000);
        long killedMs = world.clock().nowMs();
        others.get(1).kill();
        pass(3_000);

        assertHeadlineIsTrue(TOLERANCE_MS);
        assertThat(log.incidents().getLast().beganMs()).isCloseTo(killedMs, within(TOLERANCE_MS));
    }

    @Test
    void anOutageOutlastsEveryProcessThatSawItsFault() {
        create("single", others.getFirst());
        others.getFirst().kill();
        pass(9_000);
        for (SimNode node : List.of(others.get(1), others.get(2), others.get(3), controller)) {
            node.kill();
            node.start();
            pass(4_000);
        }
        others.getFirst().start();
        pass(8_000);

        assertHeadlineIsTrue(TOLERANCE_MS);
    }

    @Test
    void aHangCountsFromItsBeginningAndItsVerdictProvesWrongEvenAfterTheSession() {
        create("replicated", others.get(0), others.get(1), controller);
        others.getFirst().process().pause();
        pass(12_000);
        others.getFirst().process().resume();
        pass(6_000);

        assertHeadlineIsTrue(toleranceOfHangsMs());
        assertThat(log.incidents().getLast().hasWrongVerdict()).isTrue();
    }

    @Test
    void aDeathThatNoNodeCanConfirmCountsFromTheClosedConnections() {
        create("replicated", others.getFirst(), controller);
        others.stream().skip(1).forEach(SimNode::stop);
        pass(3_000);
        others.getFirst().kill();
        pass(10_000);

        assertHeadlineIsTrue(TOLERANCE_MS);
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 12_000})
    void anOutageWhoseFaultNoSurvivorSawIsOnlyALowerBound(long downMs) {
        create("own", controller);
        create("other", others.getFirst());
        world.nodes().values().forEach(SimNode::kill);
        pass(downMs);
        controller.start();
        pass(12_000);

        Incident incident = log.incidents().getLast();
        assertThat(incident.outages())
                .allMatch(incident::isLowerBound)
                .anyMatch(outage -> outage.node() == controller.id());
    }

    /** Stops the nodes together. The controller stores what it has seen before it resigns, as its recorder does. */
    private void stopWithController(List<SimNode> nodes) {
        SimController process = controller.regentController().orElseThrow();
        Sightings sightings = process.history().sightings();
        nodes.forEach(SimNode::stop);
        controller.stop();
        for (long ms = 0; world.activeController().filter(controller::equals).isPresent(); ms += STEP_MS) {
            assertThat(ms).isLessThan(10_000);
            pass(STEP_MS);
        }
        sightings.add(new Sighting.Leaves(false), world.clock().nowMs());
        sightings.take().forEach(each -> log = log.with(trackers.get(process).saw(each.sighting(), each.atMs())));
    }

    private void assertHeadlineIsTrueOrALowerBound() {
        long nowMs = world.clock().nowMs();
        Incident incident = log.incidents().getLast();
        assertThat(incident.longestOutage(nowMs)).as("%s", log).hasValueSatisfying(longest -> {
            long leastMs = incident.isLowerBound(longest) ? 0 : longestMs - TOLERANCE_MS;
            assertThat(longest.lengthMs(nowMs)).as("%s", log).isBetween(leastMs, longestMs + SHUTDOWN_MS);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStopOfAllNodesCountsFromTheStoredStop(boolean leaderReturnsFirst) {
        create("single", others.getFirst());
        pass(2_000);
        stopWithController(others);
        pass(15_000);
        (leaderReturnsFirst ? others.getFirst() : controller).start();
        pass(3_000);
        (leaderReturnsFirst ? controller : others.getFirst()).start();
        pass(5_000);

        assertHeadlineIsTrue(SHUTDOWN_MS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLastLeaderWhoseEndNobodyStoredIsNotHiddenByTheHandoverToIt(boolean isKilled) {
        SimNode leader = others.getFirst();
        create("replicated", controller, leader);
        others.stream().skip(1).forEach(SimNode::stop);
        pass(12_000);
        stopWithController(List.of());
        // The successor ends the handover, and goes before it can store anything more.
        pass(12_000);
        // A lost response would let the leader serve for longer than SHUTDOWN_MS.
        world.network().setLossy(false);
        if (isKilled) {
            leader.kill();
        } else {
            leader.stop();
        }
        pass(isKilled ? 3_000 : 15_000);
        (isKilled ? controller : leader).start();
        pass(15_000);

        assertHeadlineIsTrueOrALowerBound();
    }

    @Test
    void theRestartOfTheOnlyBrokerIsOneExactOutage() {
        create("single", controller);
        others.forEach(SimNode::stop);
        pass(12_000);
        log = log.with(trackers.get(controller.regentController().orElseThrow())
                .saw(new Sighting.Leaves(false), world.clock().nowMs()));
        controller.stop();
        pass(15_000);
        controller.start();
        pass(5_000);

        Incident incident = log.incidents().getLast();
        assertHeadlineIsTrue(SHUTDOWN_MS);
        assertThat(incident.outages())
                .hasSize(1)
                .noneMatch(incident::isLowerBound)
                .noneMatch(Outage::isEstimated);
    }

    @Test
    void aRollingRestartCountsOnlyItsHandovers() {
        create("replicated", others.get(0), others.get(1), controller);
        for (SimNode node : List.of(others.get(0), others.get(1), controller)) {
            node.stop();
            pass(3_000);
            node.start();
            pass(4_000);
        }

        assertHeadlineIsTrue(TOLERANCE_MS);
        assertThat(log.incidents())
                .allSatisfy(each -> assertThat(each.outages()).noneMatch(each::isLowerBound));
    }

    @Test
    void aMoveOfTheControllerIsNoOutage() {
        world.nodes().values().forEach(node -> create("on-" + node.id(), node));
        for (int move = 0; move < 3; move++) {
            world.zooKeeper().writeByHand(List.of(Op.delete("/controller", -1)));
            pass(3_000);
        }

        assertThat(log.incidents())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.outages()).isEmpty());
    }

    @Test
    void aLeaderThatOnlyRegistersAgainHasNoOutage() {
        create("single", controller);
        others.forEach(SimNode::stop);
        pass(12_000);
        long epoch = controller.brokerEpoch();
        controller.session().expire();
        pass(8_000);

        assertThat(controller.brokerEpoch()).isGreaterThan(epoch);
        assertThat(log.incidents())
                .allSatisfy(each -> assertThat(each.outages()).isEmpty());
    }

    static IntStream seeds() {
        return Seeds.from(0, 4).mapToInt(Math::toIntExact);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void overlappingKillsCountFromTheFaultOfEachPartition(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<SimNode> nodes = new ArrayList<>(world.nodes().values());
        for (int topic = 0; topic < 4; topic++) {
            Collections.shuffle(nodes, random);
            create("t" + topic, nodes.subList(0, random.nextInt(2, 4)).toArray(SimNode[]::new));
        }
        List<SimNode> victims = nodes.subList(0, random.nextInt(2, 4));
        for (SimNode victim : victims) {
            victim.kill();
            pass(random.nextInt(4_000));
        }
        Collections.shuffle(victims, random);
        for (SimNode victim : victims) {
            pass(random.nextInt(5_000));
            victim.start();
        }
        pass(12_000);

        assertHeadlineIsTrue(TOLERANCE_MS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void killsAndStopsMayOverlapWithHangsOrOutagesOfZooKeeper(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<SimNode> nodes = new ArrayList<>(world.nodes().values());
        for (int topic = 0; topic < 3; topic++) {
            Collections.shuffle(nodes, random);
            create("t" + topic, nodes.subList(0, random.nextInt(2, 4)).toArray(SimNode[]::new));
        }
        List<Runnable> repairs = new ArrayList<>();
        for (SimNode victim : nodes.subList(0, random.nextInt(2, 4))) {
            repairs.add(fail(victim, random, seed % 2 == 0));
            pass(random.nextInt(random.nextBoolean() ? 500 : 5_000));
        }
        pass(3_000);
        Collections.shuffle(repairs, random);
        for (Runnable repair : repairs) {
            pass(random.nextInt(5_000));
            repair.run();
        }
        pass(15_000);

        assertHeadlineIsTrue(toleranceOfHangsMs());
    }

    @Test
    void aNewProcessThatRespondsButCannotLeadEndsNoOutage() {
        killsAndStopsMayOverlapWithHangsOrOutagesOfZooKeeper(36);
    }

    /**
     * Returns what repairs the fault. A run has either hangs or outages of ZooKeeper, without which no hang gets a
     * verdict.
     */
    private Runnable fail(SimNode victim, SplittableRandom random, boolean hangs) {
        switch (random.nextInt(4)) {
            case 0, 1 -> {
                if (hangs) {
                    victim.process().pause();
                    return victim.process()::resume;
                }
                world.zooKeeper().fail();
                return world.zooKeeper()::recover;
            }
            case 2 -> victim.stop();
            default -> victim.kill();
        }
        return () -> {
            victim.kill();
            victim.start();
        };
    }

    @Test
    void aNodeReportsAnOutageOfZooKeeperButNotItsOwnPauseAndThenWaitsForCalm() {
        ZooKeeperContact contact = new ZooKeeperContact(controller.session());
        contact.start();
        world.pass(1_000);
        controller.process().pause();
        world.pass(9_000);
        controller.process().resume();
        world.pass(5_000);
        assertThat(contact.take()).isEmpty();

        world.zooKeeper().fail();
        world.pass(5_000);
        assertThat(contact.isCalmFor(0)).isFalse();
        world.zooKeeper().recover();
        world.pass(3_000);

        assertThat(contact.take())
                .singleElement()
                .satisfies(loss -> assertThat(loss.toMs() - loss.fromMs()).isBetween(4_000L, 7_000L));
        assertThat(contact.isCalmFor(5_000)).isFalse();
        assertThat(contact.isCalmFor(500)).isTrue();
    }
}
