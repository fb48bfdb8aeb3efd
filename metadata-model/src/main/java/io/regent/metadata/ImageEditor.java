package io.regent.metadata;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Makes the next {@link ClusterImage} from a given one, and records what it touched.
 *
 * <p>Reads see the edits made so far. The cost depends on the size of the change: a topic's arrays are copied once,
 * when one of its partitions is first touched. Used by one thread, for one step.
 */
public final class ImageEditor {

    private final ClusterImage base;
    private final Map<String, OpenTopic> open = new TreeMap<>();
    /**
     * The topics whose znode version was raised already: each znode is written once, even if an image is taken between
     * two edits.
     */
    private final Set<String> rewritten = new HashSet<>();

    private final SortedSet<Integer> touchedBrokers = new TreeSet<>();
    private final SortedMap<String, BitSet> touchedPartitions = new TreeMap<>();

    /** The topic that was edited last, if it is still open: a broker's partitions are edited topic by topic. */
    private OpenTopic lastEdited;

    private String lastTouchedTopic = "";
    private BitSet lastTouched = new BitSet();

    private PMap<Integer, BrokerRegistration> brokers;
    private PMap<String, TopicImage> topics;
    private PMap<TopicId, String> topicNames;
    private PMap<Integer, PSet<String>> topicsByBroker;
    private PMap<Integer, Optional<BrokerRegistration>> suspected;
    private PSet<Integer> shuttingDown;
    private PMap<Integer, PSet<PartitionId>> offlineReplicas;
    private final PartitionMap.Editor<LogComparison> comparisons;
    private LogComparisons.Ticks ticks;

    private PMap<String, TopicDeletion> deletions;
    private RequestedReassignments reassignments;
    private Map<String, String> brokerConfig;
    private ZnodeCopy<ProducerIdBlock> producerIds;
    private long producerIdFloor;
    private ZnodeCopy<FinalizedFeatures> features;
    private ProtocolLevel protocol;
    private Operations operations;
    private EpochFloors epochFloors;

    private KnownBrokers knownBrokers;
    private boolean isStored;
    private MinIsrOverrides minIsr;
    private RollCall rollCall;
    private PSet<Integer> unreachable;
    private PSet<Integer> avoided;
    private Set<Integer> askedLeaders;

    /** A topic whose partitions are being edited. */
    private static final class OpenTopic {
        private TopicImage topic;
        private Assignment[] assignments;
        private PartitionState[] states;
        private boolean assignmentsChanged;

        OpenTopic(TopicImage topic) {
            this.topic = topic;
            this.assignments = topic.copyAssignments(topic.partitionCount());
            this.states = topic.copyStates(topic.partitionCount());
        }

        void reach(int partition) {
            if (partition >= assignments.length) {
                List<Assignment> grown = new ArrayList<>(List.of(assignments));
                List<PartitionState> grownStates = new ArrayList<>(List.of(states));
                while (grown.size() <= partition) {
                    grown.add(Assignment.NONE);
                    grownStates.add(PartitionState.NONE);
                }
                assignments = grown.toArray(Assignment[]::new);
                states = grownStates.toArray(PartitionState[]::new);
            }
        }
    }

    ImageEditor(ClusterImage base) {
        this.base = base;
        this.brokers = base.brokers;
        this.topics = base.topics;
        this.topicNames = base.topicNames;
        this.topicsByBroker = base.topicsByBroker;
        this.suspected = base.suspected;
        this.shuttingDown = base.shuttingDown;
        this.offlineReplicas = base.offlineReplicas;

        this.deletions = base.ledger.deletions();
        this.reassignments = base.ledger.reassignments();
        this.brokerConfig = base.ledger.brokerConfig();
        this.producerIds = base.ledger.producerIds();
        this.producerIdFloor = base.ledger.producerIdFloor();
        this.features = base.ledger.features();
        this.protocol = base.ledger.protocol();
        this.operations = base.ledger.operations();
        this.epochFloors = base.ledger.epochFloors();

        this.knownBrokers = base.knowledge.knownBrokers();
        this.isStored = base.knowledge.isStored();
        this.minIsr = base.knowledge.minIsr();
        this.rollCall = base.knowledge.rollCall();
        this.unreachable = base.knowledge.unreachable();
        this.avoided = base.knowledge.avoided();
        this.askedLeaders = base.knowledge.askedLeaders();
        this.comparisons = base.comparisons().running().edit();
        this.ticks = base.comparisons().ticks();
    }

    /** The image that this editor started from. */
    public ClusterImage base() {
        return base;
    }

    /** Adds a broker or replaces its registration. A new broker epoch resets its shutdown and its offline replicas. */
    public ImageEditor putBroker(BrokerRegistration broker) {
        forgetUnlessSameEpoch(broker.id(), Optional.of(broker));
        brokers = brokers.plus(broker.id(), broker);
        touchedBrokers.add(broker.id());
        return this;
    }

    /** Removes a live broker, with its shutdown. {@link #setSuspected} decides whether its offline replicas stay. */
    public ImageEditor removeBroker(int brokerId) {
        brokers = brokers.minus(brokerId);
        shuttingDown = shuttingDown.minus(brokerId);
        touchedBrokers.add(brokerId);
        return this;
    }

    /**
     * Replaces the set of suspected brokers. They are not among the live brokers, but keep their offline replicas for
     * as long as their registrations last.
     *
     * @param registrations of those that still have one
     */
    public ImageEditor setSuspected(Set<Integer> brokerIds, Collection<BrokerRegistration> registrations) {
        Map<Integer, Optional<BrokerRegistration>> all = new TreeMap<>();
        brokerIds.forEach(id -> all.put(id, Optional.empty()));
        registrations.forEach(broker -> all.replace(broker.id(), Optional.of(broker)));
        suspected = HashTreePMap.from(all);
        offlineReplicas.keySet().stream()
                .filter(id -> !brokers.containsKey(id))
                .forEach(id -> forgetUnlessSameEpoch(id, all.getOrDefault(id, Optional.empty())));
        return this;
    }

    /** Replaces the set of {@link ClusterImage#unreachable} brokers. */
    public ImageEditor setUnreachable(Set<Integer> brokerIds) {
        unreachable = HashTreePSet.from(brokerIds);
        return this;
    }

    /** Replaces the set of {@link ClusterImage#askedLeaders}. */
    public ImageEditor setAskedLeaders(Set<Integer> brokerIds) {
        askedLeaders = Set.copyOf(brokerIds);
        return this;
    }

    /** Replaces the set of {@link ClusterImage#avoided} brokers. */
    public ImageEditor setAvoided(Set<Integer> brokerIds) {
        avoided = HashTreePSet.from(brokerIds);
        return this;
    }

    public ImageEditor setRollCall(RollCall latest) {
        rollCall = latest;
        return this;
    }

    private void forgetUnlessSameEpoch(int brokerId, Optional<BrokerRegistration> next) {
        Optional<BrokerRegistration> known = broker(brokerId).or(() -> base.registration(brokerId));
        if (!known.map(BrokerRegistration::epoch).equals(next.map(BrokerRegistration::epoch))) {
            shuttingDown = shuttingDown.minus(brokerId);
            offlineReplicas = offlineReplicas.minus(brokerId);
        }
    }

    /** Marks a live broker as shutting down: it is no longer elected. */
    public ImageEditor beginShutdown(int brokerId) {
        shuttingDown = shuttingDown.plus(brokerId);
        touchedBrokers.add(brokerId);
        return this;
    }

    /** Replaces the set of partitions whose replica on this broker is in a failed log directory. */
    public ImageEditor putOfflineReplicas(int brokerId, Set<PartitionId> partitions) {
        offlineReplicas = partitions.isEmpty()
                ? offlineReplicas.minus(brokerId)
                : offlineReplicas.plus(brokerId, HashTreePSet.from(partitions));
        partitions.forEach(this::touch);
        return this;
    }

    /** Adds or replaces a topic; all of its partitions count as touched. */
    public ImageEditor putTopic(TopicImage topic) {
        Optional<TopicImage> before = takeOut(topic.name());
        if (before.filter(same -> same.identity().equals(topic.identity())).isEmpty()) {
            forgetTopicState(topic.name());
        }
        topics = topics.plus(topic.name(), topic);
        if (topic.id().isPresent()) {
            topicNames = topicNames.plus(topic.id(), topic.name());
        }
        topic.brokers().forEach(broker -> index(broker, topic.name()));
        touched(topic.name()).set(0, topic.partitionCount());
        return this;
    }

    /** Removes a topic, except for its pending deletion. */
    public ImageEditor removeTopic(String name) {
        takeOut(name);
        forgetTopicState(name);
        return this;
    }

    private Optional<TopicImage> takeOut(String name) {
        OpenTopic edited = open.remove(name);
        lastEdited = null;
        TopicImage topic = edited == null ? topics.get(name) : close(edited);
        if (topic == null) {
            return Optional.empty();
        }
        rewritten.remove(name);
        topics = topics.minus(name);
        topicNames = topicNames.minus(topic.id());
        topic.brokers().forEach(broker -> unindex(broker, name));
        touched(name).set(0, topic.partitionCount());
        return Optional.of(topic);
    }

    /** Clears the topic's offline replicas and comparisons, which do not hold for a new topic of this name. */
    private void forgetTopicState(String topic) {
        if (comparisons.mayHaveValues()) {
            comparisons.removeTopic(topic);
        }
        for (Map.Entry<Integer, PSet<PartitionId>> each : offlineReplicas.entrySet()) {
            Set<PartitionId> left = new HashSet<>(each.getValue());
            if (left.removeIf(partition -> partition.topic().equals(topic))) {
                offlineReplicas = left.isEmpty()
                        ? offlineReplicas.minus(each.getKey())
                        : offlineReplicas.plus(each.getKey(), HashTreePSet.from(left));
            }
        }
    }

    /** Changes the topic's id. The znode's version rises by one, as it will with the write. */
    public ImageEditor setTopicId(String name, TopicId id) {
        OpenTopic edited = open(name);
        topicNames = topicNames.minus(edited.topic.id()).plus(id, name);
        edited.topic = edited.topic.withId(edited.topic.version(), id);
        edited.assignmentsChanged = true;
        touched(name);
        return this;
    }

    /**
     * See {@link TopicImage#withProvisionalId}. Nothing is written or announced, so the topic does not count as
     * touched.
     */
    public ImageEditor setProvisionalId(String name, TopicId id) {
        OpenTopic edited = open(name);
        edited.topic = edited.topic.withProvisionalId(id);
        return this;
    }

    /** Marks the topic's znode to be written again with the content of the image; its version rises by one. */
    public ImageEditor rewriteTopic(String name) {
        open(name).assignmentsChanged = true;
        touched(name);
        return this;
    }

    /** Replaces the topic's configuration overrides after a read. */
    public ImageEditor setTopicConfig(String name, Map<String, String> config) {
        OpenTopic edited = open(name);
        edited.topic = edited.topic.withConfig(config);
        touched(name);
        return this;
    }

    /**
     * Sets a partition's assignment, adding the partition if the topic does not have it. However many assignments
     * change in one edit, the topic's znode is written once and its version rises by one. Partition 0 counts as
     * touched, too.
     *
     * @throws IllegalArgumentException when there is no such topic
     */
    public ImageEditor setAssignment(PartitionId partition, Assignment assignment) {
        OpenTopic edited = open(partition.topic());
        edited.reach(partition.partition());
        edited.assignments[partition.partition()] = assignment;
        edited.assignmentsChanged = true;
        touch(partition);
        // Partition 0 represents the topic's znode, which all partitions share. It shows that two steps write the same
        // znode.
        touched(partition.topic()).set(0);
        return this;
    }

    /**
     * Sets the state of a partition.
     *
     * @throws IllegalArgumentException when there is no such topic
     */
    public ImageEditor setState(PartitionId partition, PartitionState state) {
        OpenTopic edited = open(partition.topic());
        edited.reach(partition.partition());
        edited.states[partition.partition()] = state;
        touch(partition);
        return this;
    }

    /**
     * Sets the known brokers as they were read.
     *
     * @param isStored see {@link ClusterImage#storesHistory}
     */
    public ImageEditor loadKnownBrokers(KnownBrokers known, boolean isStored) {
        this.knownBrokers = known;
        this.isStored = isStored;
        return this;
    }

    public ImageEditor setKnownBrokers(KnownBrokers known) {
        return loadKnownBrokers(known, isStored);
    }

    /** The known brokers, edits included. */
    public KnownBrokers knownBrokers() {
        return knownBrokers;
    }

    /** Sets the partition's running comparison, or ends it. */
    public ImageEditor setComparison(PartitionId partition, Optional<LogComparison> comparison) {
        comparisons.set(partition, comparison);
        return this;
    }

    /** The partition's running comparison, edits included. */
    public Optional<LogComparison> comparison(PartitionId partition) {
        return comparisons.get(partition);
    }

    public ImageEditor setTicks(LogComparisons.Ticks next) {
        ticks = next;
        return this;
    }

    /** The time of the comparisons, edits included. */
    public LogComparisons.Ticks ticks() {
        return ticks;
    }

    public ImageEditor setMinIsrOverrides(MinIsrOverrides overrides) {
        minIsr = overrides;
        return this;
    }

    /** Sets the progress of a topic's deletion. */
    public ImageEditor putDeletion(String topic, TopicDeletion deletion) {
        deletions = deletions.plus(topic, deletion);
        touched(topic);
        return this;
    }

    /** Ends a topic's deletion. */
    public ImageEditor removeDeletion(String topic) {
        deletions = deletions.minus(topic);
        touched(topic);
        return this;
    }

    /** Replaces the content of {@code /admin/reassign_partitions}. */
    public ImageEditor setRequestedReassignments(RequestedReassignments orders) {
        reassignments = orders;
        return this;
    }

    /** The content of {@code /admin/reassign_partitions}, edits included. */
    public RequestedReassignments requestedReassignments() {
        return reassignments;
    }

    /** Replaces the active controller's configuration in {@code /config/brokers}. */
    public ImageEditor setBrokerConfig(Map<String, String> config) {
        brokerConfig = Map.copyOf(config);
        return this;
    }

    /**
     * Replaces the content of {@code /latest_producer_id_block}. The lowest id that may be allocated rises with it, and
     * never falls.
     */
    public ImageEditor setProducerIds(ZnodeCopy<ProducerIdBlock> last) {
        producerIds = last;
        long lastId = last.content().orElse(ProducerIdBlock.NONE).last();
        return raiseProducerIdFloor(lastId == Long.MAX_VALUE ? lastId : lastId + 1);
    }

    /** Raises the lowest producer id that may be allocated, as earlier terms have allocated the ids below. */
    public ImageEditor raiseProducerIdFloor(long floor) {
        // The floor never falls: ids below it may be in use, even if the znode was removed.
        producerIdFloor = Math.max(producerIdFloor, floor);
        return this;
    }

    /** Replaces the content of {@code /feature}. */
    public ImageEditor setFeatures(ZnodeCopy<FinalizedFeatures> features) {
        this.features = features;
        return this;
    }

    /** Sets the level of the inter-broker protocol that the controller keeps to. */
    public ImageEditor setProtocol(ProtocolLevel protocol) {
        this.protocol = protocol;
        return this;
    }

    public ImageEditor setOperations(Operations operations) {
        this.operations = operations;
        return this;
    }

    public Operations operations() {
        return operations;
    }

    public ImageEditor setEpochFloors(EpochFloors floors) {
        epochFloors = floors;
        return this;
    }

    /** The first leader epochs of new partitions, edits included. */
    public EpochFloors epochFloors() {
        return epochFloors;
    }

    /** Whether the topic's deletion was requested, edits included. */
    public boolean isBeingDeleted(String topic) {
        return deletions.containsKey(topic);
    }

    /** The partition's state, edits included. */
    public PartitionState state(PartitionId partition) {
        OpenTopic edited = edited(partition.topic());
        if (edited != null && has(edited, partition)) {
            return edited.states[partition.partition()];
        }
        TopicImage topic = topics.get(partition.topic());
        return topic == null ? PartitionState.NONE : topic.state(partition.partition());
    }

    /** The partition's assignment, edits included. */
    public Assignment assignment(PartitionId partition) {
        OpenTopic edited = edited(partition.topic());
        if (edited != null && has(edited, partition)) {
            return edited.assignments[partition.partition()];
        }
        TopicImage topic = topics.get(partition.topic());
        return topic == null ? Assignment.NONE : topic.assignment(partition.partition());
    }

    /** The number may be invalid: it can come from a client. */
    private static boolean has(OpenTopic edited, PartitionId partition) {
        return partition.partition() >= 0 && partition.partition() < edited.assignments.length;
    }

    /** Whether the topic exists, edits included. */
    public boolean hasTopic(String name) {
        return topics.containsKey(name);
    }

    /** Whether this broker is live or suspected; edits included. */
    public boolean isRegistered(int brokerId) {
        return brokers.containsKey(brokerId) || suspected.containsKey(brokerId);
    }

    /** The live broker of this id, edits included. */
    public Optional<BrokerRegistration> broker(int brokerId) {
        return Optional.ofNullable(brokers.get(brokerId));
    }

    /**
     * The image with all edits so far. The editor can still be used afterwards; topics that are touched again are
     * copied again.
     */
    @SuppressWarnings("ReferenceEquality") // Comparing the contents would visit all topics.
    public ClusterImage image() {
        open.values().forEach(this::settle);
        open.clear();
        lastEdited = null;
        ClusterImage next = new ClusterImage(
                brokers,
                touchedBrokers.isEmpty() ? base.live : new LiveBrokers(brokers),
                topics,
                topicNames,
                topicsByBroker,
                new ClusterWideState(
                        deletions,
                        reassignments,
                        brokerConfig,
                        producerIds,
                        producerIdFloor,
                        features,
                        protocol,
                        operations,
                        epochFloors),
                suspected,
                shuttingDown,
                offlineReplicas,
                new ReplicaKnowledge(
                        knownBrokers,
                        isStored,
                        new LogComparisons(comparisons.build(), ticks),
                        minIsr,
                        rollCall,
                        unreachable,
                        avoided,
                        askedLeaders));
        if (topics == base.topics) {
            next.reassigning = base.reassigning;
        }
        return next;
    }

    /** The difference between {@link #base} and {@link #image}. */
    public ClusterDelta delta() {
        return new ClusterDelta(base, image(), touchedBrokers, touchedPartitions);
    }

    private void settle(OpenTopic edited) {
        TopicImage before = topics.get(edited.topic.name());
        TopicImage after = close(edited);
        topics = topics.plus(after.name(), after);
        if (edited.assignmentsChanged) {
            Set<Integer> brokersBefore = before.brokers();
            Set<Integer> brokersAfter = after.brokers();
            brokersBefore.stream().filter(b -> !brokersAfter.contains(b)).forEach(b -> unindex(b, after.name()));
            brokersAfter.stream().filter(b -> !brokersBefore.contains(b)).forEach(b -> index(b, after.name()));
        }
    }

    private TopicImage close(OpenTopic edited) {
        if (!edited.assignmentsChanged) {
            return edited.topic.withStates(edited.states);
        }
        int rise = rewritten.add(edited.topic.name()) ? 1 : 0;
        return edited.topic.withAssignments(edited.topic.version() + rise, edited.assignments, edited.states);
    }

    private OpenTopic open(String name) {
        OpenTopic edited = edited(name);
        if (edited == null) {
            TopicImage topic = topics.get(name);
            if (topic == null) {
                throw new IllegalArgumentException("cannot edit topic '" + name + "': it does not exist");
            }
            edited = new OpenTopic(topic);
            open.put(name, edited);
            lastEdited = edited;
        }
        return edited;
    }

    /** The topic as it is being edited, or null if it is not. */
    private OpenTopic edited(String name) {
        if (lastEdited != null && lastEdited.topic.name().equals(name)) {
            return lastEdited;
        }
        OpenTopic edited = open.get(name);
        if (edited != null) {
            lastEdited = edited;
        }
        return edited;
    }

    private void index(int broker, String topic) {
        topicsByBroker = topicsByBroker.plus(
                broker,
                topicsByBroker.getOrDefault(broker, HashTreePSet.empty()).plus(topic));
    }

    private void unindex(int broker, String topic) {
        PSet<String> rest =
                topicsByBroker.getOrDefault(broker, HashTreePSet.empty()).minus(topic);
        topicsByBroker = rest.isEmpty() ? topicsByBroker.minus(broker) : topicsByBroker.plus(broker, rest);
    }

    private void touch(PartitionId partition) {
        touched(partition.topic()).set(partition.partition());
    }

    private BitSet touched(String topic) {
        if (!topic.equals(lastTouchedTopic)) {
            lastTouchedTopic = topic;
            lastTouched = touchedPartitions.computeIfAbsent(topic, name -> new BitSet());
        }
        return lastTouched;
    }
}
