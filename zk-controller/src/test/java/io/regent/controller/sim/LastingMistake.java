package io.regent.controller.sim;

import io.regent.controller.sim.check.MetadataViews;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that one mistake of an operator stays with its node. A recovered cluster gets the mistake, and later a healthy
 * node is restarted. The healthy brokers must continue to serve, under a controller that can serve them.
 */
final class LastingMistake {

    /** Longer than a controller takes to resign because of a broker, and than a copy waits for its id. */
    private static final long WATCH_MS = 15_000;

    private static final long SERVING_MS = 30_000 + SimController.RECOVERY_TIMEOUT_MS;
    private static final long LOOK_MS = 500;
    private static final int LONGEST_ABSENCE_MS = 9_000;

    /**
     * Two nodes stop, and each may cost a term, another for its return, and some for ISRs that leaders write
     * themselves.
     */
    private static final int MAX_TERMS = 8;

    private final SimWorld world;
    private final SimClock clock;
    private final Misconfiguration.Made made;
    private final int termsBefore;

    LastingMistake(SimWorld world, Misconfiguration.Made made) {
        this.world = world;
        this.clock = world.clock();
        this.made = made;
        this.termsBefore = world.safetyChecks().terms();
    }

    /** Leaves the mistake corrected, and the cluster to be healed. */
    void run() {
        SimNode node = made.node();
        if (made.mistake().disablesBroker()) {
            world.trace().add("node " + node.id() + " shuts down");
            node.stop();
            awaitService(List.of(node));
            world.counters().reach(Situation.BROKER_DISABLED_FOR_LONG);
        }
        world.misconfiguration().make(made);
        if (!node.isUp()) {
            node.start();
        }
        for (long waitedMs = 0; waitedMs < WATCH_MS; waitedMs += LOOK_MS) {
            pass();
            require(!isControllerDisabled(), "the healthy nodes have given it /controller");
        }
        List<String> unserved = unserved();
        require(unserved.isEmpty(), String.join("; ", unserved));
        restartHealthyNode();
        awaitService(List.of());
        world.misconfiguration().correct();
    }

    private void restartHealthyNode() {
        // In Apache Kafka any broker can win a vacant /controller. A node of Regent's can notice only that it denies
        // requests.
        boolean mayVacate = made.mistake() != Mistake.WRONG_ADDRESS
                && !(made.mistake().disablesBroker() && made.node().role().isKafka());
        List<SimNode> healthy = world.nodes().values().stream()
                .filter(node -> node != made.node())
                .filter(node -> mayVacate || !world.controllerNode().equals(Optional.of(node)))
                .toList();
        if (healthy.isEmpty()) {
            return;
        }
        SimNode node = healthy.get(clock.chance(healthy.size()));
        if (clock.oneIn(2)) {
            world.trace().add("node " + node.id() + " is killed");
            node.kill();
        } else {
            world.trace().add("node " + node.id() + " shuts down");
            node.stop();
        }
        world.pass(clock.chance(LONGEST_ABSENCE_MS));
        for (long waitedMs = 0; node.isUp(); waitedMs += LOOK_MS) {
            require(waitedMs < SERVING_MS, "node " + node.id() + " does not stop");
            pass();
        }
    }

    /** @param stopping these nodes are awaited to stop, and all others are started */
    private void awaitService(List<SimNode> stopping) {
        List<String> unserved = List.of("nothing was checked");
        for (long waitedMs = 0; !unserved.isEmpty() || stopping.stream().anyMatch(SimNode::isUp); waitedMs += LOOK_MS) {
            require(waitedMs < SERVING_MS, String.join("; ", unserved));
            world.nodes().values().stream()
                    .filter(node -> !node.isUp() && !stopping.contains(node))
                    .forEach(SimNode::start);
            pass();
            unserved = unserved();
        }
    }

    private void pass() {
        world.pass(LOOK_MS);
        int terms = world.safetyChecks().terms() - termsBefore;
        require(terms <= MAX_TERMS, "there were " + terms + " controller terms");
    }

    private boolean isControllerDisabled() {
        return world.controllerNode().filter(node -> made.disables(node.id())).isPresent();
    }

    private List<String> unserved() {
        List<String> unserved = new ArrayList<>();
        if (world.controllerNode().isEmpty() || isControllerDisabled()) {
            unserved.add("no healthy node is the controller");
        }
        world.nodes().values().stream()
                .filter(node -> !made.disables(node.id()) && !node.isRegistered())
                .forEach(node -> unserved.add("node " + node.id() + " is not registered"));
        world.safetyChecks().states().forEach((partition, state) -> {
            Replicas replicas = world.safetyChecks().assignment(partition).replicas();
            Replicas healthy = replicas.filter(id -> !made.disables(id));
            // An unclean election may choose the misconfigured broker, in Apache Kafka too.
            boolean isExempt = healthy.isEmpty() || (world.isUncleanAllowed() && !healthy.equals(replicas));
            if (!isExempt && !isServed(partition, state, healthy)) {
                unserved.add(partition + " is not served by " + healthy + ": " + state);
            }
        });
        return unserved.isEmpty() ? MetadataViews.differences(world) : unserved;
    }

    private boolean isServed(PartitionId partition, PartitionState state, Replicas healthy) {
        if (!healthy.contains(state.leader()) || !state.isr().hasSameIds(healthy)) {
            return false;
        }
        SimNode leader = world.nodes().get(state.leader());
        SimBroker.Replica led = leader.broker().replicas().get(partition);
        return led != null && led.leaderEpoch == state.leaderEpoch() && leader.acceptsWrites(partition, led);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            world.check("with the mistake " + made.mistake() + " of node "
                    + made.node().id() + ": " + otherwise);
        }
    }
}
