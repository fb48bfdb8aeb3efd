package io.regent.controller.sim;

import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The followers that have left a leader's ISR sooner than they would in Kafka. It models the broker's
 * {@code EarlyLeavers}, and uses only what the leader's node knows.
 */
final class SimEarlyLeavers {

    /** One and a half times the default of {@code replica.lag.time.max.ms}. */
    private static final long LONGEST_LAG_MS = 45_000;

    private final Map<Integer, Long> leftMs = new HashMap<>();

    void clear() {
        leftMs.clear();
    }

    /**
     * Notes the former members that have left because the leader or the controller does not trust them.
     *
     * @param suspected the brokers that the controller suspects
     */
    void note(Replicas former, Replicas isr, Set<Integer> suspected, UnreliablePeers peers, long nowMs) {
        former.without(isr).stream()
                .filter(id -> suspected.contains(id) || peers.contains(id))
                .forEach(id -> leftMs.putIfAbsent(id, nowMs));
        leftMs.keySet().removeIf(isr::contains);
    }

    /** Notes the members that the leader removes for the sake of writes with acks=1. */
    void add(Replicas members, long nowMs) {
        members.stream().forEach(id -> leftMs.putIfAbsent(id, nowMs));
    }

    /** Whether Kafka would wait for a follower for which this leader does not. */
    boolean requireFlush(SimBroker.Replica led, UnreliablePeers peers, long nowMs) {
        return led.replicas.without(led.maximalIsr()).stream()
                .filter(id -> leftMs.containsKey(id) || peers.flapping().contains(id))
                .filter(peers.withSession()::contains)
                .mapToLong(id -> Math.max(leftMs.getOrDefault(id, 0L), led.caughtUpMs.getOrDefault(id, 0L)))
                .anyMatch(sinceMs -> nowMs - sinceMs <= LONGEST_LAG_MS);
    }
}
