package io.regent.controller.membership;

import static io.regent.common.Invariant.check;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.Replaceability;
import io.regent.controller.status.Replaceability.ControllerKind;
import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.RollCall;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Knows which nodes have a ZooKeeper session, and which of them are suspected.
 *
 * <p>A suspicion belongs to a node, not to one of its registrations. The suspicion ends when the node responds or is
 * gone. A node is gone when it has neither a registration nor a tag.
 */
public final class Peers {

    private final int ownId;
    private final RollCalls rollCalls;
    private final FlappingNodes flapping;
    /** The last registration of each node that is not gone. */
    private final Map<Integer, BrokerRegistration> watched = new TreeMap<>();
    /** For each watched node, the broker epoch since which it has been watched without a break. */
    private final Map<Integer, Long> firstEpochs = new HashMap<>();
    /** The deaths that this node has detected itself, by node id. */
    private final Map<Integer, PeerWatch.Dead> deaths = new TreeMap<>();
    /** Whether the latest death of each node rests on an accusation. */
    private final Map<Integer, Boolean> unopposed = new HashMap<>();

    /** The witnesses' verdicts on other nodes, by node id. */
    private final Map<Integer, Silence> silences = new TreeMap<>();

    /** The brokers whose last registration had no tag. */
    private final Set<Integer> kafkaBrokers = new TreeSet<>();

    private boolean knowsBrokers;
    private List<BrokerRegistration> brokers = List.of();
    private Set<Integer> deregistered = Set.of();
    private List<BrokerRegistration> controllerOnlyNodes = List.of();
    private SilenceReports reports = SilenceReports.NONE;
    private Set<Integer> witnessesAgainstThis = Set.of();

    private record Silence(PeerWatch.Dead dead, Set<Integer> witnesses, Standing standing) {}

    Peers(int ownId, RollCalls rollCalls, FlappingNodes flapping) {
        this.ownId = ownId;
        this.rollCalls = rollCalls;
        this.flapping = flapping;
    }

    void brokersObserved(StoreEvent.BrokersObserved observed, MembershipStep step) {
        // A registration that a controller has removed is a verdict too.
        if (observed.deregistered().stream().anyMatch(id -> !deregistered.contains(id) && !isSuspected(id))) {
            rollCalls.begin(step);
        }
        brokers = observed.brokers();
        deregistered = observed.deregistered();
        knowsBrokers = true;
        for (BrokerRegistration broker : brokers) {
            if (broker.tag().isEmpty()) {
                kafkaBrokers.add(broker.id());
            } else {
                kafkaBrokers.remove(broker.id());
            }
        }
        observed(step);
    }

    void controllerOnlyNodesObserved(List<BrokerRegistration> registered, MembershipStep step) {
        controllerOnlyNodes = registered;
        observed(step);
    }

    private void observed(MembershipStep step) {
        watched.keySet().retainAll(deregistered);
        Stream.concat(brokers.stream(), controllerOnlyNodes.stream()).forEach(node -> {
            watched.put(node.id(), node);
            firstEpochs.putIfAbsent(node.id(), node.epoch());
        });
        firstEpochs.keySet().retainAll(watched.keySet());
        deaths.keySet().retainAll(watched.keySet());
        silences.keySet().retainAll(watched.keySet());
        step.add(new MembershipEffect.Watch(nodes()));
    }

    void reportsObserved(SilenceReports now) {
        reports = now;
        witnessesAgainstThis = now.verdict(ownId, witnessesAgainstThis);
    }

    void died(PeerWatch.Dead dead, boolean isUnopposed) {
        deaths.put(dead.brokerId(), dead);
        unopposed.put(dead.brokerId(), isUnopposed);
    }

    /** Whether the node is missing in ZooKeeper too, so that this node's own network is not to blame. */
    public boolean hasFailedToObject(int nodeId) {
        return deaths.containsKey(nodeId) && unopposed.get(nodeId) && isOfLastRegistration(deaths.get(nodeId));
    }

    /** Records that a peer has responded to this node. The witnesses may still report that peer as silent. */
    void revived(PeerWatch.Revived revived) {
        deaths.computeIfPresent(
                revived.brokerId(), (id, dead) -> dead.brokerEpoch() <= revived.brokerEpoch() ? null : dead);
    }

    void silent(PeerWatch.Dead dead, Set<Integer> witnesses, Standing standing) {
        silences.put(dead.brokerId(), new Silence(dead, witnesses, standing));
    }

    void silenceEnded(int nodeId) {
        silences.remove(nodeId);
    }

    /** Every verdict must be able to end: its node is watched, and the witnesses that it rests on still report it. */
    void checkInvariants() {
        for (PeerWatch.Dead dead : deaths.values()) {
            check(isWatched(dead) && dead.sign() != PeerWatch.Sign.SILENCE, "no detector would revoke %s", dead);
        }
        silences.forEach((id, silence) -> {
            check(id != ownId && isOfLastRegistration(silence.dead()), "%s is about no peer", silence);
            check(reports.reportersOf(id).containsAll(silence.witnesses()), "%s outlasts its reports", silence);
        });
    }

    /** Whether the registrations have been read. */
    public boolean knowsBrokers() {
        return knowsBrokers;
    }

    /** All registered brokers, suspected or not. */
    public List<BrokerRegistration> registered() {
        return brokers;
    }

    /**
     * Whether a broker of Apache Kafka is registered, or has been since this node started and may return at any time.
     */
    public boolean knowsKafkaBroker() {
        return !kafkaBrokers.isEmpty();
    }

    /** The last registrations of all nodes that are not gone, in the order of their ids. */
    public List<BrokerRegistration> nodes() {
        return List.copyOf(watched.values());
    }

    /** Whether the node was seen registered, and is not gone. */
    public boolean isWatched(int nodeId) {
        return watched.containsKey(nodeId);
    }

    /**
     * Whether the report concerns a node that is still watched. False for a late report about a node that has been gone
     * since, because the watch would never revoke such a report.
     */
    boolean isWatched(PeerWatch.Dead dead) {
        return dead.brokerEpoch() >= firstEpochs.getOrDefault(dead.brokerId(), Long.MAX_VALUE);
    }

    public boolean isSuspected(int nodeId) {
        return deaths.containsKey(nodeId) || standing(nodeId).isSuspected();
    }

    /** Whether the node is suspected or unreachable. */
    public boolean hasVerdict(int nodeId) {
        return isSuspected(nodeId) || isUnreachable(nodeId);
    }

    /** The registered brokers without the suspected ones. */
    public List<BrokerRegistration> live() {
        return brokers.stream().filter(broker -> !isSuspected(broker.id())).toList();
    }

    /** An event with the live, the suspected and the unreachable brokers. */
    public Event.BrokersObserved observation() {
        return new Event.BrokersObserved(
                live(),
                suspected(brokers),
                brokers.stream().filter(broker -> isSuspected(broker.id())).toList(),
                unreachable(),
                rollCall());
    }

    /** Without a suspected broker, the answers decide nothing. */
    public RollCall rollCall() {
        if (suspected().isEmpty()) {
            return RollCall.NONE;
        }
        return new RollCall(
                dead().stream()
                        .filter(dead -> dead.sign() == PeerWatch.Sign.CLOSED_CONNECTIONS)
                        .map(PeerWatch.Dead::brokerId)
                        .collect(Collectors.toSet()),
                live().stream()
                        .filter(rollCalls::hasAnswered)
                        .map(BrokerRegistration::id)
                        .collect(Collectors.toSet()));
    }

    /** Whether decisions should wait, because answers to the roll call are expected at any moment. */
    public boolean awaitsAnswers() {
        return rollCalls.isRecent()
                && live().stream().anyMatch(broker -> !rollCalls.hasAnswered(broker) && !isUnreachable(broker.id()));
    }

    /** The brokers that are neither live nor gone. */
    public Set<Integer> suspected() {
        return suspected(brokers);
    }

    private Set<Integer> suspected(Collection<BrokerRegistration> registered) {
        Set<Integer> ids = new TreeSet<>(deregistered);
        for (BrokerRegistration broker : registered) {
            if (isSuspected(broker.id())) {
                ids.add(broker.id());
            } else {
                ids.remove(broker.id());
            }
        }
        return ids;
    }

    /** Returns the image with this node's own knowledge added: which brokers are suspected or unreachable. */
    public ClusterImage withSuspicions(ClusterImage image) {
        Set<Integer> suspected = suspected(image.brokers().values());
        ImageEditor editor = image.edit();
        suspected.stream().filter(id -> image.broker(id).isPresent()).forEach(editor::removeBroker);
        return editor.setSuspected(suspected, image.brokers().values())
                .setUnreachable(unreachable())
                .image();
    }

    /** The nodes that work only in part. */
    public UnreliablePeers unreliable(long nowMs) {
        return new UnreliablePeers(cuts().cutOff(), flapping.waiting(nowMs));
    }

    public PartialCuts cuts() {
        return new PartialCuts(ownId, this);
    }

    SilenceReports reports() {
        return reports;
    }

    public boolean isThisNodeSuspected() {
        return !witnessesAgainstThis.isEmpty();
    }

    /** The witnesses' verdict against another node, if there is one. */
    public Optional<PeerWatch.Dead> silenceOf(int nodeId) {
        return Optional.ofNullable(silences.get(nodeId)).map(Silence::dead);
    }

    Set<Integer> witnessesAgainst(int nodeId) {
        return silences.containsKey(nodeId) ? silences.get(nodeId).witnesses() : Set.of();
    }

    Standing standing(int nodeId) {
        return silences.containsKey(nodeId) ? silences.get(nodeId).standing() : Standing.HEARD;
    }

    private boolean isUnreachable(int nodeId) {
        return standing(nodeId).isUnreachable();
    }

    private Set<Integer> unreachable() {
        return silences.keySet().stream().filter(this::isUnreachable).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The deaths that this node has found itself, of nodes that have not registered again since. */
    public List<PeerWatch.Dead> dead() {
        return deaths.values().stream().filter(this::isOfLastRegistration).toList();
    }

    public boolean isOfLastRegistration(PeerWatch.Dead dead) {
        BrokerRegistration last = watched.get(dead.brokerId());
        return last != null && last.epoch() == dead.brokerEpoch();
    }

    /** Deaths that only this node has found do not count: behind a cut, it misses brokers that others can elect. */
    Replaceability replaceability(int controllerId) {
        Set<Integer> others = brokers.stream()
                .map(BrokerRegistration::id)
                .filter(id -> id != ownId && !silences.containsKey(id))
                .collect(Collectors.toSet());
        return new Replaceability(isThisNodeSuspected(), kindOf(controllerId), others);
    }

    private ControllerKind kindOf(int controllerId) {
        if (controllerId == ownId) {
            return ControllerKind.THIS_NODE;
        }
        if (brokers.stream()
                .anyMatch(broker -> broker.id() == controllerId && broker.tag().isEmpty())) {
            return ControllerKind.KAFKA;
        }
        return isWatched(controllerId) ? ControllerKind.OTHER_REGENT_NODE : ControllerKind.UNKNOWN;
    }
}
