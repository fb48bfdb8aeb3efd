package io.regent.controller.election;

import static io.regent.common.Invariant.check;

import io.regent.controller.core.decision.Term;
import io.regent.controller.election.ElectionEvent.Timer;
import io.regent.controller.membership.MembershipEffect;
import io.regent.controller.membership.Peers;
import io.regent.controller.port.Connections;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.StoreEvent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Decides when this node races for {@code /controller}, and when it gives it up. Only {@link #step} changes its state.
 * {@link Candidate}, {@link Replacement} and {@link Preference} have the rules outside a term, and {@link Incumbent}
 * those within one. These are the transitions of the {@link Role}, where "run" stands for {@link Candidate#run}:
 *
 * <pre>
 * NoSession   to run         when a ZooKeeper session starts
 * run         to Following   if the node lacks the controller role
 *             to Waiting     if it misses most brokers, is cut off from one or is disqualified: others get a head start
 *             to Racing      otherwise. A node that is reported as silent always enters Abstaining instead
 * Waiting     to Racing      when the head start is over
 *             to run         when a back-off or a cut is over, or /controller_epoch is read again
 *             to Following   when another node has won while a broker of Kafka is nominated
 * Racing      to Loading     when the race is won. A late outcome also counts in Waiting
 *             to Following   when it is lost
 *             to Waiting     when it fails, with a growing back-off
 * Following   to run         when /controller is vacant, or is left over from this node
 *             to Racing      when the controller is found dead or silent, or only this node is preferred
 * Abstaining  to run         when the witnesses' verdict ends, or /controller is vacant
 * Loading     to Active      when the cluster is loaded
 * Loading,    to Racing      to renew the term, if only its image or its epoch is wrong
 * Active      to Waiting     after a failure, with a back-off; or as an unfit node, with a head start for others
 *             to Abstaining  when the witnesses report this node as silent
 * any role    to NoSession   when the session expires
 *             to Closed      when the node leaves, which is final
 * </pre>
 */
public final class Election {
    private final CurrentRole role = new CurrentRole();
    private final Set<Timer> pending = EnumSet.noneOf(Timer.class);
    private final BrokerSurveys surveys = new BrokerSurveys();
    private final NodeFitness fitness;
    private final HeadStart headStart;
    private final Candidate candidate;
    private final Replacement replacement;
    private final Preference preference;
    private final Incumbent incumbent;
    private int knownEpoch;

    /** Whether the witnesses reported this node as silent in the latest step. */
    private boolean isSilent;

    public Election(NodeSettings settings) {
        TermTimeline timeline = new TermTimeline(settings.nodeId());
        BrokerReachability reachability = new BrokerReachability(settings.nodeId(), surveys);
        this.fitness = new NodeFitness(settings, reachability, surveys);
        this.headStart = new HeadStart(reachability, fitness);
        this.candidate = new Candidate(settings, role, timeline, headStart);
        this.replacement = new Replacement(settings, role, timeline, reachability, fitness, candidate);
        this.preference = new Preference(settings, role, timeline, reachability, fitness, candidate);
        this.incumbent = new Incumbent(role, timeline, fitness, candidate);
    }

    /**
     * Applies the event, and returns its effects in order. Throws if an invariant is broken.
     *
     * @param peers the membership's latest state. If it shows that a verdict against this node has begun or ended, the
     *     role follows that first, so the order in which verdicts arrive does not matter
     */
    public List<ElectionEffect> step(ElectionEvent event, Peers peers, long nowMs, Connections connections) {
        List<ElectionEffect> effects = new ArrayList<>();
        if (peers.isThisNodeSuspected() != isSilent) {
            ElectionEvent own = new ElectionEvent.Judged(new MembershipEffect.OwnVerdict(!isSilent));
            effects.addAll(transition(own, peers, nowMs, connections));
        }
        effects.addAll(transition(event, peers, nowMs, connections));
        return effects;
    }

    private List<ElectionEffect> transition(ElectionEvent event, Peers peers, long nowMs, Connections connections) {
        ElectionStep step = new ElectionStep(peers, nowMs, connections, pending, new ArrayList<>());
        Role before = role();
        if (!(before instanceof Role.Closed)) {
            apply(event, step);
        } else if (event instanceof ElectionEvent.Stored(StoreEvent.Elected late)) {
            step.add(new ElectionEffect.Resign(late.term()));
        }
        isSilent = peers.isThisNodeSuspected();
        checkInvariants(before, role(), step.effects());
        return step.effects();
    }

    private void checkInvariants(Role before, Role now, List<ElectionEffect> effects) {
        check(!(isSilent && now instanceof Role.InTerm), "a silent node is %s", now);
        check(isSilent || !(now instanceof Role.Abstaining), "a node abstains without a verdict against it");
        boolean endsTerm = effects.stream().anyMatch(ElectionEffect.EndTerm.class::isInstance);
        boolean leavesTerm = before instanceof Role.InTerm && !(now instanceof Role.InTerm);
        check(endsTerm == leavesTerm, "%s became %s with %s", before, now, effects);
        long races =
                effects.stream().filter(ElectionEffect.Race.class::isInstance).count();
        check(races <= (now instanceof Role.Racing && !isSilent ? 1 : 0), "%s races with %s", now, effects);
    }

    private void apply(ElectionEvent event, ElectionStep step) {
        switch (event) {
            case ElectionEvent.Stored stored -> stored(stored.event(), step);
            case ElectionEvent.Judged judged -> judged(judged.verdict(), step);
            case ElectionEvent.Surveyed surveyed -> {
                fitness.surveyed(surveyed.survey(), step);
                preference.takeOverIfPreferred(step);
            }
            case ElectionEvent.EpochRefused refused -> incumbent.epochRefused(refused.brokers(), step);
            case ElectionEvent.Failed failed -> failed(failed.reason(), step);
            case ElectionEvent.Leave leave -> incumbent.resignAndEnter(new Role.Closed(), leave.reason(), step);
            case ElectionEvent.TurnEnded ended -> fitness.judgeIfOutdated(step);
            case ElectionEvent.InRole timer when role.hasCancelled(timer) -> {}
            case ElectionEvent.InRole timer -> apply(timer.event(), step);
            case ElectionEvent.SurveyDue due -> surveys.survey(due.broker(), step);
            case ElectionEvent.SilentWinnerDue due ->
                step.peers()
                        .silenceOf(due.nodeId())
                        .ifPresent(dead -> replacement.replaceIfController(dead, due.epoch(), step));
            case Timer timer -> fired(timer, step);
        }
    }

    private void stored(StoreEvent.ForElection event, ElectionStep step) {
        switch (event) {
            case StoreEvent.SessionStarted started -> candidate.run(step);
            case StoreEvent.SessionExpired expired ->
                incumbent.resignAndEnter(new Role.NoSession(), "the ZooKeeper session expired", step);
            case StoreEvent.Elected(Term term) -> {
                if (candidate.accepts(term, step)) {
                    knownEpoch = Math.max(knownEpoch, term.epoch());
                    preference.termBegan();
                    incumbent.begin(term, step);
                }
            }
            case StoreEvent.Loaded loaded -> incumbent.loaded(loaded, step);
            case StoreEvent.ElectionLost lost -> lost(lost.owner(), step);
            case StoreEvent.ElectionFailed late when role() instanceof Role.Active -> {}
            case StoreEvent.ElectionFailed failed -> failed(failed.reason(), step);
            case StoreEvent.ControllerObserved observed -> {
                if (!candidate.runIfVacant(observed, step)) {
                    reviewController(step);
                }
                incumbent.controllerObserved(observed, step);
                if (candidate.awaitsDecidedRace(step)) {
                    lost(observed.owner(), step);
                }
            }
            case StoreEvent.EpochObserved observed -> epochObserved(observed.epoch(), step);
            case StoreEvent.BrokersObserved observed -> registrationsChanged(step);
            case StoreEvent.ControllerOnlyNodesObserved observed -> registrationsChanged(step);
            case StoreEvent.Unopposed accused -> candidate.peersFailedToObject(step);
            case StoreEvent.SilenceObserved observed -> {
                incumbent.reportsChanged(step);
                candidate.reportsChanged(step);
                preference.takeOverIfPreferred(step);
            }
            case StoreEvent.PreferredControllersObserved observed -> {
                headStart.preferred(observed);
                preference.preferred(observed, step);
            }
            case StoreEvent.ImageStale stale -> incumbent.renew(stale.reason(), step);
            case StoreEvent.CommitFailed late when !incumbent.holds(late.term()) -> {}
            case StoreEvent.CommitFailed failed -> failed("a commit failed: " + failed.reason(), step);
            case StoreEvent.CommitCollided late when !incumbent.holds(late.term()) -> {}
            case StoreEvent.CommitCollided collided ->
                incumbent.renew("a commit conflicted with another client's write: " + collided.reason(), step);
        }
    }

    private void judged(MembershipEffect.Verdict verdict, ElectionStep step) {
        switch (verdict) {
            case MembershipEffect.Suspected suspected -> replacement.died(suspected.dead(), knownEpoch, step);
            case MembershipEffect.Unreachable silent -> replacement.died(silent.dead(), knownEpoch, step);
            case MembershipEffect.OwnVerdict known when isSilent == step.peers().isThisNodeSuspected() -> {}
            case MembershipEffect.OwnVerdict own when own.suspected() -> incumbent.reportedSilent(step);
            case MembershipEffect.OwnVerdict ended -> {
                candidate.heardAgain(step);
                preference.takeOverIfPreferred(step);
            }
            case MembershipEffect.Revived revived -> {}
            case MembershipEffect.Reachable reachable -> {}
        }
    }

    private void fired(Timer timer, ElectionStep step) {
        pending.remove(timer);
        switch (timer) {
            case BACKOFF -> candidate.run(step);
            case HEAD_START -> candidate.race(new ElectionEffect.RunForController(), step);
            case TAKEOVER_LIMIT, TAKEOVER_CHECK -> preference.takeOverIfPreferred(step);
            case HEARTBEAT_REVIEW -> fitness.reviewHeartbeats(step);
            case LOAD_TIMEOUT -> incumbent.loadTimedOut(step);
            case FITNESS_CHECK -> incumbent.checkFitness(step);
            case CUT_CHECK -> incumbent.resignIfCut(step);
        }
    }

    private void lost(OptionalInt winner, ElectionStep step) {
        if (candidate.lost(winner, step)) {
            replacement.removeDeadWinner(knownEpoch, step);
            reviewController(step);
        }
    }

    private void reviewController(ElectionStep step) {
        replacement.awaitSilentWinner(knownEpoch, step);
        preference.takeOverIfPreferred(step);
    }

    private void epochObserved(int epoch, ElectionStep step) {
        knownEpoch = Math.max(knownEpoch, epoch);
        if (role() instanceof Role.Waiting) {
            // The last race may have failed because the epoch could not be parsed, and it may be repaired now.
            candidate.run(step);
        } else if (role() instanceof Role.InTerm held && epoch != held.term().epoch()) {
            failed("/controller_epoch changed to " + epoch, step);
        }
    }

    private void registrationsChanged(ElectionStep step) {
        fitness.registrationsChanged(step);
        preference.takeOverIfPreferred(step);
    }

    private void failed(String reason, ElectionStep step) {
        if (role() instanceof Role.InTerm) {
            incumbent.resignAndRunAgain(reason, step);
        } else {
            candidate.failed(reason, step);
        }
    }

    public Role role() {
        return role.get();
    }

    /** The node that holds {@code /controller}; empty if there is none, or the znode cannot be parsed. */
    public OptionalInt controllerId() {
        return candidate.controllerId();
    }

    /** Whether that node is the controller, and this node is a standby. */
    public boolean follows(int nodeId) {
        return candidate.follows(nodeId);
    }

    /** The highest controller epoch seen so far; 0 before the first. */
    public int knownEpoch() {
        return knownEpoch;
    }

    /** A view of what the brokers' surveys have shown. Other packages can only read it. */
    public NodeFitness fitness() {
        return fitness;
    }
}
