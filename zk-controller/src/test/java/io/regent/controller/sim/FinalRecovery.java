package io.regent.controller.sim;

import io.regent.controller.sim.check.Convergence;
import io.regent.controller.sim.check.PlanConvergence;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The end of a simulation: the cluster must recover by itself as far as it can, and completely once an operator has
 * repaired the remaining nodes.
 */
final class FinalRecovery {

    /** How long each of the two may take. */
    private static final long HEALING_MS = 120_000 + SimController.RECOVERY_TIMEOUT_MS;

    private static final long LOOK_MS = 500;

    /** This many checks in a row must find the cluster recovered, under one controller. */
    private static final int LOOKS = 3;

    /**
     * A wrong controller epoch takes up to ten terms to correct, and each node that an operator restarts may cost two.
     */
    private static final int MAX_TERMS = 25;

    private final SimWorld world;

    private FinalRecovery(SimWorld world) {
        this.world = world;
    }

    /** Waits until the cluster has recovered. Returns what has not recovered in time; empty if all has. */
    static String await(SimWorld world) {
        FinalRecovery healing = new FinalRecovery(world);
        String unfinished = healing.await(() -> {}, () -> true);
        if (unfinished.isEmpty() && !healing.needOperator().isEmpty()) {
            world.trace().add("an operator repairs nodes " + healing.needOperator());
            unfinished = healing.await(healing::help, () -> true);
        }
        return unfinished;
    }

    /**
     * Waits until an open plan has ended, and the cluster is at rest again. Returns the same as
     * {@link #await(SimWorld)}.
     */
    static String awaitEndOfPlan(SimWorld world, Runnable unblock) {
        if (world.storedPlan().open().isEmpty()) {
            return "";
        }
        world.counters().count(PlanEvent.PLAN_WAITS_WITH_REASON);
        world.trace().add("an operator resumes the plan and removes all marks");
        FinalRecovery healing = new FinalRecovery(world);
        return healing.await(
                () -> {
                    healing.help();
                    unblock.run();
                },
                () -> world.storedPlan().open().isEmpty());
    }

    private String await(Runnable help, BooleanSupplier isPlanSettled) {
        List<String> unfinished = List.of("nothing was checked");
        int looks = 0;
        int term = 0;
        int termsBefore = world.safetyChecks().terms();
        for (long waitedMs = 0; waitedMs < HEALING_MS; waitedMs += LOOK_MS) {
            help.run();
            world.nodes().values().forEach(FinalRecovery::goOn);
            world.pass(LOOK_MS);
            if (world.safetyChecks().terms() - termsBefore > MAX_TERMS) {
                return "more than " + MAX_TERMS + " controller terms follow the last fault";
            }
            unfinished = new ArrayList<>(Convergence.unfinished(world, needOperator()));
            unfinished.addAll(PlanConvergence.unfinished(world, needOperator()));
            if (!isPlanSettled.getAsBoolean()) {
                unfinished.add("the plan does not end: " + world.storedPlan().status());
            }
            boolean sameTerm = term == world.safetyChecks().controllerEpoch();
            looks = unfinished.isEmpty() ? (sameTerm ? looks + 1 : 1) : 0;
            term = world.safetyChecks().controllerEpoch();
            if (looks == LOOKS) {
                return "";
            }
        }
        return "not recovered after " + HEALING_MS + " ms: "
                + (unfinished.isEmpty() ? "no term lasts" : String.join("; ", unfinished));
    }

    /** Starts, resumes or reconnects the node. */
    private static void goOn(SimNode node) {
        if (!node.isUp()) {
            node.start();
        }
        node.process().resume();
        node.session().setReachable(true);
    }

    /** The nodes that do not recover by themselves, neither in Apache Kafka. */
    private SortedSet<Integer> needOperator() {
        return world.nodes().values().stream()
                .filter(node -> node.hasLostRegistration() || node.ignoresControllers() || hasBadReplicas(node))
                .map(SimNode::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean hasBadReplicas(SimNode node) {
        return node.disk().stored().entrySet().stream()
                .anyMatch(held -> held.getValue().isFailed() || isStray(node, held.getKey(), held.getValue()));
    }

    /** Whether only an operator can know that this replica belongs to no topic any more. */
    private boolean isStray(SimNode node, PartitionId partition, SimDisk.Stored held) {
        return world.safetyChecks().isUnknowable(held.topicId())
                || world.safetyChecks().isForgotten(node.id(), held.topicId(), partition);
    }

    /** An operator repairs disks, removes stray replicas, and restarts the nodes. */
    private void help() {
        for (int id : needOperator()) {
            SimNode node = world.nodes().get(id);
            node.kill();
            node.disk().repair();
            node.disk().stored().entrySet().removeIf(held -> isStray(node, held.getKey(), held.getValue()));
            node.start();
        }
    }
}
