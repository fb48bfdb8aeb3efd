package io.regent.admin.operations;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.output.Output;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A plan as operators see it: what commands have stored, combined with what the controller has reported.
 * {@code /cluster} and the {@code regent replicas} commands both describe the plan by this class, so that they agree.
 * Immutable.
 *
 * @param hasRegentController false while there is no controller, or it is Apache Kafka's; the plan waits then
 * @param foreignRates the rates of other clients, the lowest first; empty if they are not known
 */
public record PlanSummary(
        PlanHead head, PlanStatus status, boolean hasRegentController, Optional<List<ForeignRate>> foreignRates) {

    /** A command counts from when it is stored, even if no controller has seen it. */
    public PlanStatus.Phase phase() {
        return status.phase().hasEnded()
                ? status.phase()
                : switch (head.command()) {
                    case RUN -> PlanStatus.Phase.RUNNING;
                    case PAUSE -> PlanStatus.Phase.PAUSED;
                    case CANCEL -> PlanStatus.Phase.CANCELLING;
                };
    }

    /** Whether the plan is open and a controller executes it. Otherwise the measurements in its status are outdated. */
    public boolean isExecuted() {
        return hasRegentController && !phase().hasEnded();
    }

    /** Whether none of the moves advances, although the plan is executed and not paused. */
    public boolean isStuck() {
        return isExecuted() && phase() != PlanStatus.Phase.PAUSED && status.isStuck();
    }

    public OptionalLong secondsLeft() {
        // Until it has measured a rate, the controller estimates with the plan's own limit.
        boolean isMisjudged =
                status.transfer().bytesPerSecond() == 0 && !limitInForce().equals(head.bytesPerSecond());
        return isExecuted() && !isMisjudged ? status.transfer().secondsLeft() : OptionalLong.empty();
    }

    /** The rates may be some seconds older than the plan, which may have ended or got another limit since. */
    private Optional<List<ForeignRate>> lowerRates() {
        if (phase().hasEnded()) {
            return Optional.of(List.of());
        }
        long limit = head.bytesPerSecond().orElse(0);
        return foreignRates.map(rates ->
                rates.stream().filter(rate -> rate.bytesPerSecond() < limit).toList());
    }

    /** The lowest limit of any broker. */
    private OptionalLong limitInForce() {
        if (phase().hasEnded()) {
            return OptionalLong.empty();
        }
        List<ForeignRate> lower = lowerRates().orElse(List.of());
        return lower.isEmpty()
                ? head.bytesPerSecond()
                : OptionalLong.of(lower.getFirst().bytesPerSecond());
    }

    /** The plan's fields for {@link JsonValues}, as docs/reference/json.md explains them. */
    public Document document() {
        return Document.of("id", head.id())
                .with("origin", head.origin())
                .with("createdMs", head.createdMs())
                .with("state", hasRegentController || phase().hasEnded() ? phase() : "waiting-for-controller")
                .with("stuck", isStuck())
                .with("awaited", status.awaited())
                .with("emptied", head.emptied())
                .with("continues", head.continues())
                .with(
                        "accepted",
                        head.accepted().stream().map(PlanSummary::risk).toList())
                .with("moves", counts())
                .with("bytesDone", status.transfer().bytesDone())
                .with("bytesTotal", status.transfer().bytesTotal())
                .with("bytesPerSecond", isExecuted() ? status.transfer().bytesPerSecond() : 0)
                .with("limitBytesPerSecond", head.bytesPerSecond())
                .with("limitInForceBytesPerSecond", limitInForce())
                .with("lowerRates", lowerRates().map(PlanSummary::rates))
                .with("secondsLeft", secondsLeft())
                .with("running", Lists.transform(status.running(), PlanSummary::running))
                .with("waiting", Lists.transform(status.waiting(), PlanSummary::waiting))
                .with("skipped", Lists.transform(status.firstSkipped(), PlanSummary::skipped))
                .with("notes", status.notes());
    }

    /** The value of a field {@code lowerRates}. */
    public static List<Map<String, Object>> rates(List<ForeignRate> rates) {
        return Lists.transform(
                rates, rate -> ImmutableMap.of("broker", rate.brokerId(), "bytesPerSecond", rate.bytesPerSecond()));
    }

    private static Map<String, Object> risk(PlanHead.Risk risk) {
        return ImmutableMap.of("risk", JsonValues.word(risk), "consequence", risk.consequence());
    }

    private Map<String, Object> counts() {
        return Document.of("total", head.moveCount())
                .with("done", status.done())
                .with("running", status.runningCount())
                .with("pending", status.pending(head))
                .with("skipped", status.skipped());
    }

    static Map<String, Object> running(PlanStatus.Running move) {
        return Output.about(move.partition())
                .with("from", move.from())
                .with("to", move.to())
                .with("source", Optional.of(move.leader()).filter(id -> id != PartitionState.NO_LEADER))
                .with("bytesDone", move.bytesDone())
                .with("bytesTotal", move.bytesTotal())
                .with("obstacle", move.obstacle());
    }

    private static Map<String, Object> waiting(PlanStatus.Waiting waiting) {
        return Output.about(waiting.example()).with("moves", waiting.moves()).with("reason", waiting.reason());
    }

    private static Map<String, Object> skipped(PlanStatus.Skipped skipped) {
        return Output.about(skipped.partition()).with("reason", skipped.reason());
    }
}
