package io.regent.controller.election;

import static io.regent.common.Invariant.check;

import io.regent.controller.core.decision.Term;
import io.regent.controller.election.ElectionEvent.Timer;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.StoreEvent;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's races for {@code /controller}, and tracks which node holds it. It races for a vacant znode by
 * itself; {@link Replacement} and {@link Preference} decide on the races against a holder.
 *
 * <ul>
 *   <li>A node that lacks the controller role or is reported as silent never starts an election.
 *   <li>A {@link HeadStart} for others delays a node's election, but does not prevent it. A poor controller is better
 *       than none.
 *   <li>The holder that this class tracks may be out of date. ZooKeeper alone decides an election.
 * </ul>
 */
public final class Candidate {

    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    static final String REPORTED_SILENT = "most other nodes get no responses from it";

    /**
     * The first delay after a failure. It is long enough for another node to notice that {@code /controller} is gone
     * and create it.
     */
    public static final long FIRST_BACKOFF_MS = 50;

    /**
     * The longest delay after a failure. It bounds how long a cluster stays without a controller once the cause has
     * gone.
     */
    public static final long MAX_BACKOFF_MS = 5_000;

    /** After this time without a failure the back-off starts over. */
    private static final long BACKOFF_RESET_MS = 30_000;

    /**
     * The delays after failed terms or elections. They keep this node from spinning, and let a healthy node be elected.
     */
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(FIRST_BACKOFF_MS, 2, MAX_BACKOFF_MS, 0);

    private final NodeSettings settings;
    private final CurrentRole role;
    private final TermTimeline timeline;
    private final HeadStart headStart;

    private StoreEvent.ControllerObserved znode = new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false);
    private long failures;
    private long lastFailureMs;

    Candidate(NodeSettings settings, CurrentRole role, TermTimeline timeline, HeadStart headStart) {
        this.settings = settings;
        this.role = role;
        this.timeline = timeline;
        this.headStart = headStart;
    }

    OptionalInt controllerId() {
        return znode.owner();
    }

    boolean follows(int nodeId) {
        return role.get() instanceof Role.Standby && controllerId().equals(OptionalInt.of(nodeId));
    }

    /** Races now, or after others if this node cannot serve the brokers, or never if it lacks the controller role. */
    void run(ElectionStep step) {
        if (settings.candidacy() == Candidacy.NEVER) {
            role.enter(new Role.Following());
            return;
        }
        Optional<String> reason = headStart.reason(step);
        if (reason.isPresent() && !step.peers().isThisNodeSuspected()) {
            runAfterOthers(reason.get(), step);
        } else {
            race(new ElectionEffect.RunForController(), step);
        }
    }

    void runAfterOthers(String reason, ElectionStep step) {
        timeline.yieldsToOthers(reason);
        role.enter(new Role.Waiting(step.peers().cuts().reasonToYield().isPresent()));
        step.after(BrokerReachability.HEAD_START_MS, role.whileItLasts(Timer.HEAD_START));
    }

    void runAfterBackoff(ElectionStep step) {
        role.enter(new Role.Waiting(false));
        backOff(step);
    }

    private void backOff(ElectionStep step) {
        if (step.nowMs() - lastFailureMs > BACKOFF_RESET_MS) {
            failures = 0;
        }
        lastFailureMs = step.nowMs();
        step.after(BACKOFF.backoff(failures++), role.whileItLasts(Timer.BACKOFF));
    }

    void race(ElectionEffect.Race race, ElectionStep step) {
        check(settings.candidacy() != Candidacy.NEVER, "a node without the controller role races");
        if (step.peers().isThisNodeSuspected()) {
            timeline.yieldsToOthers(REPORTED_SILENT);
            role.enter(new Role.Abstaining());
        } else {
            role.enter(new Role.Racing());
            step.add(race);
        }
    }

    /** Whether this node may begin the term that it has won. Otherwise it resigns at once. */
    boolean accepts(Term term, ElectionStep step) {
        boolean isWanted = role.get() instanceof Role.Contender;
        if (isWanted && !step.peers().isThisNodeSuspected()) {
            znode = new StoreEvent.ControllerObserved(true, OptionalInt.of(settings.nodeId()), true);
            return true;
        }
        step.add(new ElectionEffect.Resign(term));
        if (isWanted) {
            run(step);
        }
        return false;
    }

    /** Follows the winner of a race. Returns false if the outcome is late, or the znode names this node itself. */
    boolean lost(OptionalInt winner, ElectionStep step) {
        if (!(role.get() instanceof Role.Contender)) {
            return false;
        }
        znode = new StoreEvent.ControllerObserved(true, winner, false);
        timeline.follows(winner);
        role.enter(new Role.Following());
        if (follows(settings.nodeId())) {
            // The znode is left over from an earlier session of this node (KAFKA-13407). The store deletes it once the
            // node id is surely ours.
            backOff(step);
            return false;
        }
        failures = 0;
        return true;
    }

    void failed(String reason, ElectionStep step) {
        if (role.get() instanceof Role.Contender) {
            LOG.warn("[Controller id={}] the election failed and will be retried: {}", settings.nodeId(), reason);
            runAfterBackoff(step);
        }
    }

    /** Records the holder, and runs if the znode is vacant or left over from this node. Returns whether it has run. */
    boolean runIfVacant(StoreEvent.ControllerObserved observed, ElectionStep step) {
        StoreEvent.ControllerObserved before = znode;
        znode = observed;
        if (role.get() instanceof Role.Standby && (!observed.exists() || observed.ours())) {
            if (before.exists() && !observed.exists()) {
                timeline.vacant(before.owner());
            }
            run(step);
            return true;
        }
        return false;
    }

    /**
     * Whether this node still leaves a race to a nominated broker of Kafka, although another node has won that race.
     */
    boolean awaitsDecidedRace(ElectionStep step) {
        return role.get() instanceof Role.Waiting
                && headStart.kafkaNominee(step.peers()).isPresent()
                && controllerId().stream().anyMatch(id -> id != settings.nodeId());
    }

    /** The witnesses' verdict against this node has ended. */
    void heardAgain(ElectionStep step) {
        if (role.get() instanceof Role.Abstaining) {
            run(step);
        }
    }

    void reportsChanged(ElectionStep step) {
        if (role.get() instanceof Role.Waiting waiting && HeadStart.hasOutlastedCut(waiting, step.peers())) {
            run(step);
        }
    }

    void peersFailedToObject(ElectionStep step) {
        if (role.get() instanceof Role.Waiting && HeadStart.isForDeadNodes(step.peers())) {
            run(step);
        }
    }
}
