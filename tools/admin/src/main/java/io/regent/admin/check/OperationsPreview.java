package io.regent.admin.check;

import io.regent.admin.common.Units;
import io.regent.broker.RegentConfigs;
import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.healing.Damage;
import io.regent.controller.core.plan.MoveState;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a term does after its first step: the stored plan, maintenance and healing. Apache Kafka's controller ignores
 * all three, so they may have waited for a long time. Pure.
 *
 * @param unsettled the moves that the open plan has left
 * @param heals whether healing is enabled on the checked node
 */
record OperationsPreview(List<Move> unsettled, boolean heals) {

    /**
     * Each finding is a warning if the cluster would change.
     *
     * @param image the cluster after the term's first step
     */
    List<Finding> findings(Controller controller, ClusterImage image) {
        return Stream.of(
                        image.operations().openPlan().map(head -> plan(head, image)),
                        maintenance(controller, image),
                        healing(image))
                .flatMap(Optional::stream)
                .toList();
    }

    private Finding plan(PlanHead head, ClusterImage image) {
        List<String> moves = unsettled.stream()
                .filter(move -> isAffected(move, head, image))
                .map(move -> move.partition() + " from " + move.from() + " to " + move.to())
                .toList();
        if (moves.isEmpty()) {
            String state = switch (head.command()) {
                case RUN -> "has no move left to make";
                case PAUSE -> "is paused";
                case CANCEL -> "is cancelled";
            };
            return Findings.of(
                    "takeover-plan",
                    Level.INFO,
                    "The stored plan " + head.id() + " " + state + ", so a takeover would begin none of its moves.",
                    "");
        }
        String verb = switch (head.command()) {
            case RUN -> "make";
            case PAUSE -> "finish";
            case CANCEL -> "revert";
        };
        return Findings.of(
                "takeover-plan",
                Level.WARNING,
                "A takeover would " + verb + " " + Units.count(moves.size(), "move") + " of the stored plan "
                        + head.id() + ": " + Finding.some(moves) + ".",
                "See the plan with \"regent replicas status\"."
                        + (head.command() == PlanHead.Command.RUN
                                ? " If it should not run, pause or cancel it first."
                                : ""));
    }

    private static boolean isAffected(Move move, PlanHead head, ClusterImage image) {
        MoveState state = MoveState.of(move, image, head.accepted());
        boolean mayBegin = state instanceof MoveState.Ready || state instanceof MoveState.Blocked;
        return state instanceof MoveState.Running || (mayBegin && head.command() == PlanHead.Command.RUN);
    }

    private static Optional<Finding> maintenance(Controller controller, ClusterImage image) {
        Optional<PartitionId> example =
                controller.step(image, new Event.MarksObserved(image.marks())).changes().stream()
                        .map(Decision.Change::partition)
                        .findFirst();
        return example.map(partition -> Findings.ofNodes(
                "takeover-maintenance",
                Level.WARNING,
                image.marks().maintenance().keySet(),
                "A takeover would move leaders, such as that of " + partition
                        + ", away from the brokers in maintenance: "
                        + Finding.some(image.marks().maintenance().keySet()) + ".",
                "If the maintenance is over, end it with \"regent maintenance leave\"."));
    }

    private Optional<Finding> healing(ClusterImage image) {
        List<Integer> dead = Damage.of(image).dead().keySet().stream()
                .filter(id -> !image.marks().isInMaintenance(id))
                .toList();
        if (!heals || dead.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Findings.ofKey(
                "takeover-healing",
                Level.WARNING,
                RegentConfigs.HEALING_ENABLE_CONFIG,
                "After a takeover and its delay, healing may replace the replicas of the brokers that are down: "
                        + Finding.some(dead) + ".",
                "Start the brokers that are down, or disable healing on this node."));
    }
}
