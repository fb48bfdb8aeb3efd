package io.regent.controller.core.plan;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Throttles;
import io.regent.controller.core.event.Event;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.PlanZnodes;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Executes the plan that is stored in ZooKeeper, by ordinary reassignments. All that a step needs is in the image, so
 * the next term continues where this one ends. Pure.
 */
public record PlanExecutor(ControllerSettings settings, Term term) {

    public Decision observed(ClusterImage now, Event.PlanObserved event) {
        return new DecisionBuilder(
                        now.edit()
                                .setOperations(now.operations().withHead(event.head()))
                                .image(),
                        term)
                .build();
    }

    public Decision step(ClusterImage now, Event.PlanStepDue due) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Optional<PlanHead> head =
                now.operations().openPlan().filter(open -> open.id().equals(due.planId()));
        if (head.isPresent()) {
            PlanProgress progress = due.moves().size() == head.get().moveCount()
                    ? new PlanStep(builder, settings, head.get(), due).run()
                    : abandon(builder, now.operations().progress().of(head.get()));
            builder.edit().setOperations(builder.edit().operations().withProgress(progress));
        }
        return builder.build();
    }

    private static PlanProgress abandon(DecisionBuilder builder, PlanProgress last) {
        String note = "The plan is cancelled, since its moves in " + PlanZnodes.chunksPath(last.planId())
                + " cannot be read. Reassignments that have begun continue without a throttle.";
        builder.warn(note);
        builder.setThrottles(Throttles.NONE);
        PlanStatus status = last.status();
        return new PlanProgress(
                last.planId(),
                last.settled(),
                new TreeSet<>(),
                new TreeSet<>(),
                new PlanStatus(
                        PlanStatus.Phase.CANCELLED,
                        status.done(),
                        status.skipped(),
                        status.firstSkipped(),
                        0,
                        List.of(),
                        List.of(),
                        status.transfer(),
                        List.of(note)));
    }

    /** Removes the throttles of a plan whose head was deleted or damaged. */
    public Decision removeThrottles(ClusterImage now) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        if (now.operations().openPlan().isEmpty()) {
            builder.setThrottles(Throttles.NONE);
        }
        return builder.build();
    }
}
