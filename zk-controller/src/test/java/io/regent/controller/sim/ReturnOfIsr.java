package io.regent.controller.sim;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks promise (d). All nodes of a recovered cluster die in turn. Only the members of one partition's ISR return,
 * with a node that can be the controller, and the partition must get a leader.
 */
final class ReturnOfIsr {

    /** A broker may wait for its old session and then for a controller, and the election for a second replica. */
    private static final long ELECTION_MS = 4L * SimNode.SESSION_TIMEOUT_MS + SimController.RECOVERY_TIMEOUT_MS;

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
        killAll();
        world.pass(LOOK_MS);
        start(state(partition).isr());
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

    private void killAll() {
        List<SimNode> running = new ArrayList<>(world.nodes().values());
        while (!running.isEmpty()) {
            SimNode node = running.remove(clock.chance(running.size()));
            world.trace().add("node " + node.id() + " loses its power");
            node.losePower();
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
