package io.regent.controller.election;

import io.regent.controller.detect.verdict.Peers;
import io.regent.controller.election.fitness.BrokerSurvey;
import io.regent.controller.election.fitness.Fitness;
import io.regent.controller.loop.port.BrokerLink;
import io.regent.controller.loop.state.Candidacy;
import io.regent.controller.loop.state.CurrentPhase;
import io.regent.controller.loop.state.NodeSettings;
import io.regent.controller.loop.state.Resignation;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Finding;
import io.regent.metadata.ProtocolLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What {@link Fitness} says about this node now, and what follows from that for its candidacy. Used by the loop only.
 */
public final class NodeFitness {

    private static final Logger LOG = LoggerFactory.getLogger(NodeFitness.class);

    /** Leaves time for several surveys, since a broker's authorizer may deny requests while it starts. */
    public static final int FAILED_CHECKS_TO_RESIGN = 5;

    private final NodeSettings settings;
    private final BrokerLink link;
    private final CurrentPhase phase;
    private final Peers peers;
    private final BrokerReachability reachability;
    private final BrokerSurveys surveys;
    private final Resignation resignation = new Resignation(FAILED_CHECKS_TO_RESIGN);

    private List<Finding> findings = List.of();
    private Optional<Finding> disqualification = Optional.empty();
    private Set<Integer> withUncappedMinIsr = Set.of();
    private boolean outdated;
    /** Whether the findings were made while most heartbeats failed. */
    private boolean missedMost;

    private boolean reviewPending;

    public NodeFitness(
            NodeSettings settings,
            BrokerLink link,
            CurrentPhase phase,
            Peers peers,
            BrokerReachability reachability,
            BrokerSurveys surveys) {
        this.settings = settings;
        this.link = link;
        this.phase = phase;
        this.peers = peers;
        this.reachability = reachability;
        this.surveys = surveys;
    }

    private boolean hasControllerRole() {
        return settings.candidacy() != Candidacy.NEVER;
    }

    /**
     * A node that is only a broker needs to know no more than the versions of Apache Kafka's brokers. A node's own
     * broker is surveyed unless the node is alone, and so has nobody to give way to.
     */
    public void registrationsChanged() {
        outdated = true;
        boolean surveysItself =
                hasControllerRole() && peers.nodes().stream().anyMatch(node -> node.id() != settings.nodeId());
        if (surveys.cover(peers.registered().stream()
                .filter(broker -> broker.id() != settings.nodeId() || surveysItself)
                .filter(broker -> hasControllerRole() || broker.tag().isEmpty())
                .toList())) {
            resignation.allowAgain();
        }
    }

    public void surveyed(BrokerSurvey survey) {
        outdated = true;
        surveys.surveyed(survey);
    }

    /**
     * The lowest protocol of the live brokers; empty until each has reported its own. The core applies this node's as a
     * limit.
     */
    public Optional<ProtocolLevel> lowestProtocol() {
        List<BrokerRegistration> live = peers.live();
        List<BrokerSurvey> others = live.stream()
                .filter(broker -> broker.id() != settings.nodeId())
                .map(broker -> surveys.last(broker).orElseGet(() -> BrokerSurvey.blank(broker)))
                .toList();
        return others.isEmpty() && !live.isEmpty()
                ? Optional.of(ProtocolLevel.NEWEST)
                : BrokerSurvey.lowestProtocol(others);
    }

    /** The current findings, the most serious first. */
    public List<Finding> findings() {
        if (outdated) {
            judge();
        }
        return findings;
    }

    /** The brokers whose last survey {@linkplain BrokerSurvey#hasUncappedMinIsr says so}. */
    public Set<Integer> withUncappedMinIsr() {
        if (outdated) {
            judge();
        }
        return withUncappedMinIsr;
    }

    /** Why other nodes should be the controller, as last judged. It costs nothing, so an election may ask. */
    Optional<String> disqualification() {
        return disqualification.map(Finding::message);
    }

    boolean hasErrors() {
        reviewHeartbeats();
        return findings().stream().anyMatch(finding -> finding.level() == Finding.Level.ERROR);
    }

    /** Whether the last survey of this node's own broker found nobody at its advertised address. */
    boolean missesOwnBroker() {
        return peers.registered().stream()
                .filter(broker -> broker.id() == settings.nodeId())
                .flatMap(broker -> surveys.last(broker).stream())
                .anyMatch(survey -> survey.failedBy(BrokerSurvey.Cause.UNREACHABLE));
    }

    /**
     * Whether all is known that can be known. The survey of a broker that does not respond to heartbeats is not
     * awaited.
     */
    boolean isKnown() {
        boolean listenersMatter = peers.registered().stream()
                .flatMap(broker -> surveys.last(broker).stream())
                .anyMatch(survey -> survey.controllerListener().isPresent());
        return !(listenersMatter && ownListeners().isEmpty())
                && peers.live().stream().noneMatch(broker -> surveys.awaits(broker) && !reachability.misses(broker));
    }

    /** One periodic check of the active controller; returns the reason if it should resign. */
    public Optional<String> reasonToResign() {

        // Only new connections to all brokers show whether this node is at fault, as when its certificate has expired.
        if (!link.refusingBrokers().isEmpty()) {
            peers.registered().forEach(surveys::repeat);
        }
        boolean failed = hasErrors() && disqualification.isPresent();
        return resignation.isDue(failed) ? disqualification() : Optional.empty();
    }

    /** Heartbeats raise no event when they succeed again, so a finding that rests on them is reviewed until they do. */
    private void reviewHeartbeats() {
        boolean missesMost = reachability.missesMost();
        outdated |= missesMost != missedMost;
        missedMost = missesMost;
        if (missesMost && !reviewPending) {
            reviewPending = true;
            phase.afterInAnyPhase(BrokerReachability.CHECK_MS, () -> {
                reviewPending = false;
                reviewHeartbeats();
            });
        }
    }

    private void judge() {
        List<BrokerRegistration> brokers = peers.registered();
        Fitness.Node node = new Fitness.Node(
                settings.nodeId(), !settings.controllerOnly(), hasControllerRole(), ownListeners(), link.principal());
        List<Finding> found =
                Fitness.of(node, brokers.stream().map(this::current).toList());
        found.stream().filter(this::isNew).forEach(this::log);
        findings = found;
        withUncappedMinIsr = brokers.stream()
                .flatMap(broker -> surveys.last(broker).stream())
                .filter(BrokerSurvey::hasUncappedMinIsr)
                .map(BrokerSurvey::id)
                .collect(Collectors.toUnmodifiableSet());
        outdated = false;
        disqualification = Fitness.disqualification(settings.nodeId(), found, brokers.size());
        if (disqualification.isEmpty()) {
            resignation.startOver();
        }
    }

    /**
     * Heartbeats are more recent than a survey that once succeeded. A node's own broker may not accept connections yet.
     */
    private BrokerSurvey current(BrokerRegistration broker) {
        BrokerSurvey last = surveys.last(broker).orElseGet(() -> BrokerSurvey.blank(broker));
        if (broker.id() == settings.nodeId() && last.failedBy(BrokerSurvey.Cause.UNREACHABLE)) {
            return BrokerSurvey.blank(broker);
        }
        return missedMost && last.failure().isEmpty() && reachability.misses(broker)
                ? BrokerSurvey.failed(broker, BrokerSurvey.Cause.UNREACHABLE, "no response to heartbeats")
                : last;
    }

    private List<Endpoint> ownListeners() {
        return peers.nodes().stream()
                .filter(node -> node.id() == settings.nodeId())
                .flatMap(node -> node.endpoints().stream())
                .toList();
    }

    /** The surveys of a cluster arrive one by one, so a finding that only names more brokers is not new. */
    private boolean isNew(Finding finding) {
        return findings.stream().noneMatch(known -> known.code().equals(finding.code()));
    }

    /** Brokers that start or die are unreachable for a moment. That is logged only where it has a consequence. */
    private void log(Finding finding) {
        if (finding.code().equals(Fitness.BROKER_UNREACHABLE)) {
            return;
        }
        String text = finding.code() + ": " + finding.message() + " " + finding.remedy();
        if (finding.level() == Finding.Level.ERROR) {
            LOG.warn("[Controller id={}] does not fit this cluster: {}", settings.nodeId(), text);
        } else {
            LOG.info("[Controller id={}] could not check all brokers: {}", settings.nodeId(), text);
        }
    }
}
