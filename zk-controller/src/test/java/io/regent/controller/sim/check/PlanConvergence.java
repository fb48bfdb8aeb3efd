package io.regent.controller.sim.check;

import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.StoredPlan;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.ThrottlesZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.helpers.MessageFormatter;

/** Lists what plans and marks still lack in a simulated cluster without further failures. */
public final class PlanConvergence {
    private static final Pattern BROKER = Pattern.compile("broker (\\d+)");

    private final SimWorld world;
    private final Set<Integer> needOperator;
    private final StoredPlan stored;
    private final List<String> unfinished = new ArrayList<>();

    private PlanConvergence(SimWorld world, Set<Integer> needOperator) {
        this.world = world;
        this.needOperator = needOperator;
        this.stored = world.storedPlan();
    }

    /**
     * Empty if the marks are respected, and the plan has ended and left nothing, or gives true reasons why it has not.
     */
    public static List<String> unfinished(SimWorld world, Set<Integer> needOperator) {
        PlanConvergence convergence = new PlanConvergence(world, needOperator);
        world.safetyChecks().states().forEach(convergence::leader);
        world.storedPlan().open().ifPresentOrElse(convergence::open, convergence::ended);
        return convergence.unfinished;
    }

    private void expect(boolean holds, String what, Object... about) {
        if (!holds) {
            unfinished.add(MessageFormatter.arrayFormat(what, about).getMessage());
        }
    }

    /** {@link Convergence} expects every replica in its ISR, whether or not its broker is in maintenance. */
    private void leader(PartitionId partition, PartitionState state) {
        BrokerMarks marks = stored.marks();
        if (marks.isInMaintenance(state.leader())
                && !world.safetyChecks().isGoing(partition.topic())
                && world.safetyChecks().assignment(partition).exists()) {
            Replicas others = state.isr().filter(id -> !marks.isInMaintenance(id) && !needOperator.contains(id));
            expect(
                    others.isEmpty(),
                    "broker {} is in maintenance and leads {}, although {} could",
                    state.leader(),
                    partition,
                    others);
        }
    }

    private void ended() {
        SimTree znodes = world.zooKeeper().agreed();
        world.throttleChecks().difference().ifPresent(unfinished::add);
        expect(znodes.get(ThrottlesZnode.PATH).isEmpty(), "the record of throttles is left");
        stored.last()
                .map(plan -> PlanZnodes.chunksPath(plan.head().id()))
                .ifPresent(path -> expect(znodes.get(path).isEmpty(), "{} is left", path));
    }

    private void open(Plan plan) {
        PlanHead head = plan.head();
        PlanStatus status = stored.status().orElse(PlanStatus.NEW);
        PlanStatus.Phase phase = switch (head.command()) {
            case RUN -> PlanStatus.Phase.RUNNING;
            case PAUSE -> PlanStatus.Phase.PAUSED;
            case CANCEL -> PlanStatus.Phase.CANCELLING;
        };
        expect(status.phase() == phase, "the command is {}, and the phase {}", head.command(), status.phase());
        for (PlanStatus.Running move : status.running()) {
            expect(
                    move.obstacle()
                            .filter(reason -> isTrue(reason, move(plan, move.partition())))
                            .isPresent(),
                    "no true reason for {}",
                    move);
        }
        if (phase == PlanStatus.Phase.RUNNING) {
            expect(
                    status.waiting().stream()
                                    .mapToInt(PlanStatus.Waiting::moves)
                                    .sum()
                            == status.pending(head),
                    "moves wait without a reason: {}",
                    status);
            status.waiting()
                    .forEach(waiting -> expect(
                            isTrue(waiting.reason(), move(plan, waiting.example())), "no true reason for {}", waiting));
        }
        expect(
                phase == PlanStatus.Phase.PAUSED
                        || !status.running().isEmpty()
                        || ((phase == PlanStatus.Phase.RUNNING
                                        || !stored.progress().prepared().isEmpty())
                                && !status.waiting().isEmpty()),
                "the plan neither ends nor says why: {}",
                status);
    }

    private static Move move(Plan plan, PartitionId partition) {
        return plan.moves().stream()
                .filter(move -> move.partition().equals(partition))
                .findFirst()
                .orElseThrow();
    }

    /** Whether the reason holds, and lasts until an operator acts. */
    private boolean isTrue(String reason, Move move) {
        if (reason.contains("its turn")) {
            return stored.status().orElseThrow().runningCount() > 0;
        }
        if (reason.contains("until they leave maintenance")) {
            return move.to().stream().anyMatch(stored.marks()::isInMaintenance);
        }
        if (reason.contains("the end of the reassignment")) {
            return world.safetyChecks().assignment(move.partition()).isReassigning();
        }
        Matcher named = BROKER.matcher(reason);
        if (!named.find()) {
            return !reason.contains("ISRs shrink") && involvesBrokenNode(move);
        }
        int id = Integer.parseInt(named.group(1));
        SimNode node = world.nodes().get(id);
        if (reason.endsWith("is drained")) {
            return stored.marks().isDrained(id) && move.added().contains(id);
        } else if (reason.endsWith("is in maintenance")) {
            return stored.marks().isInMaintenance(id) && move.added().contains(id);
        } else if (reason.endsWith("is not live")) {
            return !node.isRegistered() && move.to().contains(id);
        }
        return needOperator.contains(id) || involvesBrokenNode(move);
    }

    private boolean involvesBrokenNode(Move move) {
        return move.from().union(move.to()).stream().anyMatch(needOperator::contains);
    }
}
