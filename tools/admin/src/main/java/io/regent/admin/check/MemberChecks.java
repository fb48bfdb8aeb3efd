package io.regent.admin.check;

import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.cluster.registration.ListenerGap;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks a node's id, rack, listeners and features against those of the cluster. Pure. */
final class MemberChecks {
    private static final String ID = "broker.id";
    private static final String RACK = "broker.rack";

    private MemberChecks() {}

    static List<Finding> of(Observation seen) {
        return Stream.of(
                        registeredId(seen),
                        assignedId(seen),
                        racks(seen),
                        listeners(seen),
                        features(seen),
                        topicIds(seen))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Whether this node, or the broker that it replaces, is registered: with the same id, role and addresses. */
    static boolean isRunning(Observation seen) {
        BrokerRegistration same =
                (seen.config().hasBrokerRole() ? seen.brokers() : seen.controllers()).get(seen.nodeId());
        return same != null
                && Set.copyOf(same.endpoints())
                        .equals(Set.copyOf(BrokerIdentity.endpoints(
                                seen.config().advertisedListeners(),
                                name -> same.endpoint(name.value())
                                        .map(Endpoint::port)
                                        .orElse(0))));
    }

    private static Optional<Finding> registeredId(Observation seen) {
        int id = seen.nodeId();
        if (isRunning(seen)) {
            return about(
                    id,
                    "id-running",
                    Level.WARNING,
                    "Node " + id + " is running with the same addresses.",
                    "Stop it before you start this node in its place.");
        }
        if (!seen.brokers().containsKey(id) && !seen.controllers().containsKey(id)) {
            return Optional.empty();
        }
        String holder = seen.brokers().containsKey(id) ? "a live broker" : "a controller-only node";
        return about(
                id,
                "id-in-use",
                Level.ERROR,
                "Id " + id + " belongs to " + holder + ", so this node would not start.",
                "Choose an id that no node has, or stop that node first.");
    }

    private static Optional<Finding> assignedId(Observation seen) {
        int id = seen.nodeId();
        List<String> topics = seen.image().stream()
                .flatMap(image -> image.topicsOf(id).stream())
                .map(TopicImage::name)
                .toList();
        if (topics.isEmpty() || seen.brokers().containsKey(id)) {
            return Optional.empty();
        }
        String message = "Id " + id + " is that of an absent broker with replicas of " + Finding.some(topics);
        return seen.config().hasBrokerRole()
                ? about(id, "id-has-replicas", Level.INFO, message + "; this node would host them.", "")
                : about(
                        id,
                        "id-has-replicas",
                        Level.ERROR,
                        message + ", which a controller-only node cannot host.",
                        "Choose an id that no assignment contains.");
    }

    private static Optional<Finding> about(int id, String code, Level level, String message, String remedy) {
        return Optional.of(new Finding(code, level, message, Optional.of(ID), List.of(id), remedy));
    }

    /** Replicas can be placed only if all brokers have a rack, or none. */
    private static Optional<Finding> racks(Observation seen) {
        SortedMap<Integer, Boolean> hasRack = new TreeMap<>();
        seen.brokers().forEach((id, broker) -> hasRack.put(id, broker.rack().isPresent()));
        boolean wasMixed = Set.copyOf(hasRack.values()).size() > 1;
        if (seen.config().hasBrokerRole()) {
            hasRack.put(seen.nodeId(), seen.config().rack().isPresent());
        }
        if (Set.copyOf(hasRack.values()).size() <= 1) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                "racks-mixed",
                wasMixed ? Level.WARNING : Level.ERROR,
                (wasMixed ? "Only some brokers have a rack" : "With this node only some brokers would have a rack")
                        + ", so Kafka's brokers refuse to create topics, and Regent places replicas without regard to racks.",
                Optional.of(RACK),
                hasRack.keySet().stream()
                        .filter(id -> id >= 0 && !hasRack.get(id))
                        .toList(),
                "Set " + RACK + " on all brokers, or on none."));
    }

    private static Optional<Finding> listeners(Observation seen) {
        if (!seen.config().hasBrokerRole()) {
            return Optional.empty();
        }
        SortedMap<Integer, Set<String>> names = new TreeMap<>();
        seen.brokers().forEach((id, broker) -> names.put(id, namesOf(broker.endpoints())));
        names.put(seen.nodeId(), namesOf(BrokerIdentity.endpoints(seen.config().advertisedListeners(), name -> 0)));
        List<ListenerGap> gaps = ListenerGap.among(names);
        if (gaps.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                "listeners-differ",
                Level.WARNING,
                "Only some brokers would advertise "
                        + Finding.some(gaps.stream()
                                .map(ListenerGap::listener)
                                .distinct()
                                .toList())
                        + ", so clients that connect there could not reach the leaders on the others.",
                Optional.of("advertised.listeners"),
                gaps.stream()
                        .map(ListenerGap::broker)
                        .filter(id -> id >= 0)
                        .distinct()
                        .sorted()
                        .toList(),
                "Give all brokers the same listener names before clients use them."));
    }

    private static Set<String> namesOf(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::listener).collect(Collectors.toSet());
    }

    private static Optional<Finding> topicIds(Observation seen) {
        return seen.image()
                .flatMap(image -> image.features().content())
                .flatMap(features -> features.conflictWith(BrokerIdentity.protocolLevel(seen.config())))
                .map(reason -> Findings.of(
                        "protocol-too-old", Level.ERROR, Findings.sentence(reason), "Raise or remove that key."));
    }

    private static Optional<Finding> features(Observation seen) {
        return seen.image()
                .flatMap(image -> image.features().content())
                .flatMap(FinalizedFeatures::incompatibility)
                .map(reason -> Findings.of(
                        "unknown-feature",
                        Level.ERROR,
                        Findings.sentence(reason),
                        "Upgrade this node, or disable the feature."));
    }
}
