package io.regent.controller.election;

import static io.regent.common.Invariant.check;

import io.regent.common.AttemptLimit;
import io.regent.controller.core.decision.Term;
import io.regent.controller.election.ElectionEvent.Timer;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.StoreEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node races for {@code /controller}, and tracks which node holds it.
 *
 * <ul>
 *   <li>A node that lacks the controller role or is reported as silent never starts an election. If it finds the
 *       controller dead, it only deletes {@code /controller}, as does a node that is disqualified or misses most
 *       brokers.
 *   <li>Being unfit delays a node's election for a vacant {@code /controller}, but does not prevent it. A poor
 *       controller is better than none.
 *   <li>Only a preferred node replaces a working controller. It must reach half of the brokers and have no errors in
 *       its fitness, and {@link #MAX_TAKEOVERS} limits how often it tries. While a command nominates a node, that node
 *       is the only preferred one.
 *   <li>The holder that this class tracks may be out of date. ZooKeeper alone decides an election.
 * </ul>
 */
public final class Candidate {

    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    static final String REPORTED_SILENT = "most other nodes get no responses from it";

    /**
     * How long a silent node that has won an election may keep {@code /controller}. It limits the rate of elections.
     */
    public static final long SILENT_WINNER_MS = 1_000;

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

    /** A preferred node that has taken over this often within {@link #TAKEOVERS_WINDOW_MS} waits before the next. */
    public static final int MAX_TAKEOVERS = 5;

    public static final long TAKEOVERS_WINDOW_MS = 60_000;

    private final NodeSettings settings;
    private final CurrentRole role;
    private final TermTimeline timeline;
    private final BrokerReachability reachability;
    private final NodeFitness fitness;
    private final AttemptLimit takeovers = new AttemptLimit(MAX_TAKEOVERS, TAKEOVERS_WINDOW_MS);

    /** For each node whose latest death has cost it {@code /controller}, the highest controller epoch known then. */
    private final Map<Integer, Integer> removedInEpoch = new HashMap<>();

    private StoreEvent.ControllerObserved znode = new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false);
    private StoreEvent.PreferredControllersObserved preferred = new StoreEvent.PreferredControllersObserved(Set.of());
    private long failures;
    private long lastFailureMs;
    private boolean unreachabilityLogged;

    Candidate(
            NodeSettings settings,
            CurrentRole role,
            TermTimeline timeline,
            BrokerReachability reachability,
            NodeFitness fitness) {
        this.settings = settings;
        this.role = role;
        this.timeline = timeline;
        this.reachability = reachability;
        this.fitness = fitness;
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
        Optional<String> unfit = reachability.missesMost(step)
                ? Optional.of(reachability.describe(step))
                : fitness.disqualification()
                        .or(step.peers().cuts()::reasonToYield)
                        .or(() -> reasonToYieldToNominee(step));
        if (unfit.isPresent() && !step.peers().isThisNodeSuspected()) {
            runAfterOthers(unfit.get(), step);
        } else {
            race(new ElectionEffect.RunForController(), step);
        }
    }

    /** Kafka's broker cannot take over, and would rarely win an open election against Regent's nodes. */
    private Optional<String> reasonToYieldToNominee(ElectionStep step) {
        if (!preferred.areNominated()) {
            return Optional.empty();
        }
        return step.peers().registered().stream()
                .filter(broker -> broker.tag().isEmpty() && preferred.nodeIds().contains(broker.id()))
                .findFirst()
                .map(broker -> "a command moves the controller to broker " + broker.id());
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
            unreachabilityLogged = false;
            znode = new StoreEvent.ControllerObserved(true, OptionalInt.of(settings.nodeId()), true);
            return true;
        }
        step.add(new ElectionEffect.Resign(term));
        if (isWanted) {
            run(step);
        }
        return false;
    }

    void lost(OptionalInt winner, int knownEpoch, ElectionStep step) {
        if (!(role.get() instanceof Role.Contender)) {
            return;
        }
        znode = new StoreEvent.ControllerObserved(true, winner, false);
        timeline.follows(winner);
        role.enter(new Role.Following());
        if (follows(settings.nodeId())) {
            // The znode is left over from an earlier session of this node (KAFKA-13407). The store deletes it once the
            // node id is surely ours.
            backOff(step);
            return;
        }
        failures = 0;
        for (PeerWatch.Dead dead : step.peers().dead()) {
            // A node that has won since its removal is evidently running. And a node that reaches few brokers cannot
            // tell a dead controller from its own network failure.
            boolean hasWonSince = removedInEpoch.getOrDefault(dead.brokerId(), knownEpoch) < knownEpoch;
            if (follows(dead.brokerId()) && !hasWonSince && !reachability.missesMost(step)) {
                recordRemoval(dead, knownEpoch);
                step.add(new ElectionEffect.RemoveDeadController(dead.brokerId()));
            }
        }
        reviewController(knownEpoch, step);
    }

    void failed(String reason, ElectionStep step) {
        if (role.get() instanceof Role.Contender) {
            LOG.warn("[Controller id={}] the election failed and will be retried: {}", settings.nodeId(), reason);
            runAfterBackoff(step);
        }
    }

    void controllerObserved(StoreEvent.ControllerObserved observed, int knownEpoch, ElectionStep step) {
        StoreEvent.ControllerObserved before = znode;
        znode = observed;
        if (role.get() instanceof Role.Standby && (!observed.exists() || observed.ours())) {
            if (before.exists() && !observed.exists()) {
                timeline.vacant(before.owner());
            }
            run(step);
        } else {
            reviewController(knownEpoch, step);
        }
    }

    /** A silent node can win a race. Regent's nodes then resign by themselves, but Apache Kafka's must be replaced. */
    private void reviewController(int knownEpoch, ElectionStep step) {
        controllerId().ifPresent(id -> {
            if (step.peers().silenceOf(id).isPresent()) {
                step.after(SILENT_WINNER_MS, role.whileItLasts(new ElectionEvent.SilentWinnerDue(id, knownEpoch)));
            }
        });
        takeOverIfPreferred(step);
    }

    /** Acts on a new verdict against another node, unless that node has registered again. */
    void died(PeerWatch.Dead dead, int knownEpoch, ElectionStep step) {
        if (dead.sign() != PeerWatch.Sign.SILENCE) {
            removedInEpoch.remove(dead.brokerId());
        }
        if (step.peers().isOfLastRegistration(dead)) {
            replaceIfController(dead, knownEpoch, step);
        }
    }

    /** A node that may not race, or should let others go first, only deletes the dead node's {@code /controller}. */
    void replaceIfController(PeerWatch.Dead dead, int knownEpoch, ElectionStep step) {
        if (!follows(dead.brokerId())) {
            return;
        }
        recordRemoval(dead, knownEpoch);
        if (settings.candidacy() == Candidacy.NEVER
                || step.peers().isThisNodeSuspected()
                || reachability.missesMost(step)
                || fitness.disqualification().isPresent()) {
            step.add(new ElectionEffect.RemoveDeadController(dead.brokerId()));
        } else {
            race(new ElectionEffect.ReplaceDeadController(dead.brokerId()), step);
        }
    }

    private void recordRemoval(PeerWatch.Dead dead, int knownEpoch) {
        timeline.replacesController(dead);
        removedInEpoch.put(dead.brokerId(), knownEpoch);
    }

    /** The witnesses' verdict against this node has ended. */
    void heardAgain(ElectionStep step) {
        if (role.get() instanceof Role.Abstaining) {
            run(step);
        } else {
            takeOverIfPreferred(step);
        }
    }

    /** The last reports of a verdict that is being withdrawn look like a cut. The wait for that cut ends with them. */
    void reportsChanged(ElectionStep step) {
        boolean yieldsForCut = role.get() instanceof Role.Waiting waiting && waiting.yieldsForCut();
        if (yieldsForCut && step.peers().cuts().reasonToYield().isEmpty()) {
            run(step);
        } else {
            takeOverIfPreferred(step);
        }
    }

    /** The nodes to which this one gives a head start may be the dead ones. */
    void peersFailedToObject(ElectionStep step) {
        if (role.get() instanceof Role.Waiting
                && step.peers().dead().size() == step.peers().nodes().size() - 1) {
            run(step);
        }
    }

    void preferred(StoreEvent.PreferredControllersObserved observed, ElectionStep step) {
        preferred = observed;
        takeOverIfPreferred(step);
    }

    /** A node must have seen its own entry, or another preferred node might not know it, and take the role back. */
    private boolean isPreferredTo(OptionalInt owner) {
        boolean isEligible = preferred.areNominated()
                ? settings.candidacy() != Candidacy.NEVER
                : settings.candidacy() == Candidacy.PREFERRED;
        boolean isListed = isEligible && preferred.nodeIds().contains(settings.nodeId());
        return isListed && owner.isPresent() && !preferred.nodeIds().contains(owner.getAsInt());
    }

    /**
     * Takes {@code /controller} over if this node is preferred and the controller is not. This check runs again after
     * each lost race, survey, registration and report.
     */
    void takeOverIfPreferred(ElectionStep step) {
        OptionalInt owner = controllerId();
        if (!(role.get() instanceof Role.Following) || step.peers().isThisNodeSuspected() || !isPreferredTo(owner)) {
            return;
        }
        // Leaders could not send their requests to a controller that advertises a wrong address.
        boolean unfit = fitness.hasErrors(step)
                || fitness.missesOwnBroker(step)
                || step.peers().cuts().reasonToYield().isPresent();
        if (!reachability.reachesHalf(step) || !fitness.isKnown(step)) {
            if (reachability.missesMost(step) && !unreachabilityLogged) {
                unreachabilityLogged = true;
                timeline.yieldsToOthers(reachability.describe(step));
            }
            step.afterUnlessPending(BrokerReachability.FIRST_CHECK_MS, Timer.TAKEOVER_CHECK);
        } else if (!unfit) {
            long waitMs = takeovers.waitMs(step.nowMs());
            timeline.takesOver(owner, waitMs);
            if (takeovers.tryAcquire(step.nowMs())) {
                race(new ElectionEffect.TakeOverFrom(owner.getAsInt()), step);
            } else {
                step.after(waitMs, role.whileItLasts(Timer.TAKEOVER_LIMIT));
            }
        }
    }
}
