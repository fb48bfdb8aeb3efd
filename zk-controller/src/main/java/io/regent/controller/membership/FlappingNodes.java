package io.regent.controller.membership;

import static io.regent.common.Invariant.check;

import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the processes that are suspected again and again. Each verdict interrupts the writes of their ISRs, so such a
 * node has to work for a while before it gets its roles back. Each node counts for itself, so nothing is stored.
 */
public final class FlappingNodes {

    /** Operators configure this logger by its released name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.regent.controller.detect.verdict.FlappingNodes");

    /** The wait after the second verdict. It doubles with each further one. */
    public static final long FIRST_WAIT_MS = 5_000;

    /** The longest time for which partitions do without a replica that works. */
    static final long MAX_WAIT_MS = 60_000;

    /** A node that has worked for this long starts over. */
    public static final long FORGET_MS = 300_000;

    /** In both states, {@code waitMs} is the wait that follows the latest verdict; 0 after the first. */
    private sealed interface History {}

    private record Down(long waitMs) implements History {}

    private record Back(long waitMs, long sinceMs) implements History {}

    private final Map<Integer, History> histories = new HashMap<>();

    /** The timestamp of each node's registration, which is the same for all registrations of one process. */
    private final Map<Integer, Long> processes = new HashMap<>();

    /** Counts the verdicts of a step. A restart ends the wait, so the deaths of different processes do not add up. */
    void update(Peers peers, MembershipStep step) {
        histories.keySet().removeIf(id -> !peers.isWatched(id));
        for (BrokerRegistration node : peers.nodes()) {
            if (!Objects.equals(processes.put(node.id(), node.timestampMs()), node.timestampMs())) {
                histories.remove(node.id());
            }
        }
        for (MembershipEffect effect : List.copyOf(step.effects())) {
            if (effect instanceof MembershipEffect.Suspected verdict) {
                suspected(verdict.dead(), step.nowMs());
            } else if (effect instanceof MembershipEffect.Revived revived && !peers.isSuspected(revived.nodeId())) {
                revived(revived.nodeId(), step);
            }
        }
        histories.forEach((id, history) ->
                check(history instanceof Down == peers.isSuspected(id), "node %s is wrongly %s", id, history));
    }

    private void suspected(PeerWatch.Dead dead, long nowMs) {
        History before = histories.get(dead.brokerId());
        if (before instanceof Back back && nowMs - back.sinceMs() <= FORGET_MS) {
            histories.put(dead.brokerId(), new Down(Math.clamp(2 * back.waitMs(), FIRST_WAIT_MS, MAX_WAIT_MS)));
        } else if (!(before instanceof Down)) {
            histories.put(dead.brokerId(), new Down(0));
        }
    }

    private void revived(int nodeId, MembershipStep step) {
        if (!(histories.get(nodeId) instanceof Down history)) {
            return;
        }
        histories.put(nodeId, new Back(history.waitMs(), step.nowMs()));
        if (history.waitMs() > 0) {
            LOG.warn(
                    "Node {} has hung or been silent repeatedly. It stays out of ISRs and leadership for {} s, except where"
                            + " too few replicas are in sync.",
                    nodeId,
                    history.waitMs() / 1_000);
            step.after(history.waitMs(), new MembershipEvent.FlappingWaitEnded());
        }
    }

    /** The nodes whose wait is not over. */
    Set<Integer> waiting(long nowMs) {
        return histories.keySet().stream()
                .filter(id -> switch (histories.get(id)) {
                    case Down down -> down.waitMs() > 0;
                    case Back back -> nowMs - back.sinceMs() < back.waitMs();
                })
                .collect(Collectors.toUnmodifiableSet());
    }
}
