package io.regent.controller.election;

import io.regent.controller.detect.verdict.Peers;
import io.regent.controller.election.fitness.BrokerSurvey;
import io.regent.controller.loop.port.LoopPorts;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.state.Resignation;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Judges whether this node gets responses from enough registered brokers to be the controller. If it fails to reach
 * more than half of them, it lets other nodes run for controller first, since its own network or listener name may be
 * at fault. A broker that is known to refuse this node is left to {@link NodeFitness}: otherwise one misconfigured
 * broker and one dead one would make a healthy node stand back. Used by the loop only.
 */
public final class BrokerReachability {

    /** How soon to check again while connections are being made. */
    public static final long FIRST_CHECK_MS = 50;

    /** The interval between the checks of an active controller. */
    public static final long CHECK_MS = 1_000;

    /** How long this node waits for others to become the controller first; a healthy one needs a fraction of it. */
    public static final long HEAD_START_MS = 3_000;

    /**
     * An active controller resigns after so many failed checks in a row. Apache Kafka's brokers register before they
     * accept connections, and several that start at once on a slow machine refuse them for seconds.
     */
    public static final int FAILED_CHECKS_TO_RESIGN = 10;

    private final int nodeId;
    private final LoopPorts ports;
    private final Peers peers;
    private final BrokerSurveys surveys;

    private final Resignation resignation = new Resignation(FAILED_CHECKS_TO_RESIGN);

    public BrokerReachability(int nodeId, LoopPorts ports, Peers peers, BrokerSurveys surveys) {
        this.nodeId = nodeId;
        this.ports = ports;
        this.peers = peers;
        this.surveys = surveys;
    }

    private PeerWatch.ConnectionState connectionState(BrokerRegistration broker) {
        if (broker.id() == nodeId) {
            return PeerWatch.ConnectionState.CONNECTED;
        }
        return ports.link().hasUsableListener(broker)
                ? ports.peers().connectionState(broker.id())
                : PeerWatch.ConnectionState.FAILED;
    }

    /** Whether the broker cannot be connected to, or does not respond. */
    boolean misses(BrokerRegistration broker) {
        return connectionState(broker) == PeerWatch.ConnectionState.FAILED;
    }

    private long missed() {
        return peers.registered().stream()
                .filter(this::misses)
                .filter(broker -> surveys.last(broker)
                        .filter(BrokerSurvey::refusesConnections)
                        .isEmpty())
                .count();
    }

    /** Whether at least half of the brokers respond. Needed to take over from another controller. */
    boolean reachesHalf() {
        long connected = peers.registered().stream()
                .filter(broker -> connectionState(broker) == PeerWatch.ConnectionState.CONNECTED)
                .count();
        return peers.knowsBrokers() && 2 * connected >= peers.registered().size();
    }

    /**
     * Whether more than half of the brokers cannot be connected to, or do not respond. False while the attempts are in
     * progress.
     */
    boolean missesMost() {
        return 2 * missed() > peers.registered().size();
    }

    /**
     * Checks the connections; true if the controller should resign. True only once until more brokers can be reached.
     */
    public boolean shouldResign() {
        return resignation.isDue(missesMost());
    }

    /**
     * Describes the problem for the operator, with the listener names, since a wrong one is the most frequent cause.
     */
    public String describe() {
        List<BrokerRegistration> registered = peers.registered();
        Set<String> listeners = registered.stream()
                .flatMap(broker -> broker.endpoints().stream())
                .map(Endpoint::listener)
                .collect(Collectors.toCollection(TreeSet::new));
        return "it cannot reach " + missed() + " of " + registered.size()
                + " brokers on the listener named by its inter.broker.listener.name; their listeners are "
                + String.join(", ", listeners);
    }
}
