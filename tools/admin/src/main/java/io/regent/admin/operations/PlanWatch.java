package io.regent.admin.operations;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.output.Output;
import io.regent.admin.output.ProgressLine;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.HealingReport;
import io.regent.metadata.PlanHead;
import io.regent.metadata.ZnodeCopy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Follows a plan, or the healing plan that continues it, to its end, and prints its progress. It only reads, so
 * failovers do not concern it. Used once, by one thread.
 */
public final class PlanWatch {
    private final OperatedCluster cluster;
    private final Output output;
    private final String planId;
    private final ProgressLine progress;
    private List<String> shownObstacles = List.of();
    private List<String> lastObstacles = List.of();
    private Optional<ZnodeCopy<PlanHead>> head = Optional.empty();

    private Optional<PlanRate> rate = Optional.empty();

    public PlanWatch(OperatedCluster cluster, Output output, String planId) {
        this.cluster = cluster;
        this.output = output;
        this.planId = planId;
        this.progress = new ProgressLine(output);
    }

    /**
     * Waits as long as the plan takes. The caller prints the report, and exits with 0 if it
     * {@link PlanReport#hasSucceeded}.
     *
     * @throws CommandFailure if the next plan has replaced the report before it was read
     */
    public PlanReport follow() {
        output.note("Waiting for the plan to end. Ctrl-C leaves it running; \"regent replicas cancel\" stops it.");
        return follow(ChronoUnit.FOREVER.getDuration());
    }

    /** Like {@link #follow()}, but returns after the timeout even if the plan has not ended. */
    public PlanReport follow(Duration timeout) {
        return PlanReport.read(
                cluster,
                new Polling(output, timeout)
                        .until(this::read, stored -> stored.openPlan().isEmpty()));
    }

    private OperationZnodes.Stored read() {
        OperationZnodes.Stored stored = cluster.read();
        if (stored.head()
                .filter(found -> found.id().equals(planId) || found.continues().equals(Optional.of(planId)))
                .isEmpty()) {
            return replaced(stored);
        }
        boolean isNewHead = !head.equals(Optional.of(stored.headZnode()));
        head = Optional.of(stored.headZnode());
        if (stored.openPlan().isPresent()) {
            if (isNewHead) {
                rate = stored.openPlan().map(open -> PlanRate.read(cluster, open));
            }
            show(new PlanReport(stored, rate, new TreeMap<>(), HealingReport.NONE, Set.of()));
        }
        return stored;
    }

    /** The status of a plan outlasts its head until the controller begins the next plan. */
    private OperationZnodes.Stored replaced(OperationZnodes.Stored stored) {
        return head.map(ours -> new OperationZnodes.Stored(
                        stored.marksZnode(),
                        ours,
                        stored.progress(),
                        stored.controllerId(),
                        stored.controllerKind(),
                        stored.known(),
                        stored.unreadable()))
                .filter(ours -> ours.openPlan().isEmpty())
                .orElseThrow(() -> new CommandFailure("plan " + planId
                        + " was replaced or removed before its result was read; see \"regent replicas status\""));
    }

    /**
     * An obstacle is shown once, and only if two reads in a row have it: during a failover, some obstacles last only
     * for a moment.
     */
    private void show(PlanReport report) {
        List<String> obstacles = report.obstacles();
        if (progress.isDue()) {
            List<String> lasting =
                    obstacles.stream().filter(lastObstacles::contains).toList();
            lasting.stream().filter(each -> !shownObstacles.contains(each)).forEach(output::note);
            shownObstacles = lasting;
            progress.update(report.progress());
        }
        lastObstacles = obstacles;
    }
}
