package io.regent.controller.zk.store;

import io.regent.common.HealthFinding;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.ZnodeCopy;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hides the brokers that do not support an enabled feature, as Kafka's controller does, so that they lead nothing.
 * Kafka 2.7 and newer exit by themselves, but older versions do not. Session's thread only, except for
 * {@link #describe}.
 */
final class IncompatibleBrokers {
    private static final HealthFinding.Kind INCOMPATIBLE = new HealthFinding.Kind(
            "node-incompatible",
            "node {} does not support the enabled features {}, and could become the controller; stop it");

    private static final Logger LOG = LoggerFactory.getLogger(IncompatibleBrokers.class);

    private volatile List<Feature> required = List.of();
    private volatile List<BrokerRegistration> hidden = List.of();
    private volatile List<BrokerRegistration> controllerOnlyNodes = List.of();

    /** Returns whether the required features have changed, so that the brokers must be read again. */
    boolean require(ZnodeCopy<FinalizedFeatures> features) {
        List<Feature> before = required;
        if (!features.isUnreadable()) {
            required = features.content().map(FinalizedFeatures::active).orElse(List.of());
        }
        return !required.equals(before);
    }

    StoreEvent.BrokersObserved hideIn(StoreEvent.BrokersObserved observed) {
        List<BrokerRegistration> before = hidden;
        hidden = observed.brokers().stream()
                .filter(broker -> !isCompatible(broker))
                .toList();
        hidden.stream()
                .filter(broker -> !before.contains(broker))
                .forEach(broker -> LOG.error(
                        "Broker {} does not support the enabled features {}, so the controller treats it as offline. Stop it, and upgrade it or disable the features",
                        broker.id(),
                        required));
        return new StoreEvent.BrokersObserved(
                observed.brokers().stream().filter(this::isCompatible).toList(),
                observed.deregistered(),
                observed.listedControllers());
    }

    void setControllerOnlyNodes(List<BrokerRegistration> registered) {
        controllerOnlyNodes = registered;
    }

    /** No metadata lists these nodes, so a health check would not find them by itself. */
    List<HealthFinding> describe() {
        return Stream.concat(hidden.stream(), controllerOnlyNodes.stream())
                .filter(node -> !isCompatible(node))
                .map(node -> INCOMPATIBLE.of(node.id(), required))
                .toList();
    }

    private boolean isCompatible(BrokerRegistration broker) {
        return required.stream().allMatch(feature -> feature.isSupportedBy(broker));
    }
}
