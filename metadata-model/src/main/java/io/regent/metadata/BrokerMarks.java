package io.regent.metadata;

import com.google.common.collect.Sets;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What operators have declared about brokers. A mark outlasts restarts of the broker and of the controller. Immutable.
 *
 * @param maintenance brokers that lead only where no other member of the ISR can, each with the wall-clock time in
 *     milliseconds at which it was marked
 * @param drained brokers that get no new replicas
 * @param leftMaintenance the drained brokers that have left maintenance. They are recorded so that repeating the
 *     command to leave maintenance does not end their drain
 * @param abandoned the brokers for which nothing waits, as far as {@link ClusterImage#isAbandoned} confirms it
 */
public record BrokerMarks(
        SortedMap<Integer, Long> maintenance,
        SortedSet<Integer> drained,
        SortedSet<Integer> leftMaintenance,
        SortedMap<Integer, Abandonment> abandoned) {

    public static final BrokerMarks NONE = new BrokerMarks(new TreeMap<>(), new TreeSet<>());

    public BrokerMarks {
        maintenance = Collections.unmodifiableSortedMap(new TreeMap<>(maintenance));
        drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
        leftMaintenance = Collections.unmodifiableSortedSet(new TreeSet<>(Sets.intersection(leftMaintenance, drained)));
        abandoned = Collections.unmodifiableSortedMap(new TreeMap<>(abandoned));
    }

    public BrokerMarks(SortedMap<Integer, Long> maintenance, SortedSet<Integer> drained) {
        this(maintenance, drained, new TreeSet<>(), new TreeMap<>());
    }

    public boolean isInMaintenance(int brokerId) {
        return !maintenance.isEmpty() && maintenance.containsKey(brokerId);
    }

    public boolean isDrained(int brokerId) {
        return drained.contains(brokerId);
    }

    /** The replicas in the order in which they should lead. */
    public Replicas leaderOrder(Replicas replicas) {
        return maintenance.isEmpty()
                ? replicas
                : replicas.filter(id -> !isInMaintenance(id)).union(replicas);
    }

    /** Marks these brokers as in maintenance. A broker that is already marked keeps its original timestamp. */
    public BrokerMarks withMaintenance(Set<Integer> brokerIds, long nowMs) {
        SortedMap<Integer, Long> next = new TreeMap<>(maintenance);
        brokerIds.forEach(id -> next.putIfAbsent(id, nowMs));
        return new BrokerMarks(next, drained, leftMaintenance, abandoned);
    }

    public BrokerMarks withoutMaintenance(Set<Integer> brokerIds) {
        SortedMap<Integer, Long> next = new TreeMap<>(maintenance);
        next.keySet().removeAll(brokerIds);
        return new BrokerMarks(
                next,
                drained,
                new TreeSet<>(Sets.union(leftMaintenance, Sets.intersection(brokerIds, maintenance.keySet()))),
                abandoned);
    }

    public BrokerMarks withDrained(Set<Integer> brokerIds) {
        SortedSet<Integer> next = new TreeSet<>(drained);
        next.addAll(brokerIds);
        return new BrokerMarks(maintenance, next, leftMaintenance, abandoned);
    }

    public BrokerMarks withoutDrained(Set<Integer> brokerIds) {
        SortedSet<Integer> next = new TreeSet<>(drained);
        next.removeAll(brokerIds);
        return new BrokerMarks(maintenance, next, leftMaintenance, abandoned);
    }

    /** Abandons these brokers. That ends their maintenance, which says that they are expected back. */
    public BrokerMarks withAbandoned(Set<Integer> brokerIds, KnownBrokers known) {
        SortedMap<Integer, Abandonment> next = new TreeMap<>(abandoned);
        brokerIds.forEach(id -> next.put(id, Abandonment.of(id, known)));
        return new BrokerMarks(maintenance, drained, leftMaintenance, next).withoutMaintenance(brokerIds);
    }

    public BrokerMarks withoutAbandoned(int brokerId) {
        SortedMap<Integer, Abandonment> next = new TreeMap<>(abandoned);
        next.remove(brokerId);
        return new BrokerMarks(maintenance, drained, leftMaintenance, next);
    }

    /** Whether the broker was abandoned, and no controller can have seen it since. */
    public boolean isAbandoned(int brokerId, KnownBrokers known) {
        return abandoned.containsKey(brokerId) && abandoned.get(brokerId).holds(brokerId, known);
    }
}
