package io.regent.metadata;

import java.util.Set;

/**
 * The evidence on which suspected brokers may leave ISRs. A broker that is not suspected may be dead all the same, so a
 * node sends a heartbeat to all others after each verdict. Immutable.
 *
 * @param dead the suspected brokers whose closed sockets prove their death. The other suspected brokers are silent
 * @param answered the brokers that have answered since the latest verdict
 * @param keepLeaders the silent brokers that keep what they lead, and leave only the ISRs in which they follow. They
 *     run Kafka, which acknowledges writes with {@code acks=1} before a follower has them
 */
public record RollCall(Set<Integer> dead, Set<Integer> answered, Set<Integer> keepLeaders) {

    public static final RollCall NONE = new RollCall(Set.of(), Set.of());

    public RollCall {
        dead = Set.copyOf(dead);
        answered = Set.copyOf(answered);
        keepLeaders = Set.copyOf(keepLeaders);
    }

    /** A roll call after which every suspected leader may be replaced. */
    public RollCall(Set<Integer> dead, Set<Integer> answered) {
        this(dead, answered, Set.of());
    }
}
