package io.regent.controller.loop;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Handover;
import io.regent.controller.core.leadership.HandoverResponses;
import io.regent.controller.port.Timers;
import io.regent.metadata.ClusterImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the core takes the next step of a {@link Handover}. Used by the loop only, for one term.
 *
 * <p>Handovers take turns. A turn first waits for the {@link Receivers}. If nothing remains, the handover then ends and
 * its requests get their responses. Otherwise one step joins the term's events, and the turn lasts until that step is
 * durable and announced. So at most one step is ever ahead of a failure.
 *
 * <p>Nothing is stored. The next term finds marks, plans and the election znode in ZooKeeper, and brokers repeat their
 * requests. The broker that has received a client's ElectLeaders repeats that too.
 */
final class HandoverPacer {
    private static final Logger LOG = LoggerFactory.getLogger(HandoverPacer.class);

    /** The interval at which standbys, and the leaders on brokers in maintenance, are checked again. */
    static final long RECHECK_MS = 50;

    /** While more handovers than this are open, each moves all its partitions in its next turns. */
    private static final int MAX_PACED = 1_000;

    private final Term term;
    private final Timers timers;
    private final Delays delays;
    private final Receivers receivers;
    private final Consumer<Event> events;
    private final Map<Handover.Cause, Job> open = new HashMap<>();
    private final Deque<Job> turns = new ArrayDeque<>();

    /** The handover whose turn it is; null between turns. */
    private Job current;

    /** The image after the last durable decision. */
    private ClusterImage image = ClusterImage.EMPTY;

    private boolean isMaintenanceCheckPending;

    private static final class Job {
        private final long sinceMs;
        private final HandoverLimits limits;
        private final List<Runnable> responses = new ArrayList<>();
        private Handover rest;
        private int total;

        /** Whether {@link #rest} was replaced during the turn, so that the turn's result is outdated. */
        private boolean isReplaced;

        private boolean hasLoggedWait;

        Job(HandoverLimits limits, long sinceMs) {
            this.sinceMs = sinceMs;
            this.limits = limits;
        }
    }

    HandoverPacer(Term term, Timers timers, Delays delays, Receivers receivers, Consumer<Event> events) {
        this.term = term;
        this.timers = timers;
        this.delays = delays;
        this.receivers = receivers;
        this.events = events;
    }

    /**
     * The decision on this event is durable and announced.
     *
     * @param client receives the response, if the event is a request that has begun a handover
     */
    void durable(Event event, Decision decision, Consumer<ControllerResponse> client) {
        image = decision.image();
        Optional<Handover> handover = decision.followUps().handover();
        if (event instanceof Event.HandoverStepDue step) {
            stepTaken(step, handover.orElseThrow());
            return;
        }
        if (handover.isPresent()) {
            Job job = add(handover.get());
            decision.response().ifPresent(planned -> respondLater(job, planned, client));
            nextTurn();
        }
        if (decision.beginsTerm() || !decision.delta().isEmpty() || event instanceof Event.AvoidedBrokersObserved) {
            checkMaintenanceSoon();
        }
    }

    /** Whether a handover with this cause has not ended. */
    boolean isOpen(Handover.Cause cause) {
        return open.containsKey(cause);
    }

    private Job add(Handover handover) {
        Job job = open.get(handover.cause());
        if (job == null) {
            job = new Job(HandoverLimits.of(handover.cause(), image), timers.nowMs());
            open.put(handover.cause(), job);
            turns.add(job);
            if (handover.size() > 0) {
                LOG.info("[{}] handing over {} partitions in steps", term, handover.size());
            }
        }
        job.rest = handover;
        job.total = Math.max(job.total, handover.size());
        job.isReplaced = true;
        return job;
    }

    private void respondLater(Job job, ControllerResponse planned, Consumer<ControllerResponse> client) {
        job.responses.add(() -> client.accept(HandoverResponses.of(planned, job.rest, image)));
        // All requests of a job have the same limit, so their timers fire in the order of the list.
        delays.after(job.limits.responseMs(), () -> {
            if (!job.responses.isEmpty()) {
                job.responses.removeFirst().run();
            }
        });
    }

    private void nextTurn() {
        if (current == null && !turns.isEmpty()) {
            current = turns.remove();
            current.isReplaced = false;
            receivers.await(current.rest.brokers(), !current.rest.coordinators().isEmpty(), this::receiversResponded);
        }
    }

    private void receiversResponded(Set<Integer> unready) {
        Job job = current;
        if (job.isReplaced) {
            turns.add(job);
            endTurn();
        } else if (job.rest.size() == 0) {
            open.remove(job.rest.cause());
            job.responses.forEach(Runnable::run);
            job.responses.clear();
            endTurn();
        } else {
            long elapsedMs = open.size() > MAX_PACED ? HandoverLimits.LONGEST_MS : timers.nowMs() - job.sinceMs;
            events.accept(new Event.HandoverStepDue(
                    job.rest,
                    job.limits.overdue(job.total, job.rest.size(), elapsedMs),
                    elapsedMs < job.limits.standbyMs() ? unready : Set.of(),
                    receivers.late()));
        }
    }

    private void stepTaken(Event.HandoverStepDue step, Handover rest) {
        Job job = current;
        if (!job.isReplaced) {
            job.rest = rest;
        }
        if (rest.size() < step.handover().size()) {
            turns.add(job);
        } else {
            if (!job.hasLoggedWait) {
                job.hasLoggedWait = true;
                LOG.info(
                        "[{}] {} partitions keep their roles until the brokers {} have responded and read the coordinators' logs",
                        term,
                        rest.size(),
                        step.unready());
            }
            delays.after(RECHECK_MS, () -> {
                turns.add(job);
                nextTurn();
            });
        }
        endTurn();
    }

    private void endTurn() {
        current = null;
        if (!turns.isEmpty()) {
            // The timer keeps a long series of turns that end at once from overflowing the stack.
            delays.after(0, this::nextTurn);
        }
    }

    /** A broker in maintenance may have become a leader, or one of its partitions may have gained a successor. */
    private void checkMaintenanceSoon() {
        if (isMaintenanceCheckPending || image.marks().maintenance().isEmpty()) {
            return;
        }
        isMaintenanceCheckPending = true;
        delays.after(RECHECK_MS, () -> {
            isMaintenanceCheckPending = false;
            if (isOpen(Handover.Duty.MAINTENANCE)) {
                checkMaintenanceSoon();
            } else {
                events.accept(new Event.HandoverDue());
            }
        });
    }
}
