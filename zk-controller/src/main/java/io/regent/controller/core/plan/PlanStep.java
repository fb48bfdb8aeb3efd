package io.regent.controller.core.plan;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Throttles;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Handover;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.event.PlanReadings;
import io.regent.controller.core.leadership.Elections;
import io.regent.controller.core.leadership.Handovers;
import io.regent.controller.core.leadership.PartitionStateDecider;
import io.regent.controller.core.reassignment.Reassigner;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanHead.Command;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus.Phase;
import io.regent.metadata.Replicas;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Takes one step of a plan. {@link MoveState} describes the stages through which the steps take each move. Used by one
 * thread, for one step.
 */
final class PlanStep {

    /** The most moves without a copy that begin in one step. Each raises a leader epoch. */
    private static final int MAX_WITHOUT_COPY = 250;

    /**
     * The most waiting moves that a step examines, so that a step does not delay a failover. The limit applies
     * separately to endangered partitions and to the rest.
     */
    static final int MAX_EXAMINED = 2_000;

    private final DecisionBuilder builder;
    private final ControllerSettings settings;
    private final ClusterImage now;
    private final PlanHead head;
    private final List<Move> moves;
    private final PlanReadings readings;
    private final long number;
    private final PlanProgress last;
    private final Reassigner reassigner;
    private final MoveSlots slots;
    private final PlanStatusBuilder report;

    private final BitSet settled;
    private final SortedSet<Integer> prepared = new TreeSet<>();
    private final SortedSet<Integer> started = new TreeSet<>();

    /** The moves that are cancelled in this step. They stay throttled until the next step. */
    private final SortedSet<Integer> reverted = new TreeSet<>();

    private int begunWithoutCopy;

    PlanStep(DecisionBuilder builder, ControllerSettings settings, PlanHead head, Event.PlanStepDue due) {
        this.builder = builder;
        this.settings = settings;
        this.now = builder.image();
        this.head = head;
        this.moves = due.moves();
        this.readings = due.readings();
        this.number = due.number();
        this.last = now.operations().progress().of(head);
        this.reassigner = new Reassigner(builder, new PartitionStateDecider(builder, settings), now);
        this.slots = new MoveSlots(now, head, readings);
        this.report = new PlanStatusBuilder(now, head, readings, last.status());
        this.settled = last.settled().get(0, moves.size());
    }

    PlanProgress run() {
        BitSet pending = new BitSet();
        pending.set(0, moves.size());
        pending.andNot(settled);
        Stream.concat(last.started().stream(), last.prepared().stream())
                .filter(pending::get)
                .forEach(index -> {
                    pending.clear(index);
                    advance(index);
                });
        if (!now.operations().progress().planId().equals(head.id())) {
            adoptReassignments(pending);
        }
        if (head.command() == Command.RUN) {
            offerEndangeredFirst(pending);
        }
        reassigner.finish();
        for (int index = settled.nextClearBit(0); index < moves.size(); index = settled.nextClearBit(index + 1)) {
            report.unsettled(moves.get(index));
        }
        Phase phase = isIdle() && settled.cardinality() == moves.size() && electPreferredLeaders() == 0
                ? Phase.FINISHED
                : phaseByCommand();
        throttle(phase);
        return new PlanProgress(head.id(), settled, prepared, started, report.status(phase));
    }

    private boolean isIdle() {
        return prepared.isEmpty() && started.isEmpty() && reverted.isEmpty();
    }

    private Phase phaseByCommand() {
        return switch (head.command()) {
            case RUN -> Phase.RUNNING;
            case PAUSE -> Phase.PAUSED;
            case CANCEL -> isIdle() ? Phase.CANCELLED : Phase.CANCELLING;
        };
    }

    /**
     * Adopts the copies that a replaced plan has left running. They are adopted at once, so that they stay throttled.
     */
    private void adoptReassignments(BitSet pending) {
        int[] running = pending.stream()
                .filter(this::isReassigning)
                .limit(MoveSlots.MAX_ACTIVE)
                .toArray();
        for (int index : running) {
            pending.clear(index);
            advance(index);
        }
    }

    private boolean isReassigning(int index) {
        return now.assignment(moves.get(index).partition()).isReassigning();
    }

    /** Advances a move that is prepared, started or adopted. */
    private void advance(int index) {
        Move move = moves.get(index);
        MoveState state = MoveState.of(move, now, head.accepted());
        Assignment assignment = now.assignment(move.partition());
        boolean isCancelled = head.command() == Command.CANCEL;
        boolean isDiverted = !isCancelled
                && last.started().contains(index)
                && !assignment.target().equals(move.to());
        boolean awaitsNewTarget =
                assignment.isReassigning() && (state instanceof MoveState.Ready || state instanceof MoveState.Blocked);
        if (state instanceof MoveState.Blocked(String reason) && MoveState.isUnreadable(move.partition(), now)) {
            hold(index, reason);
        } else if (isDiverted && assignment.replicas().hasSameIds(move.from()) && !now.lacksSpareFor(move.to())) {
            handle(index, new MoveState.Skipped("another client has cancelled it"));
        } else if (isDiverted && awaitsNewTarget) {
            handle(index, MoveState.takenByOther(assignment));
        } else if (isCancelled
                && assignment.isReassigning()
                && (awaitsNewTarget || state instanceof MoveState.Running)) {
            cancel(index);
        } else if (mustKeepThrottle(index)) {
            awaitReassignment(index, assignment);
        } else if (!(state instanceof MoveState.Ready)) {
            handle(index, state);
        } else if (head.command() == Command.RUN) {
            // The previous term may have removed the move's throttle, and ended before it could store its progress.
            boolean isThrottled = number > 0 && last.prepared().contains(index);
            Runnable next = isThrottled ? () -> begin(index) : () -> prepare(index);
            slots.obstacle(move).ifPresentOrElse(reason -> postpone(index, reason), next);
        } else if (awaitsNewTarget) {
            postpone(index, MoveSlots.WAITS_FOR_TURN);
        }
    }

    /**
     * Whether the move must wait for a reassignment of the replaced plan instead of being skipped. That reassignment
     * copies again if its offline broker returns before the move has changed the target. Skipping the move would let
     * the copy run without a throttle.
     */
    private boolean mustKeepThrottle(int index) {
        PlanProgress stored = now.operations().progress();
        boolean replacesOpenPlan = !stored.planId().equals(head.id())
                && !stored.equals(PlanProgress.NONE)
                && !stored.status().phase().hasEnded();
        return (replacesOpenPlan || last.prepared().contains(index))
                && !isCancellationForced()
                && MoveState.meetsRunningCopy(moves.get(index), now);
    }

    private void awaitReassignment(int index, Assignment assignment) {
        postpone(index, "it waits for the end of the reassignment to " + assignment.target());
        if (now.state(moves.get(index).partition()).hasLeader()) {
            report.advanced();
        }
    }

    private boolean isCancellationForced() {
        return head.command() == Command.CANCEL && head.accepted().contains(PlanHead.Risk.REFUSED_WRITES);
    }

    /**
     * Lets a move wait. If the move is to replace a stuck reassignment, it keeps its throttle, because that
     * reassignment may still be copying.
     */
    private void postpone(int index, String reason) {
        if (isReassigning(index) && prepared.size() < MoveSlots.MAX_ACTIVE) {
            prepared.add(index);
        }
        report.waiting(moves.get(index), reason);
    }

    /**
     * Holds a move whose znode cannot be parsed. Brokers may be copying, so the move keeps its throttle until the znode
     * is repaired, or a cancellation is forced.
     */
    private void hold(int index, String reason) {
        if (isCancellationForced()) {
            report.note(moves.get(index).partition() + " is left as it is, because " + reason + ".");
        } else if (last.started().contains(index)) {
            keepRunning(index, Optional.of(reason));
        } else {
            prepared.add(index);
            report.waiting(moves.get(index), reason);
        }
    }

    /** Offers the moves of under-replicated partitions first, smallest ISR first, and then all other moves. */
    private void offerEndangeredFirst(BitSet pending) {
        BitSet endangered = new BitSet();
        for (int index = pending.nextSetBit(0); index >= 0; index = pending.nextSetBit(index + 1)) {
            if (isrSize(index) < moves.get(index).from().size()) {
                endangered.set(index);
            }
        }
        pending.andNot(endangered);
        examined(endangered).stream()
                .boxed()
                .sorted(Comparator.comparingInt(this::isrSize))
                .forEach(this::offer);
        offerBySize(examined(pending));
    }

    /**
     * Returns the waiting moves that this step examines. If there are too many, each step takes a different part, so
     * that blocked moves do not hide the others.
     */
    private BitSet examined(BitSet waiting) {
        int count = waiting.cardinality();
        if (count <= MAX_EXAMINED) {
            return waiting;
        }
        BitSet part = new BitSet();
        waiting.stream()
                .skip(number % Math.ceilDiv(count, MAX_EXAMINED) * MAX_EXAMINED)
                .limit(MAX_EXAMINED)
                .forEach(part::set);
        waiting.andNot(part);
        report.waiting(moves.get(waiting.nextSetBit(0)), MoveSlots.WAITS_FOR_TURN, waiting.cardinality());
        return part;
    }

    /**
     * A small move takes a few steps however little it copies, so a series of small moves would leave the rate unused.
     * Each broker first gets the large moves that use its rate, and the small ones pass through its other slots
     * meanwhile. Among large moves and among small moves, the plan's order holds.
     */
    private void offerBySize(BitSet pending) {
        for (int index = pending.nextSetBit(0); index >= 0; index = pending.nextSetBit(index + 1)) {
            if (slots.usesIdleRate(moves.get(index))) {
                pending.clear(index);
                offer(index);
            }
        }
        pending.stream().filter(index -> !MoveSlots.isLarge(moves.get(index))).forEach(this::offer);
        pending.stream().filter(index -> MoveSlots.isLarge(moves.get(index))).forEach(this::offer);
    }

    private int isrSize(int index) {
        return now.state(moves.get(index).partition()).isr().size();
    }

    /**
     * Prepares a move if the limits allow it. The limits are checked first, as that is cheaper and decides for most
     * moves of a large plan.
     */
    private void offer(int index) {
        Move move = moves.get(index);
        boolean copies = !move.from().containsAll(move.to());
        boolean hasTurn = copies ? slots.hasTurn(move) && slots.mayThrottle(move) : begunWithoutCopy < MAX_WITHOUT_COPY;
        if (!hasTurn) {
            report.waiting(move, MoveSlots.WAITS_FOR_TURN);
            return;
        }
        MoveState state = MoveState.of(move, now, head.accepted());
        if (!(state instanceof MoveState.Ready)) {
            handle(index, state);
        } else if (copies) {
            slots.obstacle(move).ifPresentOrElse(reason -> report.waiting(move, reason), () -> prepare(index));
        } else {
            begin(index);
            // A move that waits for a repair must not use up the turns of the others.
            begunWithoutCopy += damageObstacle(move).isEmpty() ? 1 : 0;
        }
    }

    private void handle(int index, MoveState state) {
        Move move = moves.get(index);
        switch (state) {
            case MoveState.Done done -> {
                settled.set(index);
                report.done(
                        move, last.started().contains(index) || last.prepared().contains(index));
            }
            case MoveState.Skipped(String reason) -> {
                settled.set(index);
                report.skipped(move, reason);
                builder.warnOfPartition("plan " + head.id() + " skips the move of " + move.partition() + " to "
                        + move.to() + ": " + reason);
            }
            case MoveState.Running(Optional<String> obstacle) -> keepRunning(index, obstacle);
            case MoveState.Blocked(String reason) -> postpone(index, reason);
            case MoveState.Ready ready ->
                throw new IllegalArgumentException("the caller decides whether a ready move begins");
        }
    }

    private void prepare(int index) {
        prepared.add(index);
        slots.prepare(moves.get(index));
        report.advanced();
        report.waiting(moves.get(index), MoveSlots.WAITS_FOR_TURN);
    }

    private void begin(int index) {
        Move move = moves.get(index);
        Optional<String> obstacle = damageObstacle(move);
        if (obstacle.isPresent()) {
            postpone(index, obstacle.get());
            return;
        }
        Outcome outcome = reassigner.alter(move.partition(), Optional.of(move.to()));
        if (outcome.isOk()) {
            keepRunning(index, Optional.empty());
        } else {
            postpone(index, outcome.message());
        }
    }

    private Optional<String> damageObstacle(Move move) {
        return SoundCopies.whyNotKeepOnly(move.partition(), move.to(), now, readings);
    }

    private void keepRunning(int index, Optional<String> obstacle) {
        started.add(index);
        slots.take(moves.get(index));
        report.running(moves.get(index), obstacle);
    }

    private void cancel(int index) {
        switch (new MoveCancellation(now, head, readings, reassigner)
                .cancel(moves.get(index).partition())) {
            case MoveCancellation.Ended(Optional<String> note) -> {
                note.ifPresent(report::note);
                reverted.add(index);
                report.advanced();
            }
            case MoveCancellation.Continues(Optional<String> obstacle) -> keepRunning(index, obstacle);
        }
    }

    /** Hands the moved partitions to their preferred leaders, and returns how many still had another leader. */
    private int electPreferredLeaders() {
        List<PartitionId> moving = moves.stream()
                .filter(move ->
                        now.state(move.partition()).leader() != move.to().get(0)
                                && MoveState.of(move, now) instanceof MoveState.Done)
                .map(Move::partition)
                .filter(partition -> !readings.unfit().contains(partition))
                .filter(partition -> Elections.preferred(now, partition, now.assignment(partition))
                        .isPresent())
                .sorted()
                .toList();
        Handovers.begin(builder, settings, Handover.Duty.PLAN, moving);
        return moving.size();
    }

    /**
     * Sets the plan's throttles. Doing so in every step restores throttles that another tool has cleared. Rates stay on
     * all brokers that the plan still names, so that their configurations do not change with each move.
     */
    private void throttle(Phase phase) {
        if (head.bytesPerSecond().isPresent() && !isIdle() && !phase.hasEnded()) {
            List<Move> active = Stream.of(prepared, started, reverted)
                    .flatMap(Set::stream)
                    .sorted()
                    .map(moves::get)
                    .map(this::withRunningCopies)
                    .toList();
            Set<Integer> brokers = new TreeSet<>(report.copyingBrokers());
            active.stream()
                    .filter(move -> !move.added().isEmpty())
                    .forEach(move -> brokers.addAll(move.from().union(move.to()).toList()));
            builder.setThrottles(
                    Throttles.of(active, brokers, head.bytesPerSecond().getAsLong()));
        } else if (now.operations().ownsThrottles()) {
            builder.setThrottles(Throttles.NONE);
        }
    }

    /**
     * Adds the replicas that the partition's current reassignment is copying, since they continue until the move
     * changes the target.
     */
    private Move withRunningCopies(Move move) {
        Replicas copying = now.assignment(move.partition()).adding().filter(now::isLive);
        return new Move(move.partition(), move.topicId(), move.from(), move.to().union(copying), move.bytes());
    }
}
