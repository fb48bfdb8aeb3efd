package io.regent.controller.sim;

import io.regent.controller.sim.check.MetadataViews;
import io.regent.controller.sim.check.PlanConvergence;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;

/**
 * Checks that every plan ends and that healing restores every partition, while enough brokers live. A recovered cluster
 * loses two brokers or log directories for good, if possible targets of running moves. No operator helps.
 */
final class LastingLosses {
    /** Three replicas still find a place when two brokers are lost and one is drained. */
    private static final int BROKERS = 6;

    private static final int REPLICAS = 3;
    private static final long LOOK_MS = 250;

    /** Long enough for a session to expire and for healing to begin a move. */
    private static final long FIRST_MOVE_MS = 15_000;

    private static final int LONGEST_GAP_MS = 1_000;
    private static final long HEALING_MS = 120_000;

    private final SimWorld world;
    private final SimClock clock;
    private final RandomOperators operators;
    private final SortedSet<Integer> dead = new TreeSet<>();
    private final SortedSet<Integer> withFailedDirectory = new TreeSet<>();

    LastingLosses(SimWorld world, RandomOperators operators) {
        this.world = world;
        this.clock = world.clock();
        this.operators = operators;
    }

    void run() {
        prepare();
        if (clock.oneIn(2)) {
            operators.applyPlan();
            awaitMove();
        }
        lose();
        awaitMove();
        lose();
        if (clock.oneIn(2)) {
            world.pass(clock.chance((int) FIRST_MOVE_MS));
            world.activeController().ifPresent(active -> {
                world.trace().add("node " + active.id() + " loses its session");
                active.session().expire();
            });
        }
        passUntil(HEALING_MS, () -> unfinished().isEmpty());
        List<String> unfinished = unfinished();
        if (!unfinished.isEmpty()) {
            world.check("without the brokers " + dead + " and a directory of " + withFailedDirectory + ": "
                    + String.join("; ", unfinished));
        }
        world.counters().countIf(!dead.isEmpty(), PlanEvent.DEAD_BROKER_HEALED);
        world.counters().countIf(!withFailedDirectory.isEmpty(), PlanEvent.FAILED_DIRECTORY_HEALED);
    }

    /** Gives each broker replicas, since healing takes the loss of half of those that have any for an outage. */
    private void prepare() {
        while (world.brokerIds().size() < BROKERS) {
            world.addBroker();
        }
        passUntil(FIRST_MOVE_MS, () -> {
            operators.unblock();
            return world.storedPlan().marks().equals(BrokerMarks.NONE);
        });
        world.setHealingEnabled(true);
        world.heal();
        List<Integer> ids = List.copyOf(world.brokerIds());
        Assignment[] assignments = new Assignment[BROKERS];
        Arrays.setAll(
                assignments,
                number -> Assignment.of(Replicas.of(IntStream.range(number, number + REPLICAS)
                        .map(i -> ids.get(i % BROKERS))
                        .toArray())));
        world.zooKeeper()
                .writeByHand(List.of(Op.create(
                        TopicZnode.path("spread"),
                        TopicZnode.encode(new TopicId(1, 4), assignments),
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT)));
        world.heal();
    }

    private void awaitMove() {
        passUntil(FIRST_MOVE_MS, () -> !world.moveChecks().moving().isEmpty());
        world.pass(clock.chance(LONGEST_GAP_MS));
    }

    private void lose() {
        List<Integer> targets = world.moveChecks().moving().stream()
                .flatMap(partition -> world.safetyChecks().assignment(partition).target().toList().stream())
                .filter(id -> !dead.contains(id))
                .toList();
        world.counters().countIf(!targets.isEmpty(), PlanEvent.TARGET_LOST_FOR_GOOD);
        List<Integer> victims = targets.isEmpty()
                ? world.brokerIds().stream().filter(id -> !dead.contains(id)).toList()
                : targets;
        SimNode node = world.nodes().get(victims.get(clock.chance(victims.size())));
        boolean isLastController = world.nodes().values().stream()
                .noneMatch(other -> other != node && other.isUp() && other.runsController());
        if (isLastController || clock.oneIn(3)) {
            world.trace().add("a log directory of node " + node.id() + " fails for good");
            withFailedDirectory.add(node.id());
            node.failLogDirectory(clock.chance(2));
        } else {
            world.trace().add("node " + node.id() + " dies for good");
            dead.add(node.id());
            node.kill();
        }
    }

    private void passUntil(long limitMs, BooleanSupplier condition) {
        for (long waitedMs = 0; waitedMs < limitMs && !condition.getAsBoolean(); waitedMs += LOOK_MS) {
            world.pass(LOOK_MS);
        }
    }

    private List<String> unfinished() {
        List<String> unfinished = new ArrayList<>();
        world.safetyChecks().states().forEach((partition, state) -> {
            Assignment assignment = world.safetyChecks().assignment(partition);
            if (hasSource(partition) && !isRestored(partition, assignment, state)) {
                unfinished.add(partition + " is not restored: " + assignment + ", " + state);
            }
        });
        world.storedPlan()
                .open()
                .ifPresentOrElse(
                        plan -> {
                            List<Move> left = world.storedPlan().progress().unsettled(plan.head(), plan.moves());
                            if (left.isEmpty()
                                    || left.stream().map(Move::partition).anyMatch(this::hasSource)) {
                                unfinished.add("the plan does not end: "
                                        + world.storedPlan().status());
                            }
                        },
                        () -> unfinished.addAll(PlanConvergence.unfinished(world, Set.of())));
        return unfinished.isEmpty() ? MetadataViews.differences(world) : unfinished;
    }

    /** Whether a member of the ISR has survived. Otherwise there is nothing to copy from. */
    private boolean hasSource(PartitionId partition) {
        return world.safetyChecks().assignment(partition).exists()
                && world.safetyChecks().states().get(partition).isr().stream().anyMatch(id -> isIntact(id, partition));
    }

    private boolean isRestored(PartitionId partition, Assignment assignment, PartitionState state) {
        return !assignment.isReassigning()
                && state.hasLeader()
                && state.isr().hasSameIds(assignment.replicas())
                && assignment.replicas().stream().allMatch(id -> isIntact(id, partition));
    }

    private boolean isIntact(int id, PartitionId partition) {
        SimDisk.Stored held = world.nodes().get(id).disk().stored().get(partition);
        return !dead.contains(id) && held != null && !held.isFailed();
    }
}
