package io.regent.admin.operations;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.admin.common.Units;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.output.Output;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.HealingReport;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.TieredPlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last plan with the marks and healing, as text and as JSON. Immutable.
 *
 * @param rate of the open plan
 * @param draining how many replicas each drained broker still has, if it has any
 * @param unfit the live brokers whose replicas are offline only because their topics are tiered
 */
public record PlanReport(
        OperationZnodes.Stored stored,
        Optional<PlanRate> rate,
        SortedMap<Integer, Integer> draining,
        HealingReport healing,
        Set<Integer> unfit) {

    /**
     * Reads what belongs to this state. With a drained broker, or offline replicas on a live one, that includes all
     * topics.
     */
    public static PlanReport read(OperatedCluster cluster, OperationZnodes.Stored stored) {
        SortedSet<Integer> drained = stored.marks().drained();
        HealingReport healing = cluster.await(cluster.znodes().readHealing())
                .content()
                .filter(report -> stored.controllerKind() == OperationZnodes.ControllerKind.REGENT)
                .orElse(HealingReport.NONE);
        Map<Integer, HealingReport.DeadBroker> damaged =
                Maps.filterValues(healing.dead(), HealingReport.DeadBroker::isDirectory);
        ClusterImage image =
                drained.isEmpty() && damaged.isEmpty() ? ClusterImage.EMPTY : cluster.image(stored.marks());
        SortedMap<Integer, Integer> draining = new TreeMap<>(Maps.asMap(
                drained, id -> RestartCheck.partitionsOn(Set.of(id), image).size()));
        draining.values().removeIf(left -> left == 0);
        Set<Integer> unfit = Set.copyOf(Maps.filterKeys(
                        damaged,
                        id -> tieredReplicas(id, image) >= damaged.get(id).replicas())
                .keySet());
        return new PlanReport(
                stored, stored.openPlan().map(head -> PlanRate.read(cluster, head)), draining, healing, unfit);
    }

    private static long tieredReplicas(int id, ClusterImage image) {
        return RestartCheck.partitionsOn(Set.of(id), image).stream()
                .filter(partition ->
                        TieredPlacement.unfitBrokers(image, partition).contains(id))
                .count();
    }

    /** Whether a controller executes the open plan, and none of its moves advances. */
    public static boolean isStuck(OperationZnodes.Stored stored) {
        return summaryOf(stored, Optional.empty()).filter(PlanSummary::isStuck).isPresent();
    }

    private static Optional<PlanSummary> summaryOf(OperationZnodes.Stored stored, Optional<PlanRate> rate) {
        return stored.head()
                .map(head -> new PlanSummary(
                        head,
                        stored.status().orElse(PlanStatus.NEW),
                        stored.controllerKind() == OperationZnodes.ControllerKind.REGENT,
                        rate.flatMap(PlanRate::lower)));
    }

    /** There must be a plan. */
    private PlanSummary summary() {
        return summaryOf(stored, rate).orElseThrow();
    }

    /** Whether every move of the plan was made. */
    public boolean hasSucceeded() {
        return status().phase() == PlanStatus.Phase.FINISHED && status().skipped() == 0;
    }

    private PlanStatus status() {
        return stored.status().orElse(PlanStatus.NEW);
    }

    /** Why no controller executes the open plan. */
    public Optional<String> blocked() {
        return stored.openPlan()
                .flatMap(head -> switch (stored.controllerKind()) {
                    case REGENT -> Optional.<String>empty();
                    case NONE -> Optional.of("The plan waits: the cluster has no controller.");
                    case KAFKA ->
                        Optional.of("The plan waits: the controller, broker "
                                + stored.controllerId().orElseThrow() + ", is Apache Kafka's, which ignores plans.");
                })
                .map(reason -> reason + " Its throttles stay until a Regent controller is active.");
    }

    /** One line on how far the plan is. There must be a plan. */
    String progress() {
        PlanHead head = stored.head().orElseThrow();
        PlanStatus.Transfer transfer = status().transfer();
        return state(head) + ": " + Units.number(status().done()) + "/"
                + Units.count(head.moveCount(), "move")
                + copied().map(bytes -> ", " + bytes).orElse("")
                + (summary().isExecuted() && copied().isPresent() ? ", " + Units.rate(transfer.bytesPerSecond()) : "")
                + summary().secondsLeft().stream()
                        .mapToObj(left -> ", " + Units.duration(Duration.ofSeconds(left)) + " left")
                        .collect(Collectors.joining());
    }

    /** A sentence for each reason why the plan, or one of its first running moves, does not advance. */
    List<String> obstacles() {
        if (blocked().isPresent()) {
            return List.of(blocked().get());
        }
        Stream<String> stuck = status().running().stream()
                .flatMap(move -> move.obstacle().map(why -> move.partition() + " does not advance: " + why).stream());
        // While moves run, it is normal that others wait for them.
        Stream<String> waiting = status().runningCount() > 0
                ? Stream.empty()
                : status().waiting().stream().map(each -> "Waiting: " + waiting(each));
        return Stream.concat(Stream.concat(stuck, waiting).limit(Output.MAX_LISTED), status().notes().stream())
                .toList();
    }

    private Optional<String> copied() {
        return copied(status().transfer().bytesDone(), status().transfer().bytesTotal());
    }

    /** Empty if the total is 0, as it also is until the controller has measured the logs. */
    private static Optional<String> copied(long bytesDone, long bytesTotal) {
        return bytesTotal == 0
                ? Optional.empty()
                : Optional.of(Units.bytes(bytesDone) + " of " + Units.bytes(bytesTotal));
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(stored.head()
                .map(this::lines)
                .orElse(List.of(
                        stored.headZnode().isUnreadable()
                                ? "It is unknown whether there is a plan."
                                : "There is no plan.")));
        draining.forEach((id, left) -> lines.add("Broker " + id + ": draining, " + Units.number(left)
                + " left (no new replicas until \"regent replicas release " + id + "\")"));
        Set<Integer> drained = Sets.difference(stored.marks().drained(), draining.keySet());
        if (!drained.isEmpty()) {
            lines.add("Drained: " + Output.brokers(drained) + " (no new replicas until \"regent replicas release "
                    + Joiner.on(',').join(drained) + "\")");
        }
        healing.dead().forEach((id, broker) -> lines.add(healing(id, broker)));
        stored.unreadable().forEach(reason -> lines.add("Cannot parse a znode: " + reason));
        return lines;
    }

    private List<String> lines(PlanHead head) {
        PlanStatus status = status();
        boolean hasEnded = status.phase().hasEnded();
        List<String> lines = new ArrayList<>();
        lines.add("Plan " + head.id() + (head.origin() == PlanHead.Origin.HEALING ? " (healing)" : "") + ": "
                + state(head));
        head.continues().ifPresent(id -> lines.add("It has taken over the remaining moves of plan " + id + "."));
        if (isStuck(stored)) {
            lines.add("No move advances. Remove the obstacles below, apply a new plan in its place, or cancel it.");
            if (head.bytesPerSecond().isPresent()
                    && status.runningCount() > 0
                    && status.awaited().isEmpty()) {
                lines.add(
                        "If copies do not gain on their leaders, raise the limit with \"regent replicas resume --rate\".");
            }
        }
        head.accepted().forEach(risk -> lines.add("Accepted:  " + risk.consequence()));
        blocked().ifPresent(lines::add);
        lines.add("Moves:     " + Units.number(status.done()) + " of " + Units.number(head.moveCount()) + " done, "
                + Units.number(status.runningCount()) + " running, " + Units.number(status.pending(head))
                + (hasEnded ? " not made, " : " waiting, ") + Units.number(status.skipped()) + " skipped");
        copied().ifPresent(bytes -> lines.add("Copied:    " + bytes));
        if (!hasEnded) {
            lines.add("Rate:      "
                    + (summary().isExecuted() ? Units.rate(status.transfer().bytesPerSecond()) + " in all" : "unknown")
                    + ", "
                    + rate.orElseThrow().text());
            lines.add("Time left: "
                    + (summary().secondsLeft().isPresent()
                            ? Units.duration(
                                    Duration.ofSeconds(summary().secondsLeft().getAsLong()))
                            : "unknown"));
        }
        section(lines, "Running:", Output.listed(status.running(), status.runningCount(), PlanReport::running));
        section(
                lines,
                "Waiting:",
                Output.listed(status.waiting(), status.waiting().size(), PlanReport::waiting));
        section(
                lines,
                "Skipped:",
                Output.listed(
                        status.firstSkipped(), status.skipped(), each -> each.partition() + ": " + each.reason()));
        lines.addAll(status.notes());
        return lines;
    }

    private String state(PlanHead head) {
        return isStuck(stored) && head.command() == PlanHead.Command.RUN
                ? "stuck"
                : JsonValues.word(summary().phase());
    }

    private String healing(int id, HealingReport.DeadBroker broker) {
        String damage = unfit.contains(id)
                ? "broker " + id + " lacks tiered storage"
                : "a log directory of broker " + id + " has failed";
        return "Healing: "
                + (broker.isDirectory() ? damage : "broker " + id + " is dead")
                + ", with " + Units.count(broker.replicas(), "replica") + "; "
                + healing.mainReason(broker) + ".";
    }

    private static void section(List<String> lines, String heading, List<String> entries) {
        if (!entries.isEmpty()) {
            lines.add(heading);
            lines.addAll(entries);
        }
    }

    static String running(PlanStatus.Running move) {
        return move.partition() + ": " + move.from() + " to " + move.to() + ", "
                + (move.leader() == PartitionState.NO_LEADER ? "no leader" : "from broker " + move.leader())
                + copied(move.bytesDone(), move.bytesTotal())
                        .map(bytes -> ", " + bytes)
                        .orElse("")
                + move.obstacle().map(why -> "; does not advance: " + why).orElse("");
    }

    private static String waiting(PlanStatus.Waiting waiting) {
        return Units.count(waiting.moves(), "move") + (waiting.moves() == 1 ? " (" : " (such as ") + waiting.example()
                + "): " + waiting.reason();
    }

    /** For {@link Output#result}. */
    public Map<String, Object> document() {
        return Document.of("plan", summaryOf(stored, rate).map(this::document))
                .with("controller", controller(stored))
                .with("drained", stored.marks().drained())
                .with(
                        "draining",
                        draining.entrySet().stream()
                                .map(each -> ImmutableMap.of("id", each.getKey(), "replicasLeft", each.getValue()))
                                .toList())
                .with(
                        "healing",
                        healing.dead().keySet().stream()
                                .map(this::healingDocument)
                                .toList())
                .with("unreadable", stored.unreadable());
    }

    private Map<String, Object> healingDocument(int id) {
        HealingReport.DeadBroker broker = healing.dead().get(id);
        return Document.of("id", id)
                .with("directory", broker.isDirectory())
                .with("replicas", broker.replicas())
                .with("dueMs", broker.dueMs())
                .with("state", JsonValues.word(broker.verdict()));
    }

    /** The active controller, for a document. */
    public static Map<String, Object> controller(OperationZnodes.Stored stored) {
        return ImmutableMap.of("id", stored.controllerId(), "kind", stored.controllerKind());
    }

    private Map<String, Object> document(PlanSummary plan) {
        return plan.document().with("blocked", blocked());
    }
}
