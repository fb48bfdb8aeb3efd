package io.regent.metadata;

import java.util.Set;

/**
 * The evidence on which suspected brokers may leave ISRs. A broker that is not suspected may be dead all the same, so a
 * node sends a heartbeat to all others after each verdict. Immutable.
 *
 * @param dead the suspected brokers whose closed sockets prove their death. The other suspected brokers are silent
 * @param answered the brokers that have answered since the latest verdict
 */
public record RollCall(Set<Integer> dead, Set<Integer> answered) {

    public static final RollCall NONE = new RollCall(Set.of(), Set.of());

    public RollCall {
        dead = Set.copyOf(dead);
        answered = Set.copyOf(answered);
    }
}
