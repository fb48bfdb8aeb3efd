package io.regent.cli.operations;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import io.regent.cli.common.Units;
import io.regent.controller.zk.registry.OperationZnodes;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The last plan, as text and as JSON. Pure. */
public record PlanReport(OperationZnodes.Stored stored) {

    /** Whether every move of the plan was made. */
    public boolean hasSucceeded() {
        return status().phase() == PlanStatus.Phase.FINISHED && status().skipped() == 0;
    }

    private PlanStatus status() {
        return stored.status().orElse(PlanStatus.NEW);
    }

    /** A command counts from when it is stored, even if no controller has seen it. */
    private PlanStatus.Phase phase(PlanHead head) {
        return status().phase().hasEnded()
                ? status().phase()
                : switch (head.command()) {
                    case RUN -> PlanStatus.Phase.RUNNING;
                    case PAUSE -> PlanStatus.Phase.PAUSED;
                    case CANCEL -> PlanStatus.Phase.CANCELLING;
                };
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
        return lowerCase(phase(head)) + ": " + Units.number(status().done()) + "/"
                + Units.count(head.moveCount(), "move") + ", " + copied()
                + (isCopying() ? ", " + Units.rate(transfer.bytesPerSecond()) : "")
                + secondsLeft().stream()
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

    private boolean isCopying() {
        return stored.openPlan().isPresent() && blocked().isEmpty();
    }

    private OptionalLong secondsLeft() {
        return isCopying() ? status().transfer().secondsLeft() : OptionalLong.empty();
    }

    private String copied() {
        return Units.bytes(status().transfer().bytesDone()) + " of "
                + Units.bytes(status().transfer().bytesTotal());
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(stored.head().map(this::lines).orElse(List.of("There is no plan.")));
        SortedSet<Integer> drained = stored.marks().drained();
        if (!drained.isEmpty()) {
            lines.add("Drained: " + Output.brokers(drained) + " (no new replicas until \"regent replicas release "
                    + Joiner.on(',').join(drained) + "\")");
        }
        stored.unreadable().forEach(reason -> lines.add("Cannot parse a znode: " + reason));
        return lines;
    }

    private List<String> lines(PlanHead head) {
        PlanStatus status = status();
        boolean hasEnded = status.phase().hasEnded();
        List<String> lines = new ArrayList<>();
        lines.add("Plan " + head.id() + (head.origin() == PlanHead.Origin.HEALING ? " (healing)" : "") + ": "
                + lowerCase(phase(head)));
        blocked().ifPresent(lines::add);
        lines.add("Moves:     " + Units.number(status.done()) + " of " + Units.number(head.moveCount()) + " done, "
                + Units.number(status.runningCount()) + " running, " + Units.number(status.pending(head))
                + (hasEnded ? " not made, " : " waiting, ") + Units.number(status.skipped()) + " skipped");
        lines.add("Copied:    " + copied());
        if (!hasEnded) {
            lines.add("Rate:      "
                    + (isCopying() ? Units.rate(status.transfer().bytesPerSecond()) + " in all" : "unknown") + ", "
                    + limit(head));
            lines.add("Time left: "
                    + (secondsLeft().isPresent()
                            ? Units.duration(Duration.ofSeconds(secondsLeft().getAsLong()))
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

    /** As in "limited to 50 MB/s for each broker". */
    public static String limit(PlanHead head) {
        return head.bytesPerSecond().isPresent()
                ? "limited to " + Units.rate(head.bytesPerSecond().getAsLong()) + " for each broker"
                : "without a limit";
    }

    private static void section(List<String> lines, String heading, List<String> entries) {
        if (!entries.isEmpty()) {
            lines.add(heading);
            lines.addAll(entries);
        }
    }

    private static String running(PlanStatus.Running move) {
        return move.partition() + ": " + move.from() + " to " + move.to() + ", "
                + (move.leader() == PartitionState.NO_LEADER ? "no leader" : "from broker " + move.leader()) + ", "
                + Units.bytes(move.bytesDone()) + " of " + Units.bytes(move.bytesTotal())
                + move.obstacle().map(why -> "; does not advance: " + why).orElse("");
    }

    private static String waiting(PlanStatus.Waiting waiting) {
        return Units.count(waiting.moves(), "move") + (waiting.moves() == 1 ? " (" : " (such as ") + waiting.example()
                + "): " + waiting.reason();
    }

    private static String lowerCase(PlanStatus.Phase phase) {
        return phase.name().toLowerCase(Locale.ROOT);
    }

    /** For {@link Output#result}. */
    public Map<String, Object> document() {
        return ImmutableMap.of(
                "plan",
                stored.head().map(this::document),
                "controller",
                controller(stored),
                "drained",
                stored.marks().drained(),
                "unreadable",
                stored.unreadable());
    }

    /** The active controller, for a document. */
    public static Map<String, Object> controller(OperationZnodes.Stored stored) {
        return ImmutableMap.of("id", stored.controllerId(), "kind", stored.controllerKind());
    }

    private Map<String, Object> document(PlanHead head) {
        PlanStatus status = status();
        return ImmutableMap.<String, Object>builder()
                .put("id", head.id())
                .put("origin", head.origin())
                .put("createdMs", head.createdMs())
                .put("phase", phase(head))
                .put("blocked", blocked())
                .put(
                        "moves",
                        ImmutableMap.of(
                                "total",
                                head.moveCount(),
                                "done",
                                status.done(),
                                "running",
                                status.runningCount(),
                                "waiting",
                                status.pending(head),
                                "skipped",
                                status.skipped()))
                .put("bytesDone", status.transfer().bytesDone())
                .put("bytesTotal", status.transfer().bytesTotal())
                .put("bytesPerSecond", isCopying() ? status.transfer().bytesPerSecond() : 0)
                .put("limitBytesPerSecond", head.bytesPerSecond())
                .put("secondsLeft", secondsLeft())
                .put("running", Lists.transform(status.running(), PlanReport::document))
                .put(
                        "waiting",
                        Lists.transform(
                                status.waiting(),
                                each -> ImmutableMap.of(
                                        "reason", each.reason(), "moves", each.moves(), "example", each.example())))
                .put(
                        "skipped",
                        Lists.transform(
                                status.firstSkipped(),
                                each -> Output.about(each.partition())
                                        .put("reason", each.reason())
                                        .buildOrThrow()))
                .put("notes", status.notes())
                .buildOrThrow();
    }

    private static Map<String, Object> document(PlanStatus.Running move) {
        return Output.about(move.partition())
                .put("from", move.from())
                .put("to", move.to())
                .put("leader", move.leader())
                .put("bytesDone", move.bytesDone())
                .put("bytesTotal", move.bytesTotal())
                .put("obstacle", move.obstacle())
                .buildOrThrow();
    }
}
