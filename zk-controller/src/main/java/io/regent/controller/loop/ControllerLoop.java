package io.regent.controller.loop;

import io.regent.common.AttemptLimit;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.incident.Sighting;
import io.regent.controller.detect.verdict.AvoidedBrokers;
import io.regent.controller.detect.verdict.DeathReports;
import io.regent.controller.detect.verdict.FlappingNodes;
import io.regent.controller.detect.verdict.ObservedVerdicts;
import io.regent.controller.detect.verdict.PartialCuts;
import io.regent.controller.detect.verdict.Peers;
import io.regent.controller.detect.verdict.ReplaceabilityReporter;
import io.regent.controller.detect.verdict.RollCalls;
import io.regent.controller.detect.verdict.SilentNodes;
import io.regent.controller.election.BrokerReachability;
import io.regent.controller.election.BrokerSurveys;
import io.regent.controller.election.Candidate;
import io.regent.controller.election.NodeFitness;
import io.regent.controller.election.TermClock;
import io.regent.controller.election.TermTimeline;
import io.regent.controller.loop.port.LinkEvent;
import io.regent.controller.loop.port.LoopPorts;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.port.Replaceability;
import io.regent.controller.loop.port.StoreEvent;
import io.regent.controller.loop.port.UnreliablePeers;
import io.regent.controller.loop.state.Candidacy;
import io.regent.controller.loop.state.CurrentPhase;
import io.regent.controller.loop.state.Inbound;
import io.regent.controller.loop.state.LoopPhase;
import io.regent.controller.loop.state.NodeSettings;
import io.regent.controller.loop.status.ControllerMetrics;
import io.regent.controller.loop.status.LoopStatus;
import io.regent.controller.loop.status.TermHistory;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Incident.Stage;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controller of one node. The loop takes part in elections, and while this node is the active controller, it
 * lets the core decide on one event after another.
 *
 * <p>The loop has no thread and no clock of its own. Input may arrive on any thread, and waits in an inbox until the
 * owner calls {@link #turn}, from one thread at a time. A turn never blocks.
 *
 * <p>The loop is in one {@link LoopPhase} at a time, and starts in {@code NO_SESSION}. These are the transitions:
 *
 * <pre>
 * NO_SESSION to
 *   CANDIDATE   when a ZooKeeper session starts
 *
 * CANDIDATE to
 *   ELECTED     when the election is won
 *   FOLLOWING   when the election is lost
 *   CANDIDATE   when the election fails
 *
 * FOLLOWING to
 *   CANDIDATE   when /controller is vacant, or this node is to replace its holder
 *
 * ELECTED to
 *   ACTIVE      when the cluster is loaded
 *   CANDIDATE   when loading fails, or the term ends for one of the reasons below
 *
 * ACTIVE to
 *   CANDIDATE   when the term ends for one of the reasons below
 *
 * Any phase except CLOSED to
 *   NO_SESSION  when the session expires
 *   CLOSED      when the node shuts down, or a KRaft controller takes over
 * </pre>
 *
 * <p>{@link Candidate} decides when an election starts. A node that never runs for controller, or that the witnesses
 * report as silent, enters {@code FOLLOWING} instead of starting one.
 *
 * <p>While the session lasts, a term ends in one of these ways:
 *
 * <ul>
 *   <li>The node renews the term if only its image or its epoch is wrong: a commit has collided with another client's
 *       write, the store reports a stale image, or most brokers know a higher controller epoch. The node keeps
 *       {@code /controller} and starts the next term at once. Beyond {@link #MAX_RENEWALS} it resigns instead.
 *   <li>The node resigns and runs again after a back-off if a commit fails or its outcome stays unknown, if another
 *       client changes {@code /controller} or {@code /controller_epoch}, if a decision is invalid, or if an exception
 *       is thrown.
 *   <li>The node resigns and lets other nodes go first if it cannot reach or serve the brokers, if a broker cannot
 *       reach it, or if loading takes too long.
 *   <li>The node resigns and follows if the witnesses report it as silent.
 * </ul>
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>An {@link ActiveTerm} exists exactly in {@code ELECTED} and {@code ACTIVE}. Client requests wait in
 *       {@code ELECTED}, are decided in {@code ACTIVE}, and fail with {@link NotControllerException} in the other
 *       phases.
 *   <li>The loop submits no write and no announcement for a term that has ended, and ignores that term's late commit
 *       results and broker responses.
 *   <li>Every term loads its own image. A refused write is never repeated; the next term reads what took effect.
 *   <li>If the node wins an election outside {@code CANDIDATE}, or while it is reported as silent, it resigns at once.
 *   <li>Every transition cancels the timers of the previous phase, except those that were set for any phase.
 *   <li>{@code CLOSED} is final.
 * </ul>
 */
public final class ControllerLoop {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerLoop.class);

    /** The limit for messages taken from the inbox, and for steps of the term, in one turn. */
    static final int MAX_PER_TURN = 1_000;

    /**
     * A node whose image is wrong more often than this within {@link #RENEWALS_WINDOW_MS} resigns instead of renewing
     * its term.
     */
    static final int MAX_RENEWALS = 10;

    private static final long RENEWALS_WINDOW_MS = 60_000;

    /**
     * How often within {@link #RAISES_WINDOW_MS} a term is renewed to reach the controller epoch that most brokers
     * know. After ZooKeeper was restored from a backup, the epoch is too low by the number of terms since the backup. A
     * made-up epoch may be out of reach, so there is a limit.
     */
    static final int MAX_RAISES = 9;

    private static final long RAISES_WINDOW_MS = 600_000;

    /**
     * How long a term may take to load the cluster, since the node may be unable to read a znode that others can. The
     * limit doubles after each miss, so that a cluster of any size is loaded in the end.
     */
    static final long FIRST_LOAD_TIMEOUT_MS = 60_000;

    /**
     * For this long after a takeover that has failed in its writes, this node's terms announce the stored states first.
     */
    private static final long FAILED_TAKEOVER_MS = 60_000;

    private final NodeSettings settings;
    private final LoopPorts ports;
    private final Runnable wakeUp;
    private final Core.Factory cores;
    private final ControllerMetrics metrics;
    private final TermTimeline timeline;
    private final TermClock clock;
    private final TermHistory history;

    private List<BrokerRegistration> lastNodes = List.of();

    private final Queue<Inbound> inbox = new ConcurrentLinkedQueue<>();

    private final CurrentPhase phase;
    private final Peers peers;
    private final Deregistrations deregistrations;
    private final DeathReports deathReports;
    private final SilentNodes silentNodes;
    private final PeerWatch detector;
    private final Optional<ObservedVerdicts> observer;
    private final PartialCuts cuts;
    private final FlappingNodes flapping;
    private final ReplaceabilityReporter replaceability;
    private final BrokerReachability reachability;
    private final NodeFitness fitness;
    private final Candidate candidate;
    private final AttemptLimit renewals = new AttemptLimit(MAX_RENEWALS, RENEWALS_WINDOW_MS);
    private final AttemptLimit raises = new AttemptLimit(MAX_RAISES, RAISES_WINDOW_MS);

    private final AbandonedPartitions abandoned = new AbandonedPartitions();

    /** The current term of this node; null unless the phase is {@code ELECTED} or {@code ACTIVE}. */
    private ActiveTerm activeTerm;
    /** Producer ids below this may have been handed out in earlier terms of this node. */
    private long producerIdFloor;

    private long loadTimeoutMs = FIRST_LOAD_TIMEOUT_MS;
    private long storedFirstUntilMs = Long.MIN_VALUE;

    private final CompletableFuture<Integer> replacedByKRaft = new CompletableFuture<>();

    private volatile LoopStatus status = LoopStatus.AT_START;

    /** @param wakeUp called, from any thread, when there is input for the next {@link #turn} */
    public ControllerLoop(
            NodeSettings settings, LoopPorts ports, ControllerMetrics metrics, TermHistory history, Runnable wakeUp) {
        this(settings, ports, metrics, history, wakeUp, term -> Core.of(settings.newController(term)));
    }

    ControllerLoop(
            NodeSettings settings,
            LoopPorts given,
            ControllerMetrics metrics,
            TermHistory history,
            Runnable wakeUp,
            Core.Factory cores) {
        this.settings = settings;
        this.detector = given.peers();
        this.ports = settings.onlyObserves()
                ? new LoopPorts(given.store(), given.link(), PeerWatch.NONE, given.timers())
                : given;
        this.wakeUp = wakeUp;
        this.cores = cores;
        this.metrics = metrics;
        this.history = history;
        this.timeline = new TermTimeline(settings.nodeId());
        this.clock = new TermClock(timeline, ports.timers(), metrics, history);
        this.phase = new CurrentPhase(ports.timers(), this::post);
        RollCalls rollCalls = new RollCalls(settings.nodeId(), ports.peers(), phase::afterInAnyPhase);
        this.peers = new Peers(ports.peers(), rollCalls, this::nodesObserved);
        this.deregistrations = new Deregistrations(ports.store(), peers);
        DeathListener deaths = new DeathListener();
        this.deathReports = new DeathReports(ports, phase, peers, rollCalls, deaths);
        this.silentNodes = new SilentNodes(settings, ports, peers, deaths);
        this.observer = settings.onlyObserves()
                ? Optional.of(new ObservedVerdicts(settings, given, phase, deaths))
                : Optional.empty();
        this.cuts = new PartialCuts(settings.nodeId(), peers, silentNodes);
        this.flapping = new FlappingNodes(ports.timers(), phase::afterInAnyPhase);
        this.replaceability = new ReplaceabilityReporter(settings.nodeId(), peers, silentNodes);
        BrokerSurveys surveys = new BrokerSurveys(ports.link(), phase, this::post);
        this.reachability = new BrokerReachability(settings.nodeId(), ports, peers, surveys);
        this.fitness = new NodeFitness(settings, ports.link(), phase, peers, reachability, surveys);
        this.candidate =
                new Candidate(settings, ports, phase, peers, silentNodes, cuts, timeline, clock, reachability, fitness);
        metrics.observe(this::status, inbox::size, replaceability::isControllerKafka);
    }

    /**
     * Sets the listener that gets each change of this node's {@link Replaceability}. It runs on the loop's thread and
     * must not block. Called before {@link #start}.
     */
    public void onReplaceabilityChanged(Consumer<Replaceability> listener) {
        replaceability.setListener(listener);
    }

    /** Starts receiving events from the ports. Called once. */
    public void start() {
        detector.start(report -> post(new Inbound.FromPeerWatch(report)));
        ports.link().start(event -> post(new Inbound.FromLink(event)));
        ports.store().start(event -> post(new Inbound.FromStore(event)));
        silentNodes.start();
        observer.ifPresent(ObservedVerdicts::start);
    }

    /**
     * Submits a request to the controller. The future fails with {@link NotControllerException} if this node is not the
     * controller. Any thread.
     */
    public CompletableFuture<ControllerResponse> submit(Event.Request request) {
        CompletableFuture<ControllerResponse> response = new CompletableFuture<>();
        post(new Inbound.FromClient(request, response));
        return response;
    }

    /**
     * Resigns if this node is the controller, and never runs again. The future completes when the resignation has been
     * passed to the store. Any thread.
     */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        post(new Inbound.Close(done));
        return done;
    }

    /**
     * Completes with the id of the KRaft controller once such a controller holds {@code /controller}. This node has
     * ended its term then, and never runs again. Any thread.
     */
    public CompletableFuture<Integer> replacedByKRaft() {
        return replacedByKRaft;
    }

    /** The status after the last turn. Any thread. */
    public LoopStatus status() {
        return status;
    }

    private void post(Inbound message) {
        inbox.add(message);
        wakeUp.run();
    }

    /**
     * Processes a bounded number of messages and steps of the term.
     *
     * @return whether there is more to do at once
     */
    public boolean turn() {
        Inbound next;
        for (int taken = 0; taken < MAX_PER_TURN && (next = inbox.poll()) != null; taken++) {
            process(next);
        }
        boolean inputFirst = false;
        for (int steps = 0; steps < MAX_PER_TURN && !inputFirst && canStep(); steps++) {
            step();
            // The inbox may report durable commits, which are announced before more is written.
            inputFirst = activeTerm != null && activeTerm.isWriting() && !inbox.isEmpty();
        }
        if (activeTerm != null) {
            deregistrations.catchUp(activeTerm);
        }
        publishStatus();
        return !inbox.isEmpty() || canStep();
    }

    private boolean canStep() {
        return activeTerm != null && activeTerm.canStep();
    }

    /** Called by the owner when a turn has thrown. Ends the term, since its state may be inconsistent. */
    void failed(Throwable cause) {
        String reason = "the event loop failed: " + cause;
        if (activeTerm != null) {
            resignAndRunAgain(reason);
        } else if (phase.is(LoopPhase.ELECTED) || phase.is(LoopPhase.ACTIVE)) {
            // The failure has interrupted the start or the end of a term. The next election replaces its /controller.
            candidate.runAfterBackoff();
        } else {
            candidate.electionFailed(reason);
        }
        publishStatus();
    }

    private void step() {
        try {
            activeTerm.step();
        } catch (InvalidDecisionException e) {
            LOG.error(
                    "[{}] discarding an invalid decision; nothing was written or sent: {}",
                    activeTerm.term(),
                    e.getMessage());
            metrics.decidedInvalidly();
            if (abandoned.isEmpty()) {
                phase.afterInAnyPhase(AbandonedPartitions.RETRY_MS, this::retryAbandoned);
            }
            abandoned.add(activeTerm.image(), e);
            resignAndRunAgain("a decision was invalid");
        } catch (RuntimeException e) {
            LOG.error("[{}] failed to process an event; resigning", activeTerm.term(), e);
            resignAndRunAgain("failed to process an event: " + e);
        }
    }

    private void retryAbandoned() {
        if (activeTerm != null && !abandoned.isEmpty()) {
            renewTerm("the partitions with an invalid decision are tried again");
        }
        abandoned.clear();
    }

    private void process(Inbound message) {
        switch (message) {
            case Inbound.FromStore(StoreEvent event) -> {
                storeEvent(event);
                observer.ifPresent(each -> each.observed(event));
            }
            case Inbound.FromLink(LinkEvent event) -> linkEvent(event);
            case Inbound.FromClient client -> request(client);
            case Inbound.FromPeerWatch(PeerWatch.Report report) -> {
                if (observer.isPresent()) {
                    observer.get().reported(report);
                } else {
                    peerReport(report);
                }
            }
            case Inbound.Surveyed surveyed -> {
                fitness.surveyed(surveyed.survey());
                protocolMayHaveChanged();
                candidate.takeOverIfPreferred();
            }
            case Inbound.TimerFired timer -> phase.timerFired(timer);
            case Inbound.Close close -> {
                leave(TermTimeline.SHUTDOWN);
                close.done().complete(null);
            }
        }
    }

    private void peerReport(PeerWatch.Report report) {
        switch (report) {
            case PeerWatch.Dead dead -> deathReports.died(dead);
            case PeerWatch.Revived revived -> deathReports.revived(revived);
            case PeerWatch.Answered answer -> {
                deathReports.answered(answer);
                if (activeTerm != null) {
                    activeTerm.rollCallAnswered();
                }
            }
            case PeerWatch.Silence silence -> silentNodes.silent(silence);
        }
    }

    /** Ends the term, if there is one, and never runs for controller again. */
    private void leave(String reason) {
        if (activeTerm != null) {
            resign(reason);
        }
        phase.enter(LoopPhase.CLOSED);
    }

    private void request(Inbound.FromClient client) {
        if (activeTerm == null) {
            client.response()
                    .completeExceptionally(
                            new NotControllerException("broker " + settings.nodeId() + " is not the controller"));
        } else {
            activeTerm.submit(client.request(), client.response());
        }
    }

    private void linkEvent(LinkEvent event) {
        if (activeTerm == null || event.controllerEpoch() != activeTerm.term().epoch()) {
            return;
        }
        switch (event) {
            case LinkEvent.ResponseReceived responded -> activeTerm.add(responded.response());
            case LinkEvent.StaleControllerEpoch refused ->
                activeTerm.epochRefusedBy(
                        refused.brokerId(), () -> phase.afterInAnyPhase(0, this::raiseEpochIfMostRefuse));
            case LinkEvent.CaughtUp report -> activeTerm.caughtUp(report);
            case LinkEvent.AllAcknowledged all -> clock.allAcknowledged();
        }
    }

    /**
     * Renews the term if most brokers know a higher controller epoch. ZooKeeper's epoch is then too low, usually by
     * little, and each new term raises it by one.
     */
    private void raiseEpochIfMostRefuse() {
        if (activeTerm != null
                && 2 * activeTerm.brokersRefusingEpoch() > peers.live().size()
                && raises.tryAcquire(ports.timers().nowMs())) {
            renewTerm("most brokers have seen a higher controller epoch");
        }
    }

    private void storeEvent(StoreEvent event) {
        if (phase.is(LoopPhase.CLOSED)) {
            if (event instanceof StoreEvent.Elected late) {
                ports.store().resign(late.term());
            }
            return;
        }
        switch (event) {
            case StoreEvent.SessionStarted started -> candidate.runForController();
            case StoreEvent.SessionExpired expired -> {
                if (activeTerm != null) {
                    resign("the ZooKeeper session expired");
                }
                phase.enter(LoopPhase.NO_SESSION);
            }
            case StoreEvent.Elected elected -> elected(elected.term());
            case StoreEvent.Loaded loaded -> loaded(loaded);
            case StoreEvent.ElectionLost lost -> candidate.notElected(lost.owner(), status.knownEpoch());
            case StoreEvent.ElectionFailed failed -> electionFailed(failed.reason());
            case StoreEvent.ControllerObserved observed -> controllerObserved(observed);
            case StoreEvent.KRaftControllerObserved observed -> {
                leave("KRaft controller " + observed.controllerId() + " has taken over");
                replacedByKRaft.complete(observed.controllerId());
            }
            case StoreEvent.EpochObserved observed -> epochObserved(observed.epoch());
            case StoreEvent.BrokersObserved observed -> {
                peers.brokersObserved(observed);
                flapping.retain(peers);
                silentNodes.registrationsChanged();
                replaceability.update();
                liveBrokersMayHaveChanged();
                fitnessMayHaveChanged();
            }
            case StoreEvent.ControllerOnlyNodesObserved observed -> {
                peers.controllerOnlyNodesObserved(observed.controllers());
                flapping.retain(peers);
                silentNodes.registrationsChanged();
                replaceability.update();
                fitnessMayHaveChanged();
            }
            case StoreEvent.SilenceObserved observed -> {
                silentNodes.observed(observed.reports());
                replaceability.update();
                cuts.reportsChanged();
                resignIfCutLasts();
                candidate.reportsChanged();
            }
            case StoreEvent.PreferredControllersObserved observed ->
                candidate.preferredControllersObserved(observed.nodeIds());
            case StoreEvent.Observed observed -> addToTerm(observed.event());
            case StoreEvent.ImageStale stale when activeTerm != null -> renewTerm(stale.reason());
            case StoreEvent.Committed committed
            when isCurrent(committed.term()) -> activeTerm.committed(committed.ticket());
            case StoreEvent.CommitFailed failed
            when isCurrent(failed.term()) -> resignAndRunAgain("a commit failed: " + failed.reason());
            case StoreEvent.CommitCollided collided
            when isCurrent(collided.term()) ->
                renewTerm("a commit conflicted with another client's write: " + collided.reason());
            case StoreEvent.MovesRead read when isCurrent(read.term()) -> activeTerm.movesRead(read);
            // The remaining events belong to a term that has ended.
            case StoreEvent.ImageStale late -> {}
            case StoreEvent.MovesRead late -> {}
            case StoreEvent.Committed late -> {}
            case StoreEvent.CommitFailed late -> {}
            case StoreEvent.CommitCollided late -> {}
        }
    }

    private void resignIfCutLasts() {
        if (phase.is(LoopPhase.ACTIVE) && cuts.isReportedByBroker()) {
            phase.after(
                    PartialCuts.CONFIRM_MS,
                    () -> cuts.reasonToResign(ports.timers().nowMs()).ifPresent(this::resignAndYield));
        }
    }

    private void fitnessMayHaveChanged() {
        fitness.registrationsChanged();
        candidate.takeOverIfPreferred();
    }

    private boolean isCurrent(Term term) {
        return activeTerm != null && activeTerm.term().equals(term);
    }

    /** Passes on the live and the suspected brokers, after a change of the registrations or of a suspicion. */
    private void liveBrokersMayHaveChanged() {
        if (phase.is(LoopPhase.ELECTED)) {
            // A node that has just started may read the registrations only after it was elected.
            activeTerm.announceController(peers.live());
        } else {
            addToTerm(peers.observation());
            protocolMayHaveChanged();
        }
    }

    private void protocolMayHaveChanged() {
        if (phase.is(LoopPhase.ACTIVE)) {
            fitness.lowestProtocol().ifPresent(lowest -> addToTerm(new Event.ProtocolObserved(lowest)));
        }
    }

    private void nodesObserved(List<BrokerRegistration> nodes) {
        ports.link().nodesObserved(nodes, settings.candidacy() != Candidacy.NEVER);
        for (BrokerRegistration node : lastNodes) {
            if (!nodes.contains(node)) {
                sawMissing(node.id(), node.epoch(), 0);
            }
        }
        lastNodes = nodes;
        saw(new Sighting.Nodes(nodes));
    }

    private void sawMissing(int nodeId, long brokerEpoch, long atLeastMs) {
        saw(new Sighting.Missing(nodeId, Math.max(atLeastMs, detector.missingMs(brokerEpoch))));
    }

    private void saw(Sighting sighting) {
        history.sightings().add(sighting, ports.timers().nowMs());
    }

    private final class DeathListener
            implements DeathReports.Listener, SilentNodes.Listener, ObservedVerdicts.Listener {
        @Override
        public void verdict(Stage stage, PeerWatch.Dead dead) {
            // A late verdict on a former process says nothing about the one that is registered now.
            if (peers.isOfLastRegistration(dead)) {
                long unseenMs = dead.sign() == PeerWatch.Sign.SILENCE ? detector.unseenSilenceMs() : 0;
                sawMissing(dead.brokerId(), dead.brokerEpoch(), unseenMs);
                saw(new Sighting.Verdict(stage, dead.brokerId(), dead.evidence(), candidate.isFollowed(dead)));
            }
        }

        @Override
        public void verdictEnded(int nodeId) {
            if (!peers.hasVerdict(nodeId)
                    && observer.filter(each -> each.hasVerdict(nodeId)).isEmpty()) {
                saw(new Sighting.Responds(nodeId));
            }
        }

        @Override
        public void died(PeerWatch.Dead dead) {
            verdict(Stage.VERDICT, dead);
            history.died(dead, ports.timers().nowMs());
            flapping.suspected(dead);
            replace(dead);
            liveBrokersMayHaveChanged();
        }

        @Override
        public void unreachable(PeerWatch.Dead dead) {
            verdict(Stage.UNREACHABLE, dead);
            if (activeTerm != null) {
                timeline.keepsLeaders(activeTerm.term(), dead);
            } else if (candidate.isFollowed(dead)) {
                history.died(dead, ports.timers().nowMs());
                candidate.replaceIfController(dead, status.knownEpoch());
            }
            liveBrokersMayHaveChanged();
        }

        @Override
        public void reachable(int nodeId) {
            verdictEnded(nodeId);
            liveBrokersMayHaveChanged();
        }

        @Override
        public void ownVerdictChanged(boolean suspected) {
            if (suspected && activeTerm != null) {
                resign(Candidate.REPORTED_SILENT);
                candidate.runForController();
            } else if (!suspected) {
                candidate.heardAgain();
            }
        }

        @Override
        public void revived(int brokerId, String reason) {
            verdictEnded(brokerId);
            if (!peers.isSuspected(brokerId)) {
                flapping.revived(brokerId);
                if (activeTerm != null) {
                    timeline.noLongerSuspected(activeTerm.term(), brokerId, reason);
                }
            }
            liveBrokersMayHaveChanged();
        }
    }

    /**
     * Acts on a death. The active controller deregisters the dead broker, unless the sign is silence, whose reports all
     * nodes see anyway. Any other node acts only if the dead node is the controller.
     */
    private void replace(PeerWatch.Dead dead) {
        if (activeTerm != null) {
            timeline.replacesLeaders(activeTerm.term(), dead);
            if (dead.sign() != PeerWatch.Sign.SILENCE) {
                deregistrations.died(activeTerm.term(), dead);
            }
        } else if (peers.isOfLastRegistration(dead)) {
            candidate.replaceIfController(dead, status.knownEpoch());
        }
    }

    private void addToTerm(Event event) {
        if (activeTerm != null) {
            activeTerm.add(event);
        }
    }

    private void elected(Term term) {
        if (!phase.is(LoopPhase.CANDIDATE)) {
            ports.store().resign(term);
            return;
        }
        if (silentNodes.isThisNodeSuspected()) {
            ports.store().resign(term);
            candidate.runForController();
            return;
        }
        phase.enter(LoopPhase.ELECTED);
        candidate.elected();
        activeTerm = new ActiveTerm(
                term,
                cores.of(term),
                ports,
                peers,
                new AvoidedBrokers(ports, peers, this::unreliablePeers),
                new StoredStates(phase::after, ports.timers().nowMs() < storedFirstUntilMs),
                phase::after,
                clock,
                settings.controller().recoveryTimeoutMs());
        status = status.withEpoch(term.epoch());
        clock.elected(term);
        activeTerm.announceController(peers.live());
        peers.dead().forEach(this::replace);
        phase.after(loadTimeoutMs, this::loadTimedOut);
    }

    private void loadTimedOut() {
        String reason = "the cluster was not loaded within " + loadTimeoutMs + " ms";
        loadTimeoutMs *= 2;
        resignAndYield(reason);
    }

    private void loaded(StoreEvent.Loaded loaded) {
        if (!phase.is(LoopPhase.ELECTED) || !activeTerm.term().equals(loaded.term())) {
            return;
        }
        phase.enter(LoopPhase.ACTIVE);
        loadTimeoutMs = FIRST_LOAD_TIMEOUT_MS;
        for (String unreadable : loaded.unreadable()) {
            LOG.error("[{}] {}. The controller ignores it until it is repaired.", loaded.term(), unreadable);
        }
        ClusterImage image = peers.withSuspicions(loaded.image());
        clock.loaded(image);
        activeTerm.begin(abandoned.leaveAlone(loaded.term(), image), loaded, producerIdFloor, fitness.lowestProtocol());
        if (settings.autoRebalance()) {
            scheduleRebalance(NodeSettings.FIRST_REBALANCE_MS);
        }
        phase.after(BrokerReachability.CHECK_MS, this::checkFitness);
        resignIfCutLasts();
    }

    private void checkFitness() {
        Optional<String> reason =
                reachability.shouldResign() ? Optional.of(reachability.describe()) : fitness.reasonToResign();
        if (reason.isPresent()) {
            resignAndYield(reason.get());
        } else {
            activeTerm.observeAvoidedBrokers();
            // A node that could take over may have returned without a change of the reports.
            resignIfCutLasts();
            phase.after(BrokerReachability.CHECK_MS, this::checkFitness);
        }
    }

    private void scheduleRebalance(long delayMs) {
        phase.after(delayMs, () -> {
            addToTerm(new Event.RebalanceDue());
            scheduleRebalance(settings.imbalanceCheckIntervalMs());
        });
    }

    private void electionFailed(String reason) {
        if (phase.is(LoopPhase.ELECTED)) {
            resignAndRunAgain(reason);
        } else {
            candidate.electionFailed(reason);
        }
    }

    private void controllerObserved(StoreEvent.ControllerObserved observed) {
        replaceability.controllerObserved(observed.owner().orElse(Replaceability.NO_CONTROLLER));
        candidate.controllerObserved(observed, status.knownEpoch());
        if (activeTerm != null && !observed.ours()) {
            resignAndRunAgain(observed.exists() ? "another node holds /controller" : "/controller was deleted");
        }
    }

    private void epochObserved(int epoch) {
        status = status.withEpoch(epoch);
        if (phase.isWaitingToRun()) {
            // The last election may have failed because the epoch could not be parsed, and it may be repaired now.
            candidate.runForController();
        } else if (activeTerm != null && epoch != activeTerm.term().epoch()) {
            resignAndRunAgain("/controller_epoch changed to " + epoch);
        }
    }

    private void resignAndYield(String reason) {
        resign(reason);
        candidate.runAfterOthers(reason);
    }

    private void resignAndRunAgain(String reason) {
        resign(reason);
        candidate.runAfterBackoff();
    }

    /**
     * Starts the next term with an image read again from ZooKeeper, without giving up {@code /controller}. Used when
     * only the image was wrong.
     */
    private void renewTerm(String reason) {
        if (!renewals.tryAcquire(ports.timers().nowMs())) {
            resignAndRunAgain(reason);
            return;
        }
        Term ended = activeTerm.term();
        timeline.renews(ended, reason);
        endTerm(reason);
        candidate.renewTerm(ended);
    }

    private void resign(String reason) {
        timeline.resigned(activeTerm.term(), reason);
        ports.store().resign(activeTerm.term());
        endTerm(reason);
    }

    private void endTerm(String reason) {
        ActiveTerm ended = activeTerm;
        activeTerm = null;
        producerIdFloor = Math.max(producerIdFloor, ended.image().producerIdFloor());
        if (ended.isTakingOver()) {
            storedFirstUntilMs = ports.timers().nowMs() + FAILED_TAKEOVER_MS;
        }
        ended.end(reason);
        clock.ended();
    }

    private void publishStatus() {
        ClusterImage image = activeTerm == null ? ClusterImage.EMPTY : activeTerm.image();
        status = new LoopStatus(
                activeTerm != null,
                candidate.controllerId(),
                status.knownEpoch(),
                image,
                activeTerm == null ? 0 : activeTerm.waitingEvents(),
                fitness.findings(),
                peers.suspected(),
                fitness.withUncappedMinIsr(),
                unreliablePeers());
    }

    private UnreliablePeers unreliablePeers() {
        return new UnreliablePeers(cuts.cutOff(), flapping.waiting());
    }
}
