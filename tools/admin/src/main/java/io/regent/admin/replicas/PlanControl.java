package io.regent.admin.replicas;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.output.Output;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.PlanHead;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Changes the head of the open plan, for {@code pause}, {@code resume} and {@code cancel}. One thread. */
public final class PlanControl {
    private PlanControl() {}

    /** Returns the head as it is stored; empty, with nothing written, if no plan is open. */
    public static Optional<PlanHead> change(OperatedCluster cluster, UnaryOperator<PlanHead> change) {
        return cluster.update(stored -> {
            Optional<PlanHead> next = openPlan(stored).map(change);
            boolean isStored = next.equals(stored.openPlan())
                    || cluster.await(cluster.znodes().setHead(stored, next.orElseThrow()));
            return isStored ? Optional.of(next) : Optional.empty();
        });
    }

    /** @throws CommandFailure if it is unknown whether there is one */
    public static Optional<PlanHead> openPlan(OperationZnodes.Stored stored) {
        if (stored.headZnode().isUnreadable()) {
            throw new CommandFailure("cannot tell whether there is a plan: " + String.join("; ", stored.unreadable()));
        }
        return stored.openPlan();
    }

    /** @throws CommandFailure if the plan is cancelled, since its moves may be reverted already */
    public static PlanHead requireNotCancelled(PlanHead head) {
        if (head.command() == PlanHead.Command.CANCEL) {
            throw new CommandFailure(
                    "plan " + head.id() + " is cancelled, and cannot be paused or resumed; make a new plan");
        }
        return head;
    }

    /** Prints what the command has done, then the plan's status. */
    public static void print(String outcome, PlanReport report, Output output) {
        output.result(
                Stream.concat(
                                Stream.of(outcome),
                                report.stored().head().isPresent() ? report.lines().stream() : Stream.empty())
                        .toList(),
                report.document());
    }
}
