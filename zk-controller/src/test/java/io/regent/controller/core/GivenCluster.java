package io.regent.controller.core;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.TestSettings;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.FinalizedFeatures.Levels;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.ProducerIdBlock;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import io.regent.metadata.RequestedReassignments;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.ZnodeCopy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds the cluster that a scenario starts with from its lines. */
public final class GivenCluster {

    /** The format of a registration with an inter-broker protocol below 2.7. */
    static final int FORMAT_BEFORE_27 = 4;

    private static final int FORMAT = 5;
    private static final int OLD_CONTROLLER_EPOCH = 6;

    private final List<BrokerRegistration> brokers = new ArrayList<>();
    private final SortedMap<Integer, KnownBrokers.Entry> handled = new TreeMap<>();
    private Optional<Words> known = Optional.empty();
    private final SortedMap<String, Map<String, String>> topics = new TreeMap<>();
    private final Map<String, SortedMap<Integer, Words>> partitions = new HashMap<>();
    private final Set<String> deletions = new HashSet<>();
    private final Set<String> withoutId = new HashSet<>();
    private RequestedReassignments orders = RequestedReassignments.NONE;
    private boolean controllerOnly;
    private ControllerSettings settings = TestSettings.DEFAULTS;
    private ZnodeCopy<ProducerIdBlock> producerIds = ZnodeCopy.of(ProducerIdBlock.NONE, 0);
    private ZnodeCopy<FinalizedFeatures> features =
            ZnodeCopy.of(FinalizedFeatures.none(FinalizedFeatures.CURRENT_FORMAT, true), 0);
    private Map<String, String> brokerConfig = Map.of();

    void accept(Words words) {
        switch (words.first()) {
            case "broker" -> addBroker(words);
            case "known" -> known = Optional.of(words);
            case "topic" -> topics.put(words.second(), words.others());
            case "no-id" -> withoutId.add(words.second());
            case "deleting" -> deletions.add(words.second());
            case "orders" -> orders = RequestedReassignments.read(words.targets(), 4, 0);
            case "producer-ids" -> producerIds = producerIds(words);
            case "features" -> features = features(words);
            case "broker-config" -> brokerConfig = words.others();
            case "controller-only" -> controllerOnly = true;
            case "settings" ->
                settings = new ControllerSettings(
                        words.contains("unclean"),
                        words.number("partitions", 1),
                        (short) words.number("rf", 1),
                        !words.contains("no-deletion"),
                        words.number("imbalance", 10),
                        words.has("protocol") ? protocol(words.text("protocol")).orElseThrow() : ProtocolLevel.NEWEST,
                        ControllerSettings.DEFAULT_RECOVERY_TIMEOUT_MS,
                        ControllerSettings.DEFAULT_HANDOVER_STEP);
            default -> {
                PartitionId partition = Words.partition(words.first());
                topics.putIfAbsent(partition.topic(), Map.of());
                partitions
                        .computeIfAbsent(partition.topic(), name -> new TreeMap<>())
                        .put(partition.partition(), words);
            }
        }
    }

    /**
     * {@code broker 1 epoch=11 rack=a minIsr=2}; without {@code minIsr} its settings are not known. {@code writes-isr}:
     * its protocol is below 2.7.
     */
    private void addBroker(Words words) {
        int id = Integer.parseInt(words.second());
        long epoch = words.number("epoch", 10 + id);
        Optional<String> rack = words.has("rack") ? Optional.of(words.text("rack")) : Optional.empty();
        BrokerRegistration broker = broker(id, epoch, rack, words.contains("writes-isr") ? FORMAT_BEFORE_27 : FORMAT);
        brokers.add(words.contains("regent") ? broker.withTag(new RegistrationTag(RegistrationTag.UNCLEAN)) : broker);
        handled.put(id, new KnownBrokers.Entry(epoch, words.number("minIsr", KnownBrokers.UNKNOWN_MIN_ISR)));
    }

    /** The given brokers, unless there is a line {@code known 1:11 2:12} or {@code known none}. */
    private KnownBrokers knownBrokers(boolean isTakeover) {
        int term = isTakeover ? OLD_CONTROLLER_EPOCH : Scenario.TERM.epoch();
        return known.map(words -> words.contains("none") ? KnownBrokers.NONE : new KnownBrokers(term, entries(words)))
                .orElse(new KnownBrokers(term, handled));
    }

    private static SortedMap<Integer, KnownBrokers.Entry> entries(Words words) {
        SortedMap<Integer, KnownBrokers.Entry> entries = new TreeMap<>();
        for (String word : words.rest()) {
            String[] parts = word.split(":", 2);
            entries.put(
                    Integer.valueOf(parts[0]),
                    new KnownBrokers.Entry(Long.parseLong(parts[1]), KnownBrokers.UNKNOWN_MIN_ISR));
        }
        return entries;
    }

    /** {@code 2.8}, or {@code unknown}. */
    static Optional<ProtocolLevel> protocol(String word) {
        String[] parts = word.split("\\.", 2);
        return word.equals("unknown")
                ? Optional.empty()
                : Optional.of(ProtocolLevel.of(Integer.parseInt(parts[0]), Integer.parseInt(parts[1])));
    }

    /** The last allocated block: {@code last=1999 version=2}, {@code absent} or {@code garbage version=3}. */
    static ZnodeCopy<ProducerIdBlock> producerIds(Words words) {
        long last = words.has("last") ? Long.parseLong(words.text("last")) : -1;
        ProducerIdBlock block = last < 0 ? ProducerIdBlock.NONE : new ProducerIdBlock(1, last - 999, last);
        return copy(words, block);
    }

    /** {@code enabled format=2 version=0}, {@code disabled}, {@code level=3} for one feature. */
    static ZnodeCopy<FinalizedFeatures> features(Words words) {
        SortedMap<String, Levels> levels = new TreeMap<>();
        if (words.has("level")) {
            levels.put("feature", new Levels(1, words.number("level", 1)));
        }
        return copy(words, new FinalizedFeatures(words.number("format", 2), words.contains("enabled"), levels));
    }

    private static <T> ZnodeCopy<T> copy(Words words, T content) {
        if (words.contains("absent")) {
            return ZnodeCopy.absent();
        }
        int version = words.number("version", 0);
        return words.contains("garbage") ? ZnodeCopy.unreadable(version) : ZnodeCopy.of(content, version);
    }

    /** The active controller, if it is not a broker. */
    OptionalInt unregistered() {
        return controllerOnly ? OptionalInt.of(Scenario.TERM.controllerId()) : OptionalInt.empty();
    }

    ControllerSettings settings() {
        return settings;
    }

    /** @param isTakeover whether the scenario's term has yet to begin */
    ClusterImage image(boolean isTakeover) {
        List<TopicImage> images = new ArrayList<>();
        topics.forEach((name, config) -> images.add(topic(name, config)));
        return ClusterImage.of(brokers, images, deletions)
                .edit()
                .setRequestedReassignments(orders)
                .setProducerIds(producerIds)
                .setFeatures(features)
                .setBrokerConfig(brokerConfig)
                .setMinIsrOverrides(minIsrOverrides(brokerConfig))
                .loadKnownBrokers(knownBrokers(isTakeover), true)
                .image();
    }

    /** The entries of {@code /config/brokers/<default>}. */
    static MinIsrOverrides minIsrOverrides(Map<String, String> config) {
        return new MinIsrOverrides(MinIsrOverrides.in(config), Map.of());
    }

    private TopicImage topic(String name, Map<String, String> config) {
        SortedMap<Integer, Words> lines = partitions.getOrDefault(name, new TreeMap<>());
        int count = lines.isEmpty() ? 0 : lines.lastKey() + 1;
        Assignment[] assignments = new Assignment[count];
        PartitionState[] states = new PartitionState[count];
        for (int number = 0; number < count; number++) {
            Words words = lines.get(number);
            assignments[number] = words == null ? Assignment.NONE : assignment(words);
            states[number] = words == null ? PartitionState.NONE : state(words);
        }
        TopicId id = topicId(name, withoutId.contains(name) ? "none" : "same");
        return TopicImage.of(name, id, config, 3, assignments, states);
    }

    /** The id that a topic of this name has at the start, another one, a new one, or none. */
    static TopicId topicId(String name, String which) {
        return switch (which) {
            case "none" -> TopicId.NONE;
            case "same" -> new TopicId(name.hashCode(), 1);
            case "other" -> new TopicId(name.hashCode(), 2);
            case "new" -> new TopicId(name.hashCode(), 3);
            default -> throw new IllegalArgumentException("no such id: " + which);
        };
    }

    private static Assignment assignment(Words words) {
        return Assignment.of(
                words.replicas("replicas"),
                words.has("adding") ? words.replicas("adding") : Replicas.NONE,
                words.has("removing") ? words.replicas("removing") : Replicas.NONE);
    }

    /** By default the preferred replica leads and all replicas are in sync. */
    private static PartitionState state(Words words) {
        if (words.contains("stateless")) {
            return PartitionState.NONE;
        }
        if (words.contains("unreadable")) {
            return PartitionState.UNREADABLE;
        }
        Replicas replicas = words.replicas("replicas");
        return new PartitionState(
                words.number("leader", replicas.get(0)),
                words.number("epoch", 0),
                words.has("isr") ? words.replicas("isr") : replicas,
                words.contains("recovering") ? LeaderRecovery.RECOVERING : LeaderRecovery.RECOVERED,
                OLD_CONTROLLER_EPOCH,
                words.number("version", 0));
    }

    public static BrokerRegistration broker(int id, long epoch, Optional<String> rack) {
        return broker(id, epoch, rack, FORMAT);
    }

    public static BrokerRegistration broker(int id, long epoch, Optional<String> rack, int format) {
        return new BrokerRegistration(
                id,
                epoch,
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", 9000 + id)),
                rack,
                -1,
                Map.of(),
                0,
                format);
    }
}
