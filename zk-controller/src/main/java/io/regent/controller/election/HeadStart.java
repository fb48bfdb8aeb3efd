package io.regent.controller.election;

import io.regent.controller.membership.Peers;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether this node lets others race for a vacant {@code /controller} first, and when that has lost its point.
 */
final class HeadStart {
    private final BrokerReachability reachability;
    private final NodeFitness fitness;
    private Set<Integer> nominees = Set.of();

    HeadStart(BrokerReachability reachability, NodeFitness fitness) {
        this.reachability = reachability;
        this.fitness = fitness;
    }

    void preferred(StoreEvent.PreferredControllersObserved observed) {
        nominees = observed.areNominated() ? observed.nodeIds() : Set.of();
    }

    /** Why others should go first; empty if this node may race at once. */
    Optional<String> reason(ElectionStep step) {
        if (reachability.missesMost(step)) {
            return Optional.of(reachability.describe(step));
        }
        return fitness.disqualification()
                .or(step.peers().cuts()::reasonToYield)
                .or(() -> kafkaNominee(step.peers()).map(id -> "a command moves the controller to broker " + id));
    }

    /** The nominated broker of Kafka. It cannot take over, and would rarely win an open race against Regent's nodes. */
    Optional<Integer> kafkaNominee(Peers peers) {
        return peers.registered().stream()
                .filter(broker -> broker.tag().isEmpty())
                .map(BrokerRegistration::id)
                .filter(nominees::contains)
                .findFirst();
    }

    /** Whether the node waits for a cut that has ended. The last reports of a withdrawn verdict look like a cut. */
    static boolean hasOutlastedCut(Role.Waiting waiting, Peers peers) {
        return waiting.yieldsForCut() && peers.cuts().reasonToYield().isEmpty();
    }

    /** Whether all nodes that could use a head start are dead. */
    static boolean isForDeadNodes(Peers peers) {
        return peers.dead().size() == peers.nodes().size() - 1;
    }
}
