package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.ElectionType;
import io.regent.controller.core.event.Event;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;

/**
 * A history for promise (f): planned changes that meet a fault or another change once a leader is asked. A change lasts
 * only milliseconds, so faults at random times would miss it.
 */
final class DisturbedHandovers {
    private static final String TOPIC = "planned";
    private static final int PARTITIONS = 4;
    private static final int ROUNDS = 16;
    private static final int LATEST_QUESTION_MS = 1_000;

    /** Covers a healthy change, from the first question to the announcement. */
    private static final int LATEST_FAULT_MS = 20;

    /** Longer than the controller's wait for a report, and a write's wait for a follower. */
    private static final int LONGEST_FAULT_MS = 4_500;

    private final SimWorld world;
    private final SimClock clock;

    DisturbedHandovers(SimWorld world) {
        this.world = world;
        this.clock = world.clock();
    }

    void run() {
        if (world.hasFixedTopics()
                || world.brokerIds().stream()
                        .noneMatch(id -> world.nodes().get(id).knowsHandovers())) {
            return;
        }
        world.heal();
        Assignment[] assignments = Stream.generate(() -> Assignment.of(replicas()))
                .limit(PARTITIONS)
                .toArray(Assignment[]::new);
        create(TopicZnode.path(TOPIC), TopicZnode.encode(new TopicId(1, 6), assignments));
        create(BrokerMarksZnode.PATH, BrokerMarksZnode.encode(BrokerMarks.NONE));
        world.heal();
        for (int round = 0; round < ROUNDS; round++) {
            plan();
            awaitQuestion().ifPresent(this::disturb);
            world.nodes().values().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
        }
        mark(BrokerMarks.NONE);
        world.heal();
    }

    private void plan() {
        switch (clock.chance(6)) {
            case 0 ->
                Optional.of(broker())
                        .filter(SimNode::isRunning)
                        .ifPresent(node -> traced(node, "shuts down").stop());
            case 1, 2 -> mark(BrokerMarks.NONE.withMaintenance(Set.of(broker().id()), clock.nowMs()));
            case 3 -> {
                mark(BrokerMarks.NONE);
                request(new ControllerRequests.ElectLeaders(
                        ElectionType.PREFERRED, Optional.empty(), /* timeoutMs= */ 60_000));
            }
            default -> {
                PartitionId partition = new PartitionId(TOPIC, clock.chance(PARTITIONS));
                Replicas target = replicas();
                world.safetyChecks().reassignmentRequested(partition, target);
                request(new ControllerRequests.AlterReassignments(
                        new TreeMap<>(Map.of(partition, Optional.of(target)))));
            }
        }
    }

    /** Returns the first leader that is asked about a successor; empty if none is asked soon. */
    private Optional<SimNode> awaitQuestion() {
        long startMs = clock.nowMs();
        for (int waitedMs = 0; waitedMs < LATEST_QUESTION_MS; waitedMs += 2) {
            world.pass(2);
            for (SimNode node : world.nodes().values()) {
                if (node.isRunning() && node.broker().wasAskedSince(startMs)) {
                    return Optional.of(node);
                }
            }
        }
        return Optional.empty();
    }

    private void disturb(SimNode leader) {
        world.pass(clock.chance(LATEST_FAULT_MS));
        SimNode controller = world.controllerNode().orElse(leader);
        SimNode victim = List.of(leader, controller, broker()).get(clock.chance(3));
        int ms = clock.chance(LONGEST_FAULT_MS);
        switch (clock.chance(10)) {
            case 0 -> traced(victim, "is killed").kill();
            case 1, 2 -> traced(victim, "is paused for " + ms + " ms").process().pause();
            case 3, 4 ->
                world.network()
                        .cut(
                                traced(leader, "is cut off from node " + controller.id())
                                        .id(),
                                controller.id());
            case 5 -> {
                world.trace().add("ZooKeeper's writes take " + ms + " ms");
                world.zooKeeper().slowDown(ms, false);
            }
            case 6 -> traced(broker(), "is short of space").runShortOfSpace(LONGEST_FAULT_MS);
            case 7 -> traced(broker(), "has a slow disk").slowDownDisk(SimAcksOne.WAIT_MS + ms);
            default -> plan();
        }
        world.pass(ms);
        world.trace().add("the disturbance ends");
        victim.process().resume();
        world.network().reconnect(leader.id(), controller.id());
        world.zooKeeper().slowDown(0, false);
    }

    private SimNode traced(SimNode node, String what) {
        world.trace().add("node " + node.id() + " " + what);
        return node;
    }

    private SimNode broker() {
        return world.nodes().get(replicas().get(0));
    }

    private Replicas replicas() {
        List<Integer> left = new ArrayList<>(world.brokerIds());
        int[] chosen = new int[2 + clock.chance(2)];
        Arrays.setAll(chosen, i -> left.remove(/* index */ clock.chance(left.size())));
        return Replicas.of(chosen);
    }

    private void request(Event.Request request) {
        world.controllerNode().ifPresent(controller -> world.requestFromClient(controller.id(), request));
    }

    private void mark(BrokerMarks marks) {
        world.zooKeeper().writeByHand(List.of(Op.setData(BrokerMarksZnode.PATH, BrokerMarksZnode.encode(marks), -1)));
    }

    private void create(String path, byte[] data) {
        world.zooKeeper().writeByHand(List.of(Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
    }
}
