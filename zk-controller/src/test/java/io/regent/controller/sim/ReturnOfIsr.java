package io.regent.controller.sim;

import com.google.common.collect.Maps;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks promise (d). All nodes of a recovered cluster die in turn. Only the members of one partition's ISR return,
 * with a node that can be the controller, and the partition must get a leader. If a member has lost its storage, the
 * other replicas return later.
 */
final class ReturnOfIsr {

    /** A broker may wait for its old session and then for a controller, and the election for a second replica. */
    private static final long ELECTION_MS = 4L * SimNode.SESSION_TIMEOUT_MS + SimController.RECOVERY_TIMEOUT_MS;

    private static final long LATE_MS = SimNode.SESSION_TIMEOUT_MS + SimController.RECOVERY_TIMEOUT_MS;
    private static final long LOOK_MS = 500;

    private final SimWorld world;
    private final SimClock clock;

    ReturnOfIsr(SimWorld world) {
        this.world = world;
        this.clock = world.clock();
    }

    /** Leaves the cluster to be healed. */
    void run() {
        List<PartitionId> partitions = world.safetyChecks().states().keySet().stream()
                .filter(each ->
                        !world.safetyChecks().assignment(each).replicas().isEmpty())
                .toList();
        if (partitions.isEmpty()) {
            return;
        }
        PartitionId partition = partitions.get(clock.chance(partitions.size()));
        Map<Integer, Integer> storageIds = Map.copyOf(
                Maps.transformValues(world.nodes(), node -> node.disk().storageId()));
        killAll();
        world.pass(LOOK_MS);
        Replicas members = state(partition).isr();
        start(members);
        boolean mayWaitForAll = !world.isUncleanAllowed()
                && members.stream()
                        .mapToObj(id -> world.nodes().get(id))
                        .anyMatch(
                                node -> !node.role().isKafka() && node.disk().storageId() != storageIds.get(node.id()));
        if (mayWaitForAll) {
            startOtherReplicasLate(partition);
        }
        long waitedMs = 0;
        for (; !isLed(partition); waitedMs += LOOK_MS) {
            if (waitedMs >= ELECTION_MS) {
                world.check(partition + " gets no leader although all members of its ISR run: " + state(partition));
            }
            world.pass(LOOK_MS);
        }
        if (waitedMs >= SimController.RECOVERY_TIMEOUT_MS) {
            world.counters().reach(Situation.LEADER_ELECTED_AFTER_THE_WAIT);
        }
    }

    /** They return after the timeout, so that {@code DiskChecks} would notice an election without them. */
    private void startOtherReplicasLate(PartitionId partition) {
        for (long waitedMs = 0; waitedMs < LATE_MS && !isLed(partition); waitedMs += LOOK_MS) {
            world.pass(LOOK_MS);
        }
        Assignment assignment = world.safetyChecks().assignment(partition);
        Replicas absent = assignment
                .replicas()
                .without(assignment.adding())
                .filter(id -> !world.nodes().get(id).isUp());
        if (!isLed(partition) && !absent.isEmpty()) {
            world.trace().add("the other replicas " + absent + " start");
            world.counters().reach(Situation.LOST_STORAGE_WAITS_FOR_ALL_REPLICAS);
            absent.stream().forEach(id -> world.nodes().get(id).start());
        }
    }

    private void killAll() {
        List<SimNode> running = new ArrayList<>(world.nodes().values());
        while (!running.isEmpty()) {
            SimNode node = running.remove(clock.chance(running.size()));
            world.trace().add("node " + node.id() + " loses its power or its volume");
            node.losePowerOrVolume();
            world.pass(clock.chance(clock.oneIn(3) ? 2 * SimNode.SESSION_TIMEOUT_MS : 500));
        }
    }

    private void start(Replicas members) {
        world.trace().add("only the brokers " + members + " and a controller start");
        members.stream().forEach(id -> world.nodes().get(id).start());
        List<SimNode> candidates =
                world.nodes().values().stream().filter(SimNode::runsController).toList();
        if (candidates.stream().noneMatch(SimNode::isUp)) {
            candidates.getLast().start();
        }
    }

    private PartitionState state(PartitionId partition) {
        return world.safetyChecks().states().get(partition);
    }

    private boolean isLed(PartitionId partition) {
        PartitionState state = state(partition);
        if (!state.hasLeader() || !world.nodes().get(state.leader()).isUp()) {
            return false;
        }
        SimBroker.Replica led =
                world.nodes().get(state.leader()).broker().replicas().get(partition);
        return led != null && led.leaderEpoch == state.leaderEpoch();
    }
}
