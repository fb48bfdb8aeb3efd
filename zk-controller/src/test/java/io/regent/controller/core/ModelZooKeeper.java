package io.regent.controller.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Throttles;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.ProducerIdBlock;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.RequestedReassignments;
import io.regent.metadata.TopicImage;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.EpochFloorsZnode;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.FormerOrdersZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.ProducerIdBlockZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.TopicZnode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** A map of the znodes that the controller writes. It rejects the writes that ZooKeeper would reject. */
public final class ModelZooKeeper {

    /** A znode's data and {@code dataVersion}. */
    private record Node(String text, int version) {
        static Node of(byte[] data, int version) {
            return new Node(new String(data, StandardCharsets.UTF_8), version);
        }

        byte[] data() {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    private static final String GARBAGE = "garbage";

    private final SortedMap<String, Node> nodes = new TreeMap<>();
    /** The transaction that created {@code /admin/reassign_partitions}. */
    private long ordersCzxid;

    private Throttles throttles = Throttles.NONE;

    /** What commands have written. */
    private Operations commanded = Operations.NONE;

    public ModelZooKeeper() {
        nodes.put(KnownBrokersZnode.PATH, new Node("", 0));
        for (String path :
                List.of(TopicZnode.PARENT, DeleteTopicsZnode.PARENT, ConfigZnode.EntityType.TOPICS.parent())) {
            nodes.put(path, new Node("", 0));
        }
    }

    /** Creates the znodes of the image's topics and deletions. */
    public static ModelZooKeeper holding(ClusterImage image) {
        ModelZooKeeper zooKeeper = new ModelZooKeeper();
        image.topics().forEach(zooKeeper::hold);
        image.deletions().keySet().forEach(name -> zooKeeper.mark(name));
        zooKeeper.writeReassignments(image.reassignmentZnode());
        zooKeeper.hold(ProducerIdBlockZnode.PATH, image.producerIds(), ModelZooKeeper::encode);
        zooKeeper.hold(FeatureZnode.PATH, image.features(), FeatureZnode::encode);
        zooKeeper.nodes.put(KnownBrokersZnode.PATH, Node.of(KnownBrokersZnode.encode(image.knownBrokers()), 0));
        return zooKeeper;
    }

    /** Another controller writes a state, and leaves {@code /regent} as it is. */
    void writeState(PartitionId partition, PartitionState state) {
        nodes.put(PartitionStateZnode.path(partition), Node.of(PartitionStateZnode.encode(state), state.version()));
    }

    private void hold(TopicImage topic) {
        for (int number = 0; number < topic.partitionCount(); number++) {
            PartitionState state = topic.state(number);
            if (state.exists() || state.isUnreadable()) {
                PartitionId partition = new PartitionId(topic.name(), number);
                nodes.put(PartitionStateZnode.partitionsPath(topic.name()), new Node("", 0));
                nodes.put(PartitionStateZnode.partitionPath(partition), new Node("", 0));
                nodes.put(
                        PartitionStateZnode.path(partition),
                        state.isUnreadable()
                                ? new Node(GARBAGE, 0)
                                : Node.of(PartitionStateZnode.encode(state), state.version()));
            }
        }
        nodes.put(
                TopicZnode.path(topic.name()),
                Node.of(TopicZnode.encode(topic.id(), assignments(topic)), topic.version()));
        nodes.put(ConfigZnode.topicPath(topic.name()), Node.of(ConfigZnode.encode(topic.config()), 0));
    }

    /** A tool writes or removes a topic's znode. A topic with another id keeps no znode of the former one. */
    void rewrite(Event.ObservedTopic topic) {
        String path = TopicZnode.path(topic.name());
        boolean isAnother = topic.found()
                .filter(found -> found.version() > 0
                        || topic.idBefore().equals(found.id().isPresent() ? found.id() : topic.newId()))
                .isEmpty();
        if (isAnother) {
            nodes.keySet().removeIf(each -> each.equals(path) || each.startsWith(path + "/"));
        }
        topic.found()
                .ifPresent(found -> nodes.put(
                        path,
                        topic.isUnreadable()
                                ? new Node(GARBAGE, found.version())
                                : Node.of(TopicZnode.encode(found.id(), assignments(found)), found.version())));
        topic.found()
                .filter(found -> !found.config().isEmpty())
                .ifPresent(found ->
                        nodes.put(ConfigZnode.topicPath(found.name()), Node.of(ConfigZnode.encode(found.config()), 0)));
    }

    private static Assignment[] assignments(TopicImage topic) {
        Assignment[] assignments = new Assignment[topic.partitionCount()];
        Arrays.setAll(assignments, topic::assignment);
        return assignments;
    }

    /** The topic as the next controller loads it: replicas that are being stopped count as being removed. */
    static Optional<TopicImage> stored(Optional<TopicImage> known) {
        return known.map(topic -> {
            Assignment[] assignments = new Assignment[topic.partitionCount()];
            PartitionState[] states = new PartitionState[topic.partitionCount()];
            Arrays.setAll(assignments, number -> topic.assignment(number).stored());
            Arrays.setAll(states, topic::state);
            return TopicImage.of(topic.name(), topic.id(), topic.config(), topic.version(), assignments, states);
        });
    }

    /** The znode has no data until the first block is allocated. */
    private static byte[] encode(ProducerIdBlock block) {
        return block.equals(ProducerIdBlock.NONE) ? new byte[0] : ProducerIdBlockZnode.encode(block);
    }

    private <T> void hold(String path, ZnodeCopy<T> copy, Function<T, byte[]> encoder) {
        nodes.remove(path);
        if (copy.exists()) {
            nodes.put(
                    path,
                    copy.content()
                            .map(content -> Node.of(encoder.apply(content), copy.version()))
                            .orElse(new Node(GARBAGE, copy.version())));
        }
    }

    /** Another program writes what the event has read. */
    void writeObserved(Event event) {
        switch (event) {
            case Event.PreferredElectionsObserved ordered ->
                nodes.put(ordered.order().path(), new Node("", ordered.order().version()));
            case Event.IsrChangesObserved changes -> {
                changes.notifications().forEach(read -> nodes.put(read.path(), new Node("", read.version())));
                changes.states()
                        .forEach((partition, state) -> nodes.put(
                                PartitionStateZnode.path(partition),
                                Node.of(PartitionStateZnode.encode(state), state.version())));
            }
            case Event.LogDirEventsObserved events ->
                events.notifications().forEach(read -> nodes.put(read.path(), new Node("", read.version())));
            case Event.TopicConfigsObserved configs ->
                configs.overrides()
                        .forEach((topic, config) ->
                                nodes.put(ConfigZnode.topicPath(topic), Node.of(ConfigZnode.encode(config), 1)));
            case Event.ProducerIdsObserved ids -> hold(ProducerIdBlockZnode.PATH, ids.last(), ModelZooKeeper::encode);
            case Event.MarksObserved observed -> commanded = commanded.withMarks(observed.marks());
            case Event.PlanObserved observed -> commanded = commanded.withHead(observed.head());
            case Event.FeaturesObserved found -> hold(FeatureZnode.PATH, found.features(), FeatureZnode::encode);
            default -> {}
        }
    }

    /** A tool marks a topic for deletion. */
    void mark(String topic) {
        nodes.put(DeleteTopicsZnode.path(topic), new Node("", 0));
    }

    /** A tool writes or removes {@code /admin/reassign_partitions}. */
    void writeReassignments(RequestedReassignments orders) {
        nodes.remove(ReassignPartitionsZnode.PATH);
        ordersCzxid = orders.czxid();
        orders.targets()
                .ifPresent(targets -> nodes.put(
                        ReassignPartitionsZnode.PATH,
                        Node.of(ReassignPartitionsZnode.encode(targets), orders.version())));
    }

    /** The content of {@code /admin/reassign_partitions}. */
    RequestedReassignments orders() {
        try {
            Node node = nodes.get(ReassignPartitionsZnode.PATH);
            return node == null
                    ? RequestedReassignments.NONE
                    : RequestedReassignments.read(
                            ReassignPartitionsZnode.decode(node.data()), ordersCzxid, node.version());
        } catch (BadZnodeException e) {
            throw new AssertionError(e);
        }
    }

    Throttles throttles() {
        return throttles;
    }

    Set<String> markers() {
        return children(DeleteTopicsZnode.PARENT);
    }

    boolean has(String path) {
        return nodes.containsKey(path);
    }

    /** Applies a commit; a write that ZooKeeper would reject fails the test. */
    public void apply(List<Write> writes) {
        for (Write write : writes) {
            switch (write) {
                case Write.Create create -> create(create.path(), create.data());
                case Write.Set set -> set(set);
                case Write.Put put -> {
                    int version = has(put.path()) ? nodes.get(put.path()).version() + 1 : 0;
                    nodes.put(put.path(), Node.of(put.data(), version));
                }
                case Write.SetThrottles(Throttles wanted) -> throttles = wanted;
                case Write.Ensure ensure -> {
                    if (!has(ensure.path())) {
                        create(ensure.path(), new byte[0]);
                    }
                }
                case Write.Require require -> assertThat(nodes).as("NONODE").containsKey(require.path());
                case Write.Delete delete -> {
                    checkVersion(delete.path(), delete.expectedVersion());
                    nodes.remove(delete.path());
                }
                case Write.DeleteIfUnchanged consume ->
                    assertThat(nodes.remove(consume.path())).as("what was read").isNotNull();
                case Write.DeleteTree tree ->
                    nodes.keySet().removeIf(path -> path.equals(tree.path()) || path.startsWith(tree.path() + "/"));
            }
        }
    }

    private void create(String path, byte[] data) {
        assertThat(nodes).as("NODEEXISTS").doesNotContainKey(path);
        String parent = path.substring(0, path.lastIndexOf('/'));
        assertThat(parent.isEmpty() || has(parent))
                .as("NONODE for the parent of " + path)
                .isTrue();
        nodes.put(path, Node.of(data, 0));
    }

    private void set(Write.Set set) {
        checkVersion(set.path(), set.expectedVersion());
        nodes.put(set.path(), Node.of(set.data(), nodes.get(set.path()).version() + 1));
    }

    private void checkVersion(String path, int expected) {
        assertThat(has(path)).as("NONODE for " + path).isTrue();
        assertThat(expected).as("BADVERSION of " + path).isIn(nodes.get(path).version(), Write.ANY_VERSION);
    }

    /** Fails unless a new controller would load what this image has. */
    void assertHolds(ClusterImage image) {
        ClusterImage topics = load(image.brokers().values());
        ClusterImage loaded = history().addTo(topics);
        assertThat(image.topicNames()).as("topics as loaded").isEqualTo(loaded.topicNames());
        for (String name : loaded.topicNames()) {
            assertThat(stored(image.topic(name))).as("topic %s as loaded", name).isEqualTo(loaded.topic(name));
        }
        assertThat(image.requestedReassignments()).as("orders as loaded").isEqualTo(loaded.requestedReassignments());
        assertThat(image.producerIds()).as("producer ids as loaded").isEqualTo(loaded.producerIds());
        assertThat(image.features()).as("features as loaded").isEqualTo(loaded.features());
        assertThat(image.knownBrokers()).as("known brokers as loaded").isEqualTo(loaded.knownBrokers());
        assertThat(image.epochFloors()).as("epoch floors as loaded").isEqualTo(loaded.epochFloors());
        assertThat(image.operations()).as("plan and marks as loaded").isEqualTo(loaded.operations());
    }

    /** The first event of a term, in which these brokers are live and those suspected. */
    public Event.ClusterLoaded takeover(Event.BrokersObserved brokers) {
        ClusterImage loaded = load(brokers.brokers())
                .edit()
                .setSuspected(brokers.suspected(), brokers.suspectedRegistrations())
                .setUnreachable(brokers.unreachable())
                .setRollCall(brokers.rollCall())
                .image();
        return new Event.ClusterLoaded(loaded, new TreeMap<>(), history(), Optional.of(ProtocolLevel.NEWEST));
    }

    /** Kafka's controller holds a term, after which the store gives a new term no record of the known brokers. */
    void breakSeriesOfTerms() {
        nodes.put(KnownBrokersZnode.PATH, new Node("", 0));
    }

    /** What a new controller would load besides the image. */
    StoredHistory history() {
        try {
            KnownBrokers known =
                    KnownBrokersZnode.decode(nodes.get(KnownBrokersZnode.PATH).data());
            return new StoredHistory(
                    known,
                    Operations.NONE
                            .withOwnThrottles(!throttles.equals(Throttles.NONE))
                            .withProgress(copy(PlanProgressZnode.PATH, PlanProgressZnode::decode)
                                    .content()
                                    .orElse(PlanProgress.NONE))
                            .withFormerOrders(
                                    has(FormerOrdersZnode.PATH)
                                            ? FormerOrdersZnode.decode(nodes.get(FormerOrdersZnode.PATH)
                                                    .data())
                                            : new TreeMap<>()),
                    copy(EpochFloorsZnode.PATH, EpochFloorsZnode::decode)
                            .content()
                            .orElse(EpochFloors.NONE),
                    true);
        } catch (BadZnodeException e) {
            throw new AssertionError(e);
        }
    }

    /** The image that a new controller would load. */
    public ClusterImage load(Collection<BrokerRegistration> brokers) {
        try {
            List<TopicImage> topics = new ArrayList<>();
            for (String name : children(TopicZnode.PARENT)) {
                topics.add(loadTopic(name));
            }
            return ClusterImage.of(brokers, topics, markers())
                    .edit()
                    .setOperations(commanded)
                    .setRequestedReassignments(orders())
                    .setProducerIds(copy(ProducerIdBlockZnode.PATH, ProducerIdBlockZnode::decode))
                    .setFeatures(copy(FeatureZnode.PATH, FeatureZnode::decode))
                    .image();
        } catch (BadZnodeException e) {
            throw new AssertionError(e);
        }
    }

    private interface Decoder<T> {
        T decode(byte[] data) throws BadZnodeException;
    }

    private <T> ZnodeCopy<T> copy(String path, Decoder<T> decoder) throws BadZnodeException {
        Node node = nodes.get(path);
        if (node == null) {
            return ZnodeCopy.absent();
        }
        return node.text().equals(GARBAGE)
                ? ZnodeCopy.unreadable(node.version())
                : ZnodeCopy.of(decoder.decode(node.data()), node.version());
    }

    private TopicImage loadTopic(String name) throws BadZnodeException {
        Node node = nodes.get(TopicZnode.path(name));
        if (node.text().equals(GARBAGE)) {
            return TopicImage.unreadable(name, node.version());
        }
        TopicZnode.Content content = TopicZnode.decode(name, node.data());
        PartitionState[] states = new PartitionState[content.assignments().length];
        for (int number = 0; number < states.length; number++) {
            PartitionId partition = new PartitionId(name, number);
            Node state = nodes.get(PartitionStateZnode.path(partition));
            if (state == null) {
                states[number] = PartitionState.NONE;
            } else if (state.text().equals(GARBAGE)) {
                states[number] = PartitionState.UNREADABLE;
            } else {
                states[number] = PartitionStateZnode.decode(partition, state.data(), state.version());
            }
        }
        Node config = nodes.get(ConfigZnode.topicPath(name));
        return TopicImage.of(
                name,
                content.id(),
                ConfigZnode.decode(ConfigZnode.topicPath(name), config == null ? null : config.data()),
                node.version(),
                content.assignments(),
                states);
    }

    private Set<String> children(String parent) {
        Set<String> names = new TreeSet<>();
        for (String path : nodes.keySet()) {
            if (path.startsWith(parent + "/") && path.indexOf('/', parent.length() + 1) < 0) {
                names.add(path.substring(parent.length() + 1));
            }
        }
        return names;
    }
}
