package io.regent.broker.cluster.insight;

import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.HealingReport;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.ZnodeCopy;
import java.util.List;
import java.util.Optional;

/**
 * Marks, the plan and healing, as ZooKeeper holds them. Immutable.
 *
 * @param plan the latest plan, whether or not it has ended
 * @param status the status of that plan
 * @param hasRegentController false while there is no controller, or it is Apache Kafka's; plans and healing wait then
 * @param healing empty if its znode cannot be parsed
 * @param unreadable why other znodes cannot be parsed; they count as empty
 */
public record OperationsState(
        BrokerMarks marks,
        Optional<PlanHead> plan,
        PlanStatus status,
        boolean hasRegentController,
        Optional<HealingReport> healing,
        List<String> unreadable) {
    static OperationsState of(OperationZnodes.Stored stored, ZnodeCopy<HealingReport> healing) {
        return new OperationsState(
                stored.marks(),
                stored.head(),
                stored.status().orElse(PlanStatus.NEW),
                stored.controllerKind() == OperationZnodes.ControllerKind.REGENT,
                healing.exists() ? healing.content() : Optional.of(HealingReport.NONE),
                stored.unreadable());
    }

    /** The plan, unless it has ended. */
    public Optional<PlanHead> openPlan() {
        return plan.filter(head -> !status.phase().hasEnded());
    }
}
