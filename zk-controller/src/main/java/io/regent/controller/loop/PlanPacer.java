package io.regent.controller.loop;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Handover;
import io.regent.controller.port.LoopPorts;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the core takes the next step of a plan, and gathers the inputs of that step. The pacer does nothing
 * while there is no plan. Used by the loop only, for one term.
 */
final class PlanPacer {
    private static final Logger LOG = LoggerFactory.getLogger(PlanPacer.class);

    /**
     * The pause between two steps. It is long enough for brokers to read the throttles of the moves that begin next.
     */
    static final long STEP_MS = 250;

    /** The interval between two queries of the brokers' disks. */
    static final long QUERY_MS = 1_000;

    private final Term term;
    private final LoopPorts ports;
    private final Delays delays;
    private final Consumer<Event> events;
    private final HandoverPacer handovers;

    /** The image after the last durable decision. */
    private ClusterImage image = ClusterImage.EMPTY;

    /** The plan whose moves were requested last. */
    private String planId = "";

    private Optional<List<Move>> moves = Optional.empty();
    private PlanMonitor monitor = new PlanMonitor();

    /**
     * The responses that are awaited or not taken yet, by broker. They complete on other threads, so they are polled.
     */
    private final SortedMap<Integer, CompletableFuture<BrokerDisks>> queries = new TreeMap<>();

    /** The brokers whose first query for this plan has not ended. */
    private final Set<Integer> unheard = new HashSet<>();

    private long nextQueryMs;
    private long steps;
    private boolean isStepPending;

    PlanPacer(Term term, LoopPorts ports, Delays delays, HandoverPacer handovers, Consumer<Event> events) {
        this.handovers = handovers;
        this.term = term;
        this.ports = ports;
        this.delays = delays;
        this.events = events;
    }

    /** The decision on this event is durable. */
    void durable(Event event, Decision decision) {
        image = decision.image();
        isStepPending &= !(event instanceof Event.PlanStepDue || event instanceof Event.ThrottlesLeftOver);
        if (event instanceof Event.ProposalsAnswered answered && answered.rest().cause() == Handover.Duty.PLAN) {
            answered.refused().forEach(proposal -> monitor.markUnfit(proposal.partition()));
        }
        logPhase(decision);
        if (image.operations().openPlan().isPresent()) {
            monitor.decided(decision, ports.timers().nowMs());
        }
        proceed();
    }

    /** @param read the plan's moves; empty if they cannot be read */
    void movesRead(String id, List<Move> read) {
        if (id.equals(planId)) {
            moves = Optional.of(read);
            queryDisks();
            unheard.addAll(queries.keySet());
            proceed();
        }
    }

    private void proceed() {
        Optional<PlanHead> head = image.operations().openPlan();
        String open = head.map(PlanHead::id).orElse("");
        if (!open.equals(planId)) {
            planId = open;
            moves = Optional.empty();
            monitor = new PlanMonitor();
            queries.clear();
            head.ifPresent(this::begin);
        }
        if (!isStepPending
                && (moves.isPresent() || (head.isEmpty() && image.operations().ownsThrottles()))) {
            isStepPending = true;
            delays.after(STEP_MS, this::step);
        }
    }

    private void begin(PlanHead head) {
        LOG.info(
                "[{}] executing plan {}: {} moves, of which {} are done",
                term,
                head.id(),
                head.moveCount(),
                image.operations().progress().of(head).status().done());
        ports.store().readMoves(term, head);
    }

    private void step() {
        if (handovers.isOpen(Handover.Duty.PLAN)
                && image.operations()
                        .openPlan()
                        .filter(this::continuesUnchanged)
                        .isPresent()) {
            // Only the plan's leaders remain to be moved, and a step would just list them again.
            delays.after(STEP_MS, this::step);
            return;
        }
        long nowMs = ports.timers().nowMs();
        takeResponses();
        if (moves.isPresent() && nowMs - nextQueryMs >= 0) {
            queryDisks();
        }
        events.accept(
                moves.<Event>map(all -> new Event.PlanStepDue(planId, all, monitor.readings(nowMs, unheard), steps++))
                        .orElseGet(Event.ThrottlesLeftOver::new));
    }

    private boolean continuesUnchanged(PlanHead head) {
        return head.command() == PlanHead.Command.RUN
                && image.operations().progress().of(head).settled().cardinality() == head.moveCount();
    }

    private void takeResponses() {
        queries.entrySet().removeIf(query -> {
            Future.State state = query.getValue().state();
            if (state == Future.State.SUCCESS) {
                monitor.reported(query.getKey(), query.getValue().resultNow());
            }
            return state != Future.State.RUNNING;
        });
        unheard.retainAll(queries.keySet());
    }

    /** Brokers without a move in progress are asked too, for their free space. */
    private void queryDisks() {
        nextQueryMs = ports.timers().nowMs() + QUERY_MS;
        List<Move> all = moves.orElseThrow();
        PlanProgress progress =
                image.operations().progress().of(image.operations().openPlan().orElseThrow());
        List<Move> active = Stream.concat(progress.prepared().stream(), progress.started().stream())
                .filter(index -> index < all.size())
                .map(all::get)
                .toList();
        for (BrokerRegistration broker : image.brokers().values()) {
            List<PartitionId> partitions = active.stream()
                    .filter(move ->
                            move.from().contains(broker.id()) || move.to().contains(broker.id()))
                    .map(Move::partition)
                    .toList();
            queries.computeIfAbsent(broker.id(), id -> ports.link().disks(broker, Optional.of(partitions)));
        }
    }

    private void logPhase(Decision decision) {
        PlanProgress before = decision.delta().before().operations().progress();
        PlanProgress after = image.operations().progress();
        boolean isNew = !before.planId().equals(after.planId());
        if (after.status().phase()
                != (isNew ? PlanStatus.Phase.RUNNING : before.status().phase())) {
            LOG.info(
                    "[{}] plan {} is {}: {} moves are done, {} skipped",
                    term,
                    after.planId(),
                    after.status().phase().name().toLowerCase(Locale.ROOT),
                    after.status().done(),
                    after.status().skipped());
        }
    }
}
