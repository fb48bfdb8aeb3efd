package io.regent.controller.detect.verdict;

import io.regent.common.AttemptLimit;
import io.regent.controller.loop.port.SilenceReports;
import io.regent.controller.loop.state.Resignation;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds pairs of nodes that do not reach each other, although the other nodes reach both. No verdict follows from such
 * a cut. Each leader removes the follower behind it from its ISRs instead, and needs a controller for that. So a node
 * at one end of a cut leaves {@code /controller} to a node that all others reach. Used by the loop only.
 */
public final class PartialCuts {

    /**
     * How long a broker must report the controller before that resigns. After a pause of the controller, the report is
     * withdrawn or becomes a verdict within this time.
     */
    public static final long CONFIRM_MS = 500;

    /** A cut that comes and goes may cost a node its term this often within {@link #WINDOW_MS}. */
    public static final int MAX_RESIGNATIONS = 3;

    private static final long WINDOW_MS = 300_000;

    private final int nodeId;
    private final Peers peers;
    private final SilentNodes silentNodes;
    private final Resignation resignation = new Resignation(1);
    private final AttemptLimit resignations = new AttemptLimit(MAX_RESIGNATIONS, WINDOW_MS);

    public PartialCuts(int nodeId, Peers peers, SilentNodes silentNodes) {
        this.nodeId = nodeId;
        this.peers = peers;
        this.silentNodes = silentNodes;
    }

    /** The nodes at the other ends of this node's cuts. */
    public Set<Integer> cutOff() {
        return silentNodes.isThisNodeSuspected() ? Set.of() : cutOffFrom(nodeId);
    }

    private Set<Integer> cutOffFrom(int node) {
        Set<Integer> others = reports().separatedFrom(node);
        others.removeIf(this::hasFailed);
        return others;
    }

    private boolean hasFailed(int node) {
        return !peers.isWatched(node) || peers.isSuspected(node) || peers.isUnreachable(node);
    }

    /** Why other nodes should run for controller first; empty unless there is a better one. */
    public Optional<String> reasonToYield() {
        Set<Integer> brokers = brokersAmong(cutOff());
        boolean hasBetterNode = !brokers.isEmpty()
                && reports().witnesses().stream()
                        .anyMatch(other -> other != nodeId
                                && !hasFailed(other)
                                && cutOffFrom(other).isEmpty());
        return hasBetterNode
                ? Optional.of("it is cut off from the brokers " + brokers + ", which other nodes reach")
                : Optional.empty();
    }

    /**
     * Whether a broker says that it cannot reach this node. This node's own report is no reason to resign, since that
     * broker may hang, and then a verdict follows.
     */
    public boolean isReportedByBroker() {
        Set<Integer> reporters = brokersAmong(reports().reportersOf(nodeId));
        return cutOff().stream().anyMatch(reporters::contains);
    }

    /** Why the controller should resign now. It resigns only once for as long as a broker reports it. */
    public Optional<String> reasonToResign(long nowMs) {
        return reasonToYield()
                .filter(reason -> isReportedByBroker() && resignation.isDue(true) && resignations.tryAcquire(nowMs));
    }

    /** The witnesses' reports have changed. */
    public void reportsChanged() {
        if (!isReportedByBroker()) {
            resignation.startOver();
        }
    }

    private Set<Integer> brokersAmong(Set<Integer> nodes) {
        Set<Integer> brokers = new TreeSet<>(nodes);
        brokers.removeIf(id -> peers.registered().stream().noneMatch(broker -> broker.id() == id));
        return brokers;
    }

    private SilenceReports reports() {
        return silentNodes.reports();
    }
}
