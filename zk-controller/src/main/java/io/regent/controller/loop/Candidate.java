package io.regent.controller.loop;

import io.regent.controller.Term;
import io.regent.controller.port.LoopPorts;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.StoreEvent;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node runs for controller: at once, later, or in place of another controller. Tracks which node holds
 * {@code /controller}. Used by the loop only. It has no part in the term that it wins.
 */
final class Candidate {

    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    static final String REPORTED_SILENT = "most other nodes get no responses from it";

    /** How long a silent node that has won an election may keep {@code /controller}. It limits the rate of elections. */
    static final long SILENT_WINNER_MS = 1_000;

    /** Long enough for another node to notice that {@code /controller} is gone and create it. */
    static final long FIRST_BACKOFF_MS = 50;

    /** Bounds how long a cluster stays without a controller after the cause of the failures has gone. */
    static final long MAX_BACKOFF_MS = 5_000;

    /** After this time without a failure the back-off starts over. */
    private static final long BACKOFF_RESET_MS = 30_000;

    /** Keeps a node whose terms or elections fail from spinning, and lets a healthy one be elected. */
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(FIRST_BACKOFF_MS, 2, MAX_BACKOFF_MS, 0);

    private final NodeSettings settings;
    private final LoopPorts ports;
    private final CurrentPhase phase;
    private final Peers peers;
    private final SilentNodes silentNodes;
    private final TermTimeline timeline;
    private final TermClock clock;
    private final PreferredTakeover takeover;
    private final BrokerReachability reachability;
    private final NodeFitness fitness;

    /** The node that {@code /controller} names; empty if it cannot be parsed. Meaningless while it is vacant. */
    private OptionalInt owner = OptionalInt.empty();
    /** Whether {@code /controller} does not exist. */
    private boolean vacant = true;

    private long failures;
    private long lastFailureMs;

    /** Whether this node has left out an election because the witnesses report it. */
    private boolean abstained;

    private boolean reachabilityCheckPending;
    private boolean unreachabilityLogged;

    Candidate(
            NodeSettings settings,
            LoopPorts ports,
            CurrentPhase phase,
            Peers peers,
            SilentNodes silentNodes,
            TermTimeline timeline,
            TermClock clock,
            BrokerReachability reachability,
            NodeFitness fitness) {
        this.settings = settings;
        this.ports = ports;
        this.phase = phase;
        this.peers = peers;
        this.silentNodes = silentNodes;
        this.timeline = timeline;
        this.clock = clock;
        this.takeover = new PreferredTakeover(settings);
        this.reachability = reachability;
        this.fitness = fitness;
    }

    /** The node that holds {@code /controller}; empty if there is none, or the znode cannot be parsed. */
    OptionalInt controllerId() {
        return vacant ? OptionalInt.empty() : owner;
    }

    /** Runs for controller now, or after others if this node cannot serve the brokers. Does nothing on a node that never runs. */
    void runForController() {
        if (settings.candidacy() == Candidacy.NEVER) {
            phase.enter(Phase.FOLLOWING);
            return;
        }
        Optional<String> unfit =
                reachability.missesMost() ? Optional.of(reachability.describe()) : fitness.disqualification();
        if (unfit.isPresent() && !silentNodes.isThisNodeSuspected()) {
            runAfterOthers(unfit.get());
        } else {
            startElection(ports.store()::runForController);
        }
    }

    /** Runs for controller after other nodes have had time to be elected. */
    void runAfterOthers(String reason) {
        timeline.yieldsToOthers(reason);
        phase.enterCandidateAfter(
                BrokerReachability.HEAD_START_MS, () -> startElection(ports.store()::runForController));
    }

    /** Runs for controller after a delay that grows with each failure. */
    void runAfterBackoff() {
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
    void renewTerm(Term ended) {
        startElection(() -> ports.store().renewTerm(ended));
    }

    /** The witnesses' verdict against this node has ended. */
    void heardAgain() {
        if (abstained && phase.is(Phase.FOLLOWING)) {
            runForController();
        } else {
            takeOverIfPreferred();
        }
    }

    private void startElection(Runnable election) {
        abstained = silentNodes.isThisNodeSuspected();
        if (abstained) {
            timeline.yieldsToOthers(REPORTED_SILENT);
            phase.enter(Phase.FOLLOWING);
            return;
        }
        phase.enter(Phase.CANDIDATE);
        clock.runningForController();
        election.run();
    }

    void elected() {
        unreachabilityLogged = false;
        owner = OptionalInt.of(settings.nodeId());
        vacant = false;
    }

    /**
     * Another node holds {@code /controller}.
     *
     * @param epoch the highest controller epoch known
     */
    void notElected(OptionalInt winner, int epoch) {
        if (!phase.is(Phase.CANDIDATE)) {
            return;
        }
        owner = winner;
        vacant = false;
        timeline.follows(winner);
        phase.enter(Phase.FOLLOWING);
        if (winner.isPresent() && winner.getAsInt() == settings.nodeId()) {
            // Left over from an earlier session of this node (KAFKA-13407). The store deletes it once the node id is
            // surely ours.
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

    /** Winning an election does not clear the witnesses' reports. Regent's nodes resign by themselves, but Apache Kafka's do not. */
    private void replaceLaterIfSilent(int epoch) {
        controllerId().ifPresent(id -> {
            if (silentNodes.verdict(id).isPresent()) {
                phase.after(
                        SILENT_WINNER_MS,
                        () -> silentNodes.verdict(id).ifPresent(dead -> replaceIfController(dead, epoch)));
            }
        });
    }

    void electionFailed(String reason) {
        if (phase.is(Phase.CANDIDATE)) {
            LOG.warn("[Controller id={}] the election failed and will be retried: {}", settings.nodeId(), reason);
            runAfterBackoff();
        }
    }

    /**
     * @param epoch the highest controller epoch known
     */
    void controllerObserved(StoreEvent.ControllerObserved observed, int epoch) {
        boolean wasHeld = !vacant;
        OptionalInt before = owner;
        vacant = !observed.exists();
        owner = observed.owner();
        if (phase.is(Phase.FOLLOWING) && (vacant || observed.ours())) {
            if (wasHeld && vacant) {
                timeline.vacant(before);
            }
            runForController();
        } else {
            replaceLaterIfSilent(epoch);
            takeOverIfPreferred();
        }
    }

    void preferredControllersObserved(Set<Integer> nodeIds) {
        takeover.preferredControllersObserved(nodeIds);
        takeOverIfPreferred();
    }

    /** A takeover that fails ends like any other election, after which this is checked again. */
    void takeOverIfPreferred() {
        if (!phase.is(Phase.FOLLOWING)
                || vacant
                || silentNodes.isThisNodeSuspected()
                || !takeover.shouldTakeOverFrom(owner)) {
            return;
        }
        // Leaders could not send their requests to a controller that advertises a wrong address.
        boolean unfit = fitness.hasErrors() || fitness.missesOwnBroker();
        if (!reachability.reachesHalf() || !fitness.isKnown()) {
            checkReachabilityAgain();
            return;
        }
        if (unfit) {
            // Checked again after the next survey or registration.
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

    /** The connections to the brokers and their surveys are still being made, or cannot be made. */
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
     * Replaces the dead node if it is the controller. A node that may not run for controller, or should let others go first, only deletes {@code /controller}.
     *
     * @param epoch the highest controller epoch known
     */
    void replaceIfController(PeerWatch.Dead dead, int epoch) {
        if (settings.candidacy() == Candidacy.NEVER
                || silentNodes.isThisNodeSuspected()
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

    /** Whether that node is the controller, and this one is in no election. */
    boolean isFollowed(PeerWatch.Dead dead) {
        return phase.is(Phase.FOLLOWING) && controllerId().equals(OptionalInt.of(dead.brokerId()));
    }
}
