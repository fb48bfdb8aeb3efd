package io.regent.controller.sim;

import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Move;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.PlanZnodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The plan, its progress and the marks, as ZooKeeper holds them. */
public final class StoredPlan {
    private final SimWorld world;
    private final Map<Integer, Long> lastDrainedMs = new HashMap<>();
    private BrokerMarks marks = BrokerMarks.NONE;
    private Optional<Plan> plan = Optional.empty();

    /**
     * The open plans that were replaced since the controller last stored progress of the present one. It may still
     * execute them.
     */
    private final List<Plan> replaced = new ArrayList<>();

    private PlanProgress progress = PlanProgress.NONE;

    /** The last transaction that wrote the head. */
    private long commandedIn;

    /** Whether the controller may yet act on a resume, although the plan is paused again. */
    private boolean isResumeUnseen;

    StoredPlan(SimWorld world) {
        this.world = world;
    }

    public BrokerMarks marks() {
        return marks;
    }

    /** Whether a controller may take this broker to be drained. */
    public boolean wasDrainedRecently(int id) {
        return marks.isDrained(id)
                || (lastDrainedMs.containsKey(id)
                        && world.clock().nowMs() - lastDrainedMs.get(id) < SimController.UNSEEN_MS);
    }

    public PlanProgress progress() {
        return progress;
    }

    public Optional<Plan> last() {
        return plan;
    }

    public Optional<Plan> open() {
        return plan.filter(each -> !progress.hasEnded(each.head()));
    }

    /** The plans that a controller may be executing, the newest first. */
    public List<Plan> executable() {
        return Stream.concat(open().stream(), replaced.reversed().stream()).toList();
    }

    /** Empty until a controller has begun the last plan. */
    public Optional<PlanStatus> status() {
        return plan.filter(each -> each.head().id().equals(progress.planId())).map(each -> progress.status());
    }

    /** Whether the controller has confirmed a pause or a cancel, or was elected after it. */
    public boolean isHaltKnown() {
        boolean isConfirmed = !isResumeUnseen
                && status().filter(status -> status.phase() != PlanStatus.Phase.RUNNING)
                        .isPresent();
        return plan.orElseThrow().head().command() != PlanHead.Command.RUN
                && (isConfirmed || world.safetyChecks().termBegan() > commandedIn);
    }

    /** A transaction was committed, and the checks of its moves have seen it. */
    void agreed(SimZooKeeper.Txn txn) {
        for (SimTree.Change change : txn.changes()) {
            try {
                switch (change.path()) {
                    case BrokerMarksZnode.PATH ->
                        marksChanged(BrokerMarksZnode.decode(change.after().data()));
                    case PlanZnodes.HEAD ->
                        headChanged(
                                txn.zxid(), PlanZnodes.decodeHead(change.after().data()));
                    case PlanProgressZnode.PATH ->
                        progressChanged(PlanProgressZnode.decode(change.after().data()));
                    default -> {}
                }
            } catch (BadZnodeException e) {
                world.violate(e.getMessage());
            }
        }
    }

    private void marksChanged(BrokerMarks next) {
        countIf(!marks.maintenance().keySet().containsAll(next.maintenance().keySet()), PlanEvent.MAINTENANCE_ENTERED);
        countIf(!next.maintenance().keySet().containsAll(marks.maintenance().keySet()), PlanEvent.MAINTENANCE_LEFT);
        countIf(!marks.drained().containsAll(next.drained()), PlanEvent.DRAINED);
        countIf(!next.drained().containsAll(marks.drained()), PlanEvent.RELEASED);
        marks.drained().forEach(id -> lastDrainedMs.put(id, world.clock().nowMs()));
        if (!marks.maintenance().equals(next.maintenance())) {
            world.maintenanceChecks().marksChanged();
        }
        marks = next;
        world.openRequests().marksChanged(next);
    }

    private void headChanged(long zxid, PlanHead head) throws BadZnodeException {
        commandedIn = zxid;
        if (plan.filter(each -> each.head().id().equals(head.id())).isEmpty()) {
            stored(head);
            return;
        }
        plan = Optional.of(new Plan(head, plan.get().moves()));
        isResumeUnseen |= head.command() == PlanHead.Command.RUN;
        world.counters()
                .count(
                        switch (head.command()) {
                            case RUN -> PlanEvent.RESUME;
                            case PAUSE -> PlanEvent.PAUSE;
                            case CANCEL -> PlanEvent.CANCEL;
                        });
        if (head.command() == PlanHead.Command.CANCEL) {
            plan.get().moves().forEach(move -> world.safetyChecks().cancellationRequested(move.partition()));
        }
    }

    private void stored(PlanHead head) throws BadZnodeException {
        List<Move> moves = new ArrayList<>();
        for (String path : PlanZnodes.chunkPaths(head)) {
            SimTree.Node chunk = world.zooKeeper()
                    .agreed()
                    .get(path)
                    .orElseThrow(() -> new BadZnodeException(path, "it was deleted while its plan was being stored"));
            moves.addAll(PlanZnodes.decodeChunk(path, chunk.data()));
        }
        countIf(head.origin() == PlanHead.Origin.HEALING, PlanEvent.PLAN_OF_HEALING);
        open().ifPresent(this::replace);
        plan = Optional.of(new Plan(head, moves));
        isResumeUnseen = false;
        moves.forEach(move -> world.safetyChecks().reassignmentRequested(move.partition(), move.to()));
        world.counters()
                .count(head.bytesPerSecond().isPresent() ? PlanEvent.PLAN_WITH_RATE : PlanEvent.PLAN_WITHOUT_RATE);
        countIf(!head.emptied().isEmpty(), PlanEvent.PLAN_THAT_DRAINS);
    }

    private void replace(Plan old) {
        if (old.head().command() == PlanHead.Command.PAUSE) {
            world.violate("healing replaces the paused plan " + old.head().id());
        }
        replaced.add(old);
        world.counters()
                .count(
                        old.head().origin() == PlanHead.Origin.HEALING
                                ? PlanEvent.HEALING_REPLACES_ITS_PLAN
                                : PlanEvent.HEALING_REPLACES_OPERATORS_PLAN);
    }

    private void progressChanged(PlanProgress next) {
        boolean wasOpen = open().isPresent();
        if (progress.status().phase() == PlanStatus.Phase.PAUSED
                && next.status().phase() == PlanStatus.Phase.RUNNING) {
            isResumeUnseen = false;
        }
        progress = next;
        if (status().isPresent()) {
            replaced.clear();
        }
        if (!wasOpen && open().isPresent()) {
            world.violate("plan " + plan.orElseThrow().head().id() + " had ended, and is open again");
        } else if (wasOpen && open().isEmpty()) {
            ended(plan.orElseThrow().head(), next.status());
        }
    }

    private void ended(PlanHead head, PlanStatus status) {
        boolean isFinished = status.phase() == PlanStatus.Phase.FINISHED;
        if (isFinished
                ? status.done() + status.skipped() != head.moveCount()
                : head.command() != PlanHead.Command.CANCEL) {
            world.violate(head + " ends too early: " + status);
        }
        world.counters().count(isFinished ? PlanEvent.PLAN_FINISHED : PlanEvent.PLAN_CANCELLED);
        countIf(status.skipped() > 0, PlanEvent.MOVE_SKIPPED);
        world.moveChecks().planEnded(status);
        world.throttleChecks().planEnded();
    }

    private void countIf(boolean happened, PlanEvent event) {
        world.counters().countIf(happened, event);
    }
}
