package io.regent.admin.check;

import io.regent.broker.BrokerConfig;
import io.regent.controller.port.BrokerSurvey;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds what the check would have read for node 100, in a cluster whose controller is node 1. */
final class GivenObservation {

    static final int NODE = 100;
    static final String CLUSTER = "cluster-a";

    private final Map<String, String> config = new HashMap<>(Map.of(
            "broker.id", "" + NODE, "zookeeper.connect", "127.0.0.1:2181", "listeners", "PLAINTEXT://127.0.0.1:9092"));
    private final SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
    private final SortedMap<Integer, BrokerRegistration> controllers = new TreeMap<>();
    private final Map<Integer, BrokerSurvey> surveys = new HashMap<>();
    private Optional<ClusterImage> image = Optional.of(ClusterImage.EMPTY);

    GivenObservation with(String key, String value) {
        config.put(key, value);
        return this;
    }

    GivenObservation dynamic(String key, String value) {
        image = image.map(
                before -> before.edit().setBrokerConfig(Map.of(key, value)).image());
        return this;
    }

    GivenObservation onlyTopic(String name, Map<String, String> settings) {
        TopicImage topic = TopicImage.of(name, TopicId.NONE, settings, 0, new Assignment[0], new PartitionState[0]);
        image = Optional.of(ClusterImage.of(List.of(), List.of(topic), Set.of()));
        return this;
    }

    GivenObservation notLoaded() {
        image = Optional.empty();
        return this;
    }

    /** A broker that describes Kafka's defaults, except for these settings. */
    GivenObservation kafka(int id, Map<String, String> settings) {
        return add(registration(id), settings);
    }

    GivenObservation regent(int id, Map<String, String> settings) {
        return add(registration(id).withTag(new RegistrationTag(RegistrationTag.UNCLEAN)), settings);
    }

    GivenObservation unreachableKafka(int id) {
        brokers.put(id, registration(id));
        surveys.put(id, BrokerSurvey.failed(registration(id), BrokerSurvey.Cause.UNREACHABLE, "refused"));
        return this;
    }

    GivenObservation controller(int id) {
        controllers.put(id, registration(id));
        return this;
    }

    private GivenObservation add(BrokerRegistration broker, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>();
        BrokerConfig.definitions().forEach((key, definition) -> {
            if (definition.hasDefault() && definition.defaultValue != null) {
                all.put(key, definition.defaultValue.toString());
            }
        });
        all.putAll(settings);
        brokers.put(broker.id(), broker);
        surveys.put(
                broker.id(),
                new BrokerSurvey(broker, Optional.empty(), Map.of(), BrokerSurvey.Permission.ALLOWED, all));
        return this;
    }

    private static BrokerRegistration registration(int id) {
        return new BrokerRegistration(id, id, List.of(), Optional.empty(), -1, Map.of(), 0, 5);
    }

    Observation build() {
        return new Observation(
                BrokerConfig.fromMap(config),
                NODE,
                CLUSTER,
                Optional.of(1),
                brokers,
                controllers,
                new TreeSet<>(),
                surveys,
                image);
    }
}
