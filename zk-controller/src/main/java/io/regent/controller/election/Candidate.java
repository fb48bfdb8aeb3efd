package io.regent.controller.election;

import io.regent.controller.core.decision.Term;
import io.regent.controller.detect.verdict.PartialCuts;
import io.regent.controller.detect.verdict.Peers;
import io.regent.controller.detect.verdict.SilentNodes;
import io.regent.controller.loop.port.LoopPorts;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.port.StoreEvent;
import io.regent.controller.loop.state.Candidacy;
import io.regent.controller.loop.state.CurrentPhase;
import io.regent.controller.loop.state.LoopPhase;
import io.regent.controller.loop.state.NodeSettings;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node runs for controller, and tracks which node holds {@code /controller}. It has no part in the
 * term that follows a won election; see {@code ControllerLoop}. Used by the loop only.
 *
 * <p>A node that has a session but no term is in one of four states. <i>Waiting</i> for the next election and
 * <i>Running</i> in an election are both {@link LoopPhase#CANDIDATE}. <i>Following</i> another node, and
 * <i>Abstaining</i> because the witnesses report this node as silent, are both {@link LoopPhase#FOLLOWING}. In the
 * transitions below, "run" means {@link #runForController}, which is also the first action in each session:
 *
 * <pre>
 * Run leads to
 *   Following   if the node lacks the controller role
 *   Abstaining  if the node is reported as silent
 *   Waiting     if it misses most brokers, is cut off from one or is disqualified, to give others a head start
 *   Running     otherwise
 *
 * Waiting to
 *   Running     when the head start is over (Abstaining if reported by then)
 *   run         when a back-off or a cut is over, or /controller_epoch is read again
 *
 * Running to
 *   a term      when the election is won
 *   Following   when the election is lost
 *   Waiting     when the election fails, with a growing back-off
 *
 * Following to
 *   run         when /controller is vacant, or is left over from this node
 *   Running     when the controller is found dead or silent
 *   Running     when this node is preferred and the controller is not
 *
 * Abstaining to
 *   run         when the witnesses' verdict ends, or /controller is vacant
 * </pre>
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>A node that lacks the controller role or is reported as silent never starts an election. If it finds the
 *       controller dead, it only deletes {@code /controller}, as does a node that is disqualified or misses most
 *       brokers.
 *   <li>Being unfit delays a node's election for a vacant {@code /controller}, but does not prevent it. A poor
 *       controller is better than none.
 *   <li>Only a preferred node replaces a working controller. It must reach half of the brokers and have no errors in
 *       its fitness, and {@link PreferredTakeover} limits how often it tries.
 *   <li>The holder that this class tracks may be out of date. ZooKeeper alone decides an election.
 * </ul>
 */
public final class Candidate {

    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    public static final String REPORTED_SILENT = "most other nodes get no responses from it";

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

    private final NodeSettings settings;
    private final LoopPorts ports;
    private final CurrentPhase phase;
    private final Peers peers;
    private final SilentNodes silentNodes;
    private final PartialCuts cuts;
    private final TermTimeline timeline;
    private final TermClock clock;
    private final PreferredTakeover takeover;
    private final BrokerReachability reachability;
    private final NodeFitness fitness;

    /**
     * The node that {@code /controller} names; empty if the znode cannot be parsed. Meaningless while {@link #vacant}
     * is true.
     */
    private OptionalInt owner = OptionalInt.empty();
    /** Whether {@code /controller} does not exist. */
    private boolean vacant = true;

    private long failures;
    private long lastFailureMs;

    /** Whether this node has skipped an election because the witnesses report it as silent. */
    private boolean abstained;

    /** Whether this node waits to run because of a cut. */
    private boolean yieldsForCut;

    private boolean reachabilityCheckPending;
    private boolean unreachabilityLogged;

    public Candidate(
            NodeSettings settings,
            LoopPorts ports,
            CurrentPhase phase,
            Peers peers,
            SilentNodes silentNodes,
            PartialCuts cuts,
            TermTimeline timeline,
            TermClock clock,
            BrokerReachability reachability,
            NodeFitness fitness) {
        this.settings = settings;
        this.ports = ports;
        this.phase = phase;
        this.peers = peers;
        this.silentNodes = silentNodes;
        this.cuts = cuts;
        this.timeline = timeline;
        this.clock = clock;
        this.takeover = new PreferredTakeover(settings);
        this.reachability = reachability;
        this.fitness = fitness;
    }

    /** The node that holds {@code /controller}; empty if there is none, or the znode cannot be parsed. */
    public OptionalInt controllerId() {
        return vacant ? OptionalInt.empty() : owner;
    }

    /**
     * Runs for controller now, or after others if this node cannot serve the brokers. Does nothing on a node that never
     * runs.
     */
    public void runForController() {
        if (settings.candidacy() == Candidacy.NEVER) {
            phase.enter(LoopPhase.FOLLOWING);
            return;
        }
        Optional<String> unfit = reachability.missesMost()
                ? Optional.of(reachability.describe())
                : fitness.disqualification().or(cuts::reasonToYield);
        if (unfit.isPresent() && !silentNodes.isThisNodeSuspected()) {
            runAfterOthers(unfit.get());
        } else {
            startElection(ports.store()::runForController);
        }
    }

    /** Runs for controller after other nodes have had time to be elected. */
    public void runAfterOthers(String reason) {
        timeline.yieldsToOthers(reason);
        yieldsForCut = cuts.reasonToYield().isPresent();
        phase.enterCandidateAfter(
                BrokerReachability.HEAD_START_MS, () -> startElection(ports.store()::runForController));
    }

    /** Runs for controller after a delay that grows with each failure. */
    public void runAfterBackoff() {
        yieldsForCut = false;
        phase.enterCandidateAfter(nextBackoffMs(), this::runForController);
    }

    private long nextBackoffMs() {
        long nowMs = ports.timers().nowMs();
        if (nowMs - lastFailureMs > BACKOFF_RESET_MS) {
            failures = 0;
        }
        lastFailureMs = nowMs;
        return BACKOFF.backoff(failures++);
    }

    /** Starts the next term right after this one, without giving up {@code /controller}. */
    public void renewTerm(Term ended) {
        startElection(() -> ports.store().renewTerm(ended));
    }

    /** The witnesses' verdict against this node has ended. */
    public void heardAgain() {
        if (abstained && phase.is(LoopPhase.FOLLOWING)) {
            runForController();
        } else {
            takeOverIfPreferred();
        }
    }

    /**
     * The reports of a verdict are withdrawn one by one, and the last ones look like a cut. The wait for it ends with
     * them.
     */
    public void reportsChanged() {
        if (yieldsForCut && phase.isWaitingToRun() && cuts.reasonToYield().isEmpty()) {
            runForController();
        } else {
            takeOverIfPreferred();
        }
    }

    private void startElection(Runnable election) {
        abstained = silentNodes.isThisNodeSuspected();
        if (abstained) {
            timeline.yieldsToOthers(REPORTED_SILENT);
            phase.enter(LoopPhase.FOLLOWING);
            return;
        }
        phase.enter(LoopPhase.CANDIDATE);
        clock.runningForController();
        election.run();
    }

    public void elected() {
        unreachabilityLogged = false;
        owner = OptionalInt.of(settings.nodeId());
        vacant = false;
    }

    /**
     * Another node holds {@code /controller}.
     *
     * @param epoch the highest controller epoch known
     */
    public void notElected(OptionalInt winner, int epoch) {
        if (!phase.is(LoopPhase.CANDIDATE)) {
            return;
        }
        owner = winner;
        vacant = false;
        timeline.follows(winner);
        phase.enter(LoopPhase.FOLLOWING);
        if (winner.isPresent() && winner.getAsInt() == settings.nodeId()) {
            // The znode is left over from an earlier session of this node (KAFKA-13407). The store deletes it once the
            // node id is surely ours.
            phase.after(nextBackoffMs(), this::runForController);
        } else {
            failures = 0;
            // A node that reaches few brokers cannot tell a dead controller from its own network failure.
            winner.ifPresent(id -> peers.deathOfController(id, epoch)
                    .filter(dead -> !reachability.missesMost())
                    .ifPresent(dead -> removeIfController(dead, epoch)));
            replaceLaterIfSilent(epoch);
            takeOverIfPreferred();
        }
    }

    /**
     * Replaces the controller after a delay if it is reported as silent. Winning an election does not clear the
     * witnesses' reports. Regent's nodes resign by themselves, but Apache Kafka's do not.
     */
    private void replaceLaterIfSilent(int epoch) {
        controllerId().ifPresent(id -> {
            if (silentNodes.verdict(id).isPresent()) {
                phase.after(
                        SILENT_WINNER_MS,
                        () -> silentNodes.verdict(id).ifPresent(dead -> replaceIfController(dead, epoch)));
            }
        });
    }

    public void electionFailed(String reason) {
        if (phase.is(LoopPhase.CANDIDATE)) {
            LOG.warn("[Controller id={}] the election failed and will be retried: {}", settings.nodeId(), reason);
            runAfterBackoff();
        }
    }

    /** @param epoch the highest controller epoch known */
    public void controllerObserved(StoreEvent.ControllerObserved observed, int epoch) {
        boolean wasHeld = !vacant;
        OptionalInt before = owner;
        vacant = !observed.exists();
        owner = observed.owner();
        if (phase.is(LoopPhase.FOLLOWING) && (vacant || observed.ours())) {
            if (wasHeld && vacant) {
                timeline.vacant(before);
            }
            runForController();
        } else {
            replaceLaterIfSilent(epoch);
            takeOverIfPreferred();
        }
    }

    public void preferredControllersObserved(Set<Integer> nodeIds) {
        takeover.preferredControllersObserved(nodeIds);
        takeOverIfPreferred();
    }

    /**
     * Takes {@code /controller} over if this node is preferred and the controller is not. A failed takeover ends like
     * any other election, after which this check runs again.
     */
    public void takeOverIfPreferred() {
        if (!phase.is(LoopPhase.FOLLOWING)
                || vacant
                || silentNodes.isThisNodeSuspected()
                || !takeover.shouldTakeOverFrom(owner)) {
            return;
        }
        // Leaders could not send their requests to a controller that advertises a wrong address.
        boolean unfit = fitness.hasErrors()
                || fitness.missesOwnBroker()
                || cuts.reasonToYield().isPresent();
        if (!reachability.reachesHalf() || !fitness.isKnown()) {
            checkReachabilityAgain();
            return;
        }
        if (unfit) {
            // This check runs again after the next survey, registration or report.
            return;
        }
        long nowMs = ports.timers().nowMs();
        long waitMs = takeover.waitMs(nowMs);
        timeline.takesOver(owner, waitMs);
        if (takeover.tryTakeOver(nowMs)) {
            startElection(() -> ports.store().takeOverFrom(owner.getAsInt()));
        } else {
            phase.after(waitMs, this::takeOverIfPreferred);
        }
    }

    /**
     * Repeats the check for a takeover later, because connections to the brokers or their surveys are pending or
     * failing.
     */
    private void checkReachabilityAgain() {
        if (reachability.missesMost() && !unreachabilityLogged) {
            unreachabilityLogged = true;
            timeline.yieldsToOthers(reachability.describe());
        }
        if (!reachabilityCheckPending) {
            reachabilityCheckPending = true;
            phase.afterInAnyPhase(BrokerReachability.FIRST_CHECK_MS, () -> {
                reachabilityCheckPending = false;
                takeOverIfPreferred();
            });
        }
    }

    /**
     * Replaces the dead node if it is the controller. If this node may not run for controller, or should let others go
     * first, it only deletes {@code /controller}.
     *
     * @param epoch the highest controller epoch known
     */
    public void replaceIfController(PeerWatch.Dead dead, int epoch) {
        if (settings.candidacy() == Candidacy.NEVER
                || silentNodes.isThisNodeSuspected()
                || reachability.missesMost()
                || fitness.disqualification().isPresent()) {
            removeIfController(dead, epoch);
        } else if (isFollowed(dead)) {
            timeline.replacesController(dead);
            peers.controllerRemoved(dead, epoch);
            startElection(() -> ports.store().replaceDeadController(dead.brokerId()));
        }
    }

    /** Deletes {@code /controller} if the dead node is the controller, so that any node can be elected. */
    private void removeIfController(PeerWatch.Dead dead, int epoch) {
        if (isFollowed(dead)) {
            timeline.replacesController(dead);
            peers.controllerRemoved(dead, epoch);
            ports.store().removeDeadController(dead.brokerId());
        }
    }

    /** Whether the dead node is the controller, and this node is following it and not running in an election. */
    public boolean isFollowed(PeerWatch.Dead dead) {
        return phase.is(LoopPhase.FOLLOWING) && controllerId().equals(OptionalInt.of(dead.brokerId()));
    }
}
