package io.regent.controller.membership;

import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The registrations in ZooKeeper, as this node has last read them. Immutable.
 *
 * @param knowsBrokers whether those of the brokers have been read at all
 * @param deregistered the brokers that still have a tag, although a controller has removed their registration
 * @param kafkaBrokers the brokers whose last registration had no tag, including those that are gone
 */
record Registrations(
        boolean knowsBrokers,
        List<BrokerRegistration> brokers,
        Set<Integer> deregistered,
        List<BrokerRegistration> controllerOnlyNodes,
        Set<Integer> kafkaBrokers) {

    static final Registrations UNKNOWN = new Registrations(false, List.of(), Set.of(), List.of(), Set.of());

    Registrations {
        brokers = List.copyOf(brokers);
        deregistered = Set.copyOf(deregistered);
        controllerOnlyNodes = List.copyOf(controllerOnlyNodes);
        kafkaBrokers = Set.copyOf(kafkaBrokers);
    }

    Registrations withBrokers(StoreEvent.BrokersObserved observed) {
        Set<Integer> untagged = new HashSet<>(kafkaBrokers);
        for (BrokerRegistration broker : observed.brokers()) {
            if (broker.tag().isEmpty()) {
                untagged.add(broker.id());
            } else {
                untagged.remove(broker.id());
            }
        }
        return new Registrations(true, observed.brokers(), observed.deregistered(), controllerOnlyNodes, untagged);
    }

    Registrations withControllerOnlyNodes(List<BrokerRegistration> now) {
        return new Registrations(knowsBrokers, brokers, deregistered, now, kafkaBrokers);
    }

    /** The registrations of both kinds. If an id has both, that of the controller-only node counts. */
    Map<Integer, BrokerRegistration> byId() {
        return Stream.concat(brokers.stream(), controllerOnlyNodes.stream())
                .collect(Collectors.toMap(BrokerRegistration::id, node -> node, (broker, other) -> other));
    }
}
