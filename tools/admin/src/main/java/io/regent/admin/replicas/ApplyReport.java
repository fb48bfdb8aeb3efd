package io.regent.admin.replicas;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import io.regent.admin.common.Units;
import io.regent.admin.operations.PlanRate;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.Move;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * What {@code regent replicas apply} has stored, as text and as JSON. Pure.
 *
 * @param plan empty if no move was left
 * @param rate of that plan
 * @param drained the brokers that the file marks
 * @param before the state in which the plan was stored
 */
public record ApplyReport(
        Approval approval,
        Optional<Plan> plan,
        Optional<PlanRate> rate,
        SortedSet<Integer> drained,
        OperationZnodes.Stored before) {
    public List<String> lines() {
        return describe(true);
    }

    /** The text for a plan that was only approved. */
    public List<String> previewLines() {
        return describe(false);
    }

    /** The JSON for a plan that was only approved, and so has no id. */
    public Map<String, Object> previewDocument() {
        return document(Optional.empty()).with("id", Optional.empty());
    }

    private List<String> describe(boolean isStored) {
        List<String> lines = new ArrayList<>();
        list(lines, "Skipped", approval.skipped());
        list(lines, "Not drained by this file", approval.staying());
        if (approval.inPlace() > 0) {
            lines.add("In place already: " + Units.count(approval.inPlace(), "partition"));
        }
        if (!before.marks().drained().containsAll(drained)) {
            lines.add((isStored ? "Marked " : "Would mark ") + Output.brokers(drained)
                    + " for draining: no new replicas until \"regent replicas release "
                    + Joiner.on(',').join(drained) + "\".");
        }
        if (plan.isEmpty()) {
            lines.add(
                    approval.isComplete()
                            ? "There is nothing to do."
                            : "There is nothing to do that this file allows; plan again.");
            before.openPlan()
                    .ifPresent(open -> lines.add(
                            "The stuck plan " + open.id() + " stays open; end it with \"regent replicas cancel\"."));
            return lines;
        }
        PlanHead head = plan.get().head();
        lines.add((isStored ? "Stored plan " + head.id() : "Would store a plan") + ": "
                + Units.count(head.moveCount(), "move")
                + (bytes() > 0 ? ", " + Units.bytes(bytes()) + " to copy" : "") + ", "
                + rate.orElseThrow().text() + ".");
        before.openPlan()
                .ifPresent(open -> lines.add(
                        "It replaces the stuck plan " + open.id() + ", whose other moves are reverted or left out."));
        head.accepted().forEach(risk -> lines.add("Accepted risk: " + risk.consequence() + "."));
        list(lines, "Must wait", approval.waiting());
        blocked().ifPresent(lines::add);
        return lines;
    }

    private static void list(List<String> lines, String heading, List<Approval.Obstacle> obstacles) {
        if (!obstacles.isEmpty()) {
            lines.add(heading + ": " + Units.count(obstacles.size(), "partition"));
            lines.addAll(Output.listed(obstacles, obstacles.size(), each -> each.partition() + ": " + each.reason()));
        }
    }

    private Optional<String> blocked() {
        return plan.flatMap(stored -> switch (before.controllerKind()) {
                    case REGENT -> Optional.<String>empty();
                    case NONE -> Optional.of("the cluster has no controller");
                    case KAFKA ->
                        Optional.of("the controller, broker "
                                + before.controllerId().orElseThrow() + ", is Apache Kafka's");
                })
                .map(reason -> "The plan waits for a Regent controller: " + reason + ".");
    }

    private long bytes() {
        return plan.stream()
                .flatMap(each -> each.moves().stream())
                .mapToLong(Move::bytesToCopy)
                .sum();
    }

    /** For {@link Output#result}. */
    public Document document(Optional<PlanReport> end) {
        return Document.of("id", plan.map(each -> each.head().id()))
                .with("moves", approval.moves().size())
                .with("bytes", bytes())
                .with("replaced", plan.flatMap(each -> before.openPlan()).map(PlanHead::id))
                .with("lowerRates", rate.flatMap(PlanRate::document))
                .with("inPlace", approval.inPlace())
                .with("skipped", Lists.transform(approval.skipped(), ApplyReport::document))
                .with("waiting", Lists.transform(approval.waiting(), ApplyReport::document))
                .with("staying", Lists.transform(approval.staying(), ApplyReport::document))
                .with("drain", drained)
                .with("controller", PlanReport.controller(before))
                .with("blocked", blocked())
                .with("status", end.map(PlanReport::document));
    }

    private static Map<String, Object> document(Approval.Obstacle obstacle) {
        return Output.about(obstacle.partition()).with("reason", obstacle.reason());
    }
}
