package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.Delays;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.port.Timers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the nodes that hang or fall silent again and again. Each time costs the writes of their ISRs a timeout, so such
 * a node has to work for a while before it gets its roles back. Every node sees the same verdicts, so leaders and later
 * controllers know the wait without anything being stored. Used by the loop only.
 *
 * <p>A death by closed connections does not count: it costs no timeout, and the next process is another one.
 */
public final class FlappingNodes {

    private static final Logger LOG = LoggerFactory.getLogger(FlappingNodes.class);

    /** The wait after the second verdict. It doubles with each further one. */
    public static final long FIRST_WAIT_MS = 5_000;

    /** The longest time for which partitions do without a replica that works. */
    static final long MAX_WAIT_MS = 60_000;

    /** A node that has worked for this long starts over. */
    public static final long FORGET_MS = 300_000;

    private static final long SUSPECTED = Long.MAX_VALUE;

    /**
     * @param waitMs the wait that follows the last verdict; 0 after the first
     * @param revivedMs when the last verdict ended, or {@link #SUSPECTED}
     */
    private record History(long waitMs, long revivedMs) {}

    private final Timers timers;
    private final Delays delays;
    private final Map<Integer, History> histories = new HashMap<>();

    public FlappingNodes(Timers timers, Delays delays) {
        this.timers = timers;
        this.delays = delays;
    }

    public void suspected(PeerWatch.Dead dead) {
        History before = histories.get(dead.brokerId());
        if (dead.sign() == PeerWatch.Sign.CLOSED_CONNECTIONS) {
            histories.remove(dead.brokerId());
        } else if (before == null
                || (before.revivedMs() != SUSPECTED && timers.nowMs() - before.revivedMs() > FORGET_MS)) {
            histories.put(dead.brokerId(), new History(0, SUSPECTED));
        } else if (before.revivedMs() != SUSPECTED) {
            histories.put(
                    dead.brokerId(),
                    new History(Math.clamp(2 * before.waitMs(), FIRST_WAIT_MS, MAX_WAIT_MS), SUSPECTED));
        }
    }

    /** No verdict on the node is left. */
    public void revived(int nodeId) {
        History history = histories.get(nodeId);
        if (history == null || history.revivedMs() != SUSPECTED) {
            return;
        }
        histories.put(nodeId, new History(history.waitMs(), timers.nowMs()));
        if (history.waitMs() > 0) {
            LOG.warn(
                    "Node {} has hung or been silent repeatedly. It stays out of ISRs and leadership for {} s, except where"
                            + " too few replicas are in sync.",
                    nodeId,
                    history.waitMs() / 1_000);
            // The loop publishes its status after each turn, so the end of the wait only has to cause one.
            delays.after(history.waitMs(), () -> {});
        }
    }

    /** Forgets the nodes that are gone, so that a restart ends the wait. */
    public void retain(Peers peers) {
        histories.keySet().removeIf(id -> !peers.isWatched(id));
    }

    /** The nodes whose wait is not over. */
    public Set<Integer> waiting() {
        long nowMs = timers.nowMs();
        return histories.entrySet().stream()
                .filter(each -> each.getValue().waitMs() > 0
                        && nowMs - each.getValue().waitMs() < each.getValue().revivedMs())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
