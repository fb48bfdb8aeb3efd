package io.regent.controller.sim;

import java.util.List;
import java.util.Optional;

/** The {@link Mistake} that is in force in a simulated cluster. There is at most one at a time. */
final class Misconfiguration {

    /** A supervisor starts a copy that has exited again after this time. */
    private static final long SUPERVISOR_MS = 2_000;

    private final SimWorld world;

    private Optional<Made> made = Optional.empty();
    private Optional<SimNode> copy = Optional.empty();

    /**
     * One mistake of an operator.
     *
     * @param node the node that is misconfigured or copied. Missing rights concern all brokers
     */
    record Made(Mistake mistake, SimNode node) {
        boolean disables(int nodeId) {
            return mistake.disablesBroker() && node.id() == nodeId;
        }
    }

    Misconfiguration(SimWorld world) {
        this.world = world;
    }

    /** A random mistake about this node, or about a broker if it needs one. */
    Made choose(SimNode node) {
        List<Mistake> all = List.of(Mistake.values());
        Mistake mistake = all.get(world.clock().chance(all.size()));
        if (mistake.disablesBroker() && !node.role().isBroker()) {
            List<Integer> brokers = List.copyOf(world.brokerIds());
            return new Made(mistake, world.nodes().get(brokers.get(world.clock().chance(brokers.size()))));
        }
        return new Made(mistake, node);
    }

    boolean exists() {
        return made.isPresent();
    }

    boolean is(Mistake mistake) {
        return made.filter(each -> each.mistake() == mistake).isPresent();
    }

    /** The mistake with which this node would start now. */
    Optional<Mistake> inFileOf(SimNode node) {
        return made.filter(each -> each.disables(node.id())).map(Made::mistake);
    }

    /** The caller restarts a broker whose file has changed. */
    void make(Made next) {
        world.trace()
                .add("an operator makes the mistake " + next.mistake() + " with node "
                        + next.node().id());
        made = Optional.of(next);
        if (next.mistake() == Mistake.COPIED_CONFIGURATION) {
            SimNode machine = next.node().copy();
            copy = Optional.of(machine);
            supervise(next.node(), machine);
        }
    }

    private void supervise(SimNode original, SimNode machine) {
        if (copy.equals(Optional.of(machine))) {
            if (!machine.isUp() && original.isUp() && original.isRegistered() && !original.isStopping()) {
                world.trace().add("a copy of node " + original.id() + " starts");
                machine.start();
            }
            world.clock().after(SUPERVISOR_MS, () -> supervise(original, machine));
        }
    }

    /**
     * This node gives up its id, or its session has ended. A copy would now get the id, in Apache Kafka too, so the
     * simulation ends the copy instead.
     */
    void idIsFree(int nodeId) {
        copy.filter(machine -> machine.id() == nodeId).ifPresent(SimNode::remove);
    }

    /** Corrects the mistake. A broker that runs with it is killed, and the caller starts it again. */
    void correct() {
        made.ifPresent(each -> {
            world.trace().add("an operator corrects the mistake " + each.mistake());
            if (each.mistake().disablesBroker() && each.node().runsWith(each.mistake())) {
                each.node().kill();
            }
        });
        copy.ifPresent(SimNode::remove);
        made = Optional.empty();
        copy = Optional.empty();
    }
}
