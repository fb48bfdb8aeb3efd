package io.regent.controller.detect.verdict;

import io.regent.controller.core.event.Event;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.port.StoreEvent;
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
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Knows which nodes have a ZooKeeper session, and which of them are suspected. Used by the loop only.
 *
 * <p>A suspicion belongs to a node, not to one of its registrations. The suspicion ends when the node responds or is
 * gone. A node is gone when it has neither a registration nor a tag.
 */
public final class Peers {

    private static final int NEVER = Integer.MAX_VALUE;

    private final PeerWatch watch;
    private final RollCalls rollCalls;
    private final Consumer<List<BrokerRegistration>> whenObserved;
    /** The last registration of each node that is not gone. */
    private final Map<Integer, BrokerRegistration> watched = new TreeMap<>();
    /** For each watched node, the broker epoch since which it has been watched without a break. */
    private final Map<Integer, Long> firstEpochs = new HashMap<>();
    /** The deaths that this node has detected itself, by node id. */
    private final Map<Integer, Death> deaths = new TreeMap<>();
    /** The nodes that are suspected because the witnesses report them. */
    private final Set<Integer> silent = new TreeSet<>();

    /** The nodes that the witnesses report as silent, but that keep their leaderships until their sessions end. */
    private final Set<Integer> unreachable = new TreeSet<>();

    /** The brokers whose last registration had no tag. */
    private final Set<Integer> kafkaBrokers = new TreeSet<>();

    private boolean knowsBrokers;
    private List<BrokerRegistration> brokers = List.of();
    private Set<Integer> deregistered = Set.of();
    private List<BrokerRegistration> controllerOnlyNodes = List.of();

    /**
     * @param removedInEpoch the highest controller epoch known when {@code /controller} was taken from the node, or
     *     {@link #NEVER}
     */
    private record Death(PeerWatch.Dead report, int removedInEpoch) {}

    /** @param whenObserved receives {@link #nodes} whenever registrations were read */
    public Peers(PeerWatch watch, RollCalls rollCalls, Consumer<List<BrokerRegistration>> whenObserved) {
        this.whenObserved = whenObserved;
        this.watch = watch;
        this.rollCalls = rollCalls;
    }

    public void brokersObserved(StoreEvent.BrokersObserved observed) {
        // A registration that a controller has removed is a verdict too.
        if (observed.deregistered().stream().anyMatch(id -> !deregistered.contains(id) && !isSuspected(id))) {
            rollCalls.begin();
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
        observed();
    }

    public void controllerOnlyNodesObserved(List<BrokerRegistration> registered) {
        controllerOnlyNodes = registered;
        observed();
    }

    private void observed() {
        watched.keySet().retainAll(deregistered);
        Stream.concat(brokers.stream(), controllerOnlyNodes.stream()).forEach(node -> {
            watched.put(node.id(), node);
            firstEpochs.putIfAbsent(node.id(), node.epoch());
        });
        firstEpochs.keySet().retainAll(watched.keySet());
        deaths.keySet().retainAll(watched.keySet());
        silent.retainAll(watched.keySet());
        unreachable.retainAll(watched.keySet());
        watch.watch(nodes());
        whenObserved.accept(nodes());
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
    boolean isWatched(int nodeId) {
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
        return deaths.containsKey(nodeId) || silent.contains(nodeId);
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
                unreachable,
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
                .setUnreachable(unreachable)
                .image();
    }

    /** Records a verdict. For this node's own reports, {@link DeathReports} has already begun the roll call. */
    void died(PeerWatch.Dead dead) {
        if (dead.sign() == PeerWatch.Sign.SILENCE) {
            rollCalls.begin();
            silent.add(dead.brokerId());
        } else {
            deaths.put(dead.brokerId(), new Death(dead, NEVER));
        }
    }

    /** Records that a peer has responded to this node. The witnesses may still report that peer as silent. */
    void revived(PeerWatch.Revived revived) {
        deaths.computeIfPresent(
                revived.brokerId(),
                (id, death) -> death.report().brokerEpoch() <= revived.brokerEpoch() ? null : death);
    }

    /** The witnesses' verdict has ended. Returns whether the node was suspected because of that verdict. */
    boolean silenceEnded(int nodeId) {
        unreachable.remove(nodeId);
        return silent.remove(nodeId);
    }

    void unreachable(int nodeId) {
        unreachable.add(nodeId);
    }

    boolean isUnreachable(int nodeId) {
        return unreachable.contains(nodeId);
    }

    boolean isSuspectedForSilence(int nodeId) {
        return silent.contains(nodeId);
    }

    /** The deaths that this node has found itself, of nodes that have not registered again since. */
    public List<PeerWatch.Dead> dead() {
        return deaths.values().stream()
                .map(Death::report)
                .filter(this::isOfLastRegistration)
                .toList();
    }

    public boolean isOfLastRegistration(PeerWatch.Dead dead) {
        BrokerRegistration last = watched.get(dead.brokerId());
        return last != null && last.epoch() == dead.brokerEpoch();
    }

    /**
     * Records that {@code /controller} is being taken from the dead node, whose term has this epoch or an earlier
     * epoch.
     */
    public void controllerRemoved(PeerWatch.Dead dead, int epoch) {
        deaths.computeIfPresent(dead.brokerId(), (id, death) -> new Death(death.report(), epoch));
    }

    /**
     * The death of the node that holds {@code /controller}, if this node has found one. A node that has registered
     * again, or has won an election since its removal, is evidently running, so a single node's report is not enough to
     * replace it.
     *
     * @param epoch the highest controller epoch known
     */
    public Optional<PeerWatch.Dead> deathOfController(int nodeId, int epoch) {
        return Optional.ofNullable(deaths.get(nodeId))
                .filter(death -> death.removedInEpoch() >= epoch)
                .map(Death::report)
                .filter(this::isOfLastRegistration);
    }
}
