package io.regent.broker.replica;

import com.google.common.collect.Maps;
import io.regent.controller.status.UnreliablePeers;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The followers of one partition that have left its ISR sooner than they would in Kafka. Immutable and pure.
 *
 * <p>Kafka acknowledges nothing without such a follower, and so keeps every acknowledged record if the other replicas
 * lose power. Regent acknowledges without it. To keep those records too, the leader commits only what it has flushed,
 * and the controller finds that copy after a power cut.
 *
 * <p>A follower leaves early if it is suspected, cut off or short of disk space. It counts until it is back in the ISR,
 * or until Kafka would have removed it too: its session has ended, or it has lagged for too long.
 *
 * @param leftMs when this leader learned that each has left
 */
record EarlyLeavers(Map<Integer, Long> leftMs) {
    static final EarlyLeavers NONE = new EarlyLeavers(Map.of());

    EarlyLeavers with(Collection<Integer> followers, long nowMs) {
        Map<Integer, Long> next = new HashMap<>(leftMs);
        followers.forEach(id -> next.putIfAbsent(id, nowMs));
        return new EarlyLeavers(Map.copyOf(next));
    }

    /** Forgets the members of this ISR. */
    EarlyLeavers outside(Set<Integer> isr) {
        return new EarlyLeavers(Map.copyOf(Maps.filterKeys(leftMs, id -> !isr.contains(id))));
    }

    /** Whether Kafka would wait for a follower that is not in the ISR. */
    boolean kafkaWaitsFor(int id, FollowerState follower, UnreliablePeers peers, long nowMs, long lagTimeMaxMs) {
        // A follower that hangs repeatedly is kept out although it keeps up, and Kafka would let it join.
        boolean counts = leftMs.containsKey(id) || peers.flapping().contains(id);
        long lagMs = nowMs - Math.max(leftMs.getOrDefault(id, 0L), follower.lastCaughtUpMs());
        // Kafka looks for lagging followers only every half lag time.
        return counts && peers.withSession().contains(id) && lagMs <= lagTimeMaxMs + lagTimeMaxMs / 2;
    }
}
