package io.regent.broker.metadata;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The cluster at one moment, as the controller announced it. Immutable; any thread may read it. Two snapshots share
 * every topic that did not change between them.
 */
public final class MetadataSnapshot {
    public static final MetadataSnapshot EMPTY = new MetadataSnapshot(
            HashTreePMap.empty(), HashTreePMap.empty(), Collections.emptySortedMap(), OptionalInt.empty(), 0);

    private final PMap<String, TopicMetadata> topics;
    private final PMap<Uuid, String> namesById;
    private final SortedMap<Integer, BrokerMetadata> brokers;
    private final OptionalInt controllerId;
    private final int partitionCount;

    MetadataSnapshot(
            PMap<String, TopicMetadata> topics,
            PMap<Uuid, String> namesById,
            SortedMap<Integer, BrokerMetadata> brokers,
            OptionalInt controllerId,
            int partitionCount) {
        this.topics = topics;
        this.namesById = namesById;
        this.brokers = brokers;
        this.controllerId = controllerId;
        this.partitionCount = partitionCount;
    }

    /** The cluster as a broker describes it to a client on this listener. Clients receive no partition epochs. */
    public static MetadataSnapshot of(MetadataResponseData response, String listener) {
        SortedMap<Integer, BrokerMetadata> brokers = new TreeMap<>();
        for (var each : response.brokers()) {
            Node node = new Node(each.nodeId(), each.host(), each.port(), each.rack());
            brokers.put(
                    node.id(), new BrokerMetadata(node.id(), Optional.ofNullable(node.rack()), Map.of(listener, node)));
        }
        PMap<String, TopicMetadata> topics = HashTreePMap.empty();
        PMap<Uuid, String> names = HashTreePMap.empty();
        int count = 0;
        for (var topic : response.topics()) {
            if (!topic.partitions().isEmpty()) {
                topics = topics.plus(topic.name(), TopicMetadata.of(topic));
                names = names.plus(topic.topicId(), topic.name());
                count += topic.partitions().size();
            }
        }
        OptionalInt controller =
                response.controllerId() < 0 ? OptionalInt.empty() : OptionalInt.of(response.controllerId());
        return new MetadataSnapshot(
                topics, names.minus(Uuid.ZERO_UUID), Collections.unmodifiableSortedMap(brokers), controller, count);
    }

    public Set<String> topicNames() {
        return topics.keySet();
    }

    public Collection<TopicMetadata> topics() {
        return topics.values();
    }

    public Optional<TopicMetadata> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    public Optional<PartitionMetadata> partition(TopicPartition topicPartition) {
        return topic(topicPartition.topic()).flatMap(topic -> topic.partition(topicPartition.partition()));
    }

    public boolean contains(String topic) {
        return topics.containsKey(topic);
    }

    public boolean contains(TopicPartition topicPartition) {
        return partition(topicPartition).isPresent();
    }

    /** All topics' names by id; topics without an id are not in it. */
    public Map<Uuid, String> namesById() {
        return namesById;
    }

    public Optional<String> topicName(Uuid id) {
        return Optional.ofNullable(namesById.get(id));
    }

    /** The topic's id, {@link Uuid#ZERO_UUID} if it has none or is not known. */
    public Uuid topicId(String name) {
        TopicMetadata topic = topics.get(name);
        return topic == null ? Uuid.ZERO_UUID : topic.id();
    }

    /** Whether this name belongs to another topic than in an earlier snapshot. A topic's first id replaces nothing. */
    public boolean hasReplaced(String name, MetadataSnapshot earlier) {
        Uuid formerId = earlier.topicId(name);
        return contains(name) && !formerId.equals(Uuid.ZERO_UUID) && !formerId.equals(topicId(name));
    }

    /** Partitions of all topics together. */
    public int partitionCount() {
        return partitionCount;
    }

    /** The live brokers in the order of their ids. */
    public Collection<BrokerMetadata> aliveBrokers() {
        return brokers.values();
    }

    public boolean isAlive(int brokerId) {
        return brokers.containsKey(brokerId);
    }

    /** The members of the partition's ISR that are alive. A dead broker may stay in an ISR until its session ends. */
    public List<Integer> aliveIsr(PartitionMetadata partition) {
        return brokers.keySet().containsAll(partition.isr())
                ? partition.isr()
                : partition.isr().stream().filter(this::isAlive).toList();
    }

    /** The same cluster in which these brokers are not alive. */
    public MetadataSnapshot without(Set<Integer> brokerIds) {
        SortedMap<Integer, BrokerMetadata> rest = new TreeMap<>(brokers);
        return rest.keySet().removeAll(brokerIds)
                ? new MetadataSnapshot(
                        topics, namesById, Collections.unmodifiableSortedMap(rest), controllerId, partitionCount)
                : this;
    }

    public Optional<BrokerMetadata> broker(int brokerId) {
        return Optional.ofNullable(brokers.get(brokerId));
    }

    /** Where a live broker is reached on a listener; empty when it is not alive or has no such listener. */
    public Optional<Node> node(int brokerId, ListenerName listener) {
        return broker(brokerId).flatMap(broker -> broker.node(listener.value()));
    }

    /**
     * The controller that announced this. Clients get the holder of {@code /controller} instead, where that is known.
     */
    public OptionalInt controllerId() {
        return controllerId;
    }

    PMap<String, TopicMetadata> topicMap() {
        return topics;
    }

    SortedMap<Integer, BrokerMetadata> brokerMap() {
        return brokers;
    }

    PMap<Uuid, String> nameMap() {
        return namesById;
    }
}
