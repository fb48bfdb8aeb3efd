package io.regent.controller.link;

import io.regent.controller.core.decision.StopReplica;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.SuspectedBrokersTag;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaderAndIsrRequestData;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrLiveLeader;
import org.apache.kafka.common.message.StopReplicaRequestData;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaPartitionState;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaTopicState;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaTopicV1;
import org.apache.kafka.common.message.UpdateMetadataRequestData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataEndpoint;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Builds LeaderAndIsr, UpdateMetadata and StopReplica requests with the same content as Kafka 3.9's controller. Pure;
 * any thread.
 *
 * <p>A LeaderAndIsr with a topic that has no id uses version 4, since later responses name only ids. Otherwise Kafka's
 * brokers get these versions of LeaderAndIsr, UpdateMetadata and StopReplica:
 *
 * <ul>
 *   <li>Kafka 2.4 and 2.5 get 4, 6 and 2. That StopReplica takes one request for stopped replicas, and one for deleted
 *       ones.
 *   <li>Kafka 2.6 and 2.7 get 4, 6 and 3.
 *   <li>Kafka 2.8 to 3.1 get 5, 7 and 3.
 *   <li>Kafka 3.2 and 3.3 get 6, 7 and 3.
 *   <li>Kafka 3.4 to 3.9 get 7, 8 and 4.
 * </ul>
 */
final class ControlRequestBuilder {

    /** The most bytes that a partition needs in a request besides its topic's name and its lists of broker ids. */
    private static final int PARTITION_BYTES = 48;

    private static final int ID_BYTES = 4;

    /**
     * The number of id lists per partition: the ISR, the replicas, and the replicas that are offline, being added or
     * being removed.
     */
    private static final int LISTS = 3;

    private static final long NO_BROKER_EPOCH = -1;

    /** From this version on, each partition has its leader epoch and its own delete flag (KIP-570). */
    static final short FIRST_STOP_REPLICA_WITH_STATES = 3;

    private final Term term;
    private final LinkSettings settings;

    ControlRequestBuilder(Term term, LinkSettings settings) {
        this.term = term;
        this.settings = settings;
    }

    /** An upper estimate of the bytes that a partition of the topic needs in a request. */
    static int partitionBytes(TopicImage topic) {
        return PARTITION_BYTES + topic.name().length() + LISTS * ID_BYTES * topic.mostReplicas();
    }

    /**
     * A LeaderAndIsr request.
     *
     * @param version 4 or later
     */
    Body leaderAndIsr(Outbox.Batch.LeaderAndIsr batch, long brokerEpoch, short version) {
        TopicSerializer topics = new TopicSerializer(new LeaderAndIsrFormat(version), batch.topics());
        return TopicsBody.of(
                leaderAndIsrOf(brokerEpoch),
                SuspectedBrokersTag.addTo(
                                leaderAndIsrOf(brokerEpoch), batch.image().suspected())
                        .setLiveLeaders(liveLeaders(topics.leaders(), batch.image())),
                topics,
                version);
    }

    private LeaderAndIsrRequestData leaderAndIsrOf(long brokerEpoch) {
        return new LeaderAndIsrRequestData()
                .setControllerId(term.controllerId())
                .setControllerEpoch(term.epoch())
                .setBrokerEpoch(brokerEpoch);
    }

    private List<LeaderAndIsrLiveLeader> liveLeaders(Set<Integer> leaders, ClusterImage live) {
        List<LeaderAndIsrLiveLeader> nodes = new ArrayList<>(leaders.size());
        leaders.stream()
                .sorted()
                .forEach(leader -> live.broker(leader)
                        .flatMap(broker -> broker.endpoint(settings.listenerName()))
                        .ifPresent(at -> nodes.add(new LeaderAndIsrLiveLeader()
                                .setBrokerId(leader)
                                .setHostName(at.host())
                                .setPort(at.port()))));
        return nodes;
    }

    /**
     * The part of an UpdateMetadata request that is the same for all brokers. It follows {@link #metadataHead}.
     *
     * @param version 6 or later
     */
    ByteBuffer metadataTail(Outbox.Batch.UpdateMetadata batch, short version) {
        return TopicsBody.tail(
                metadataOf(NO_BROKER_EPOCH),
                metadataOf(NO_BROKER_EPOCH).setLiveBrokers(liveBrokers(batch.image())),
                new TopicSerializer(new UpdateMetadataFormat(version), batch.topics()),
                version);
    }

    /** The beginning of an UpdateMetadata request, with the broker epoch. */
    ByteBuffer metadataHead(long brokerEpoch, short version) {
        return TopicsBody.head(metadataOf(brokerEpoch), version);
    }

    private UpdateMetadataRequestData metadataOf(long brokerEpoch) {
        return new UpdateMetadataRequestData()
                .setControllerId(term.controllerId())
                .setControllerEpoch(term.epoch())
                .setBrokerEpoch(brokerEpoch);
    }

    /** The topic's id as Kafka's type. */
    static Uuid topicId(TopicStates states) {
        TopicId id = TopicSerializer.id(states);
        return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }

    private List<UpdateMetadataBroker> liveBrokers(ClusterImage image) {
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>(image.brokersInMetadata());
        settings.unregistered()
                .ifPresent(controller -> brokers.putIfAbsent(controller.id(), controller.shownAmong(brokers.values())));
        List<UpdateMetadataBroker> live = new ArrayList<>(brokers.size());
        for (BrokerRegistration broker : brokers.values()) {
            live.add(new UpdateMetadataBroker()
                    .setId(broker.id())
                    .setEndpoints(broker.endpoints().stream()
                            .filter(endpoint -> SecurityProtocol.names().contains(endpoint.securityProtocol()))
                            .map(ControlRequestBuilder::endpoint)
                            .toList())
                    .setRack(broker.rack().orElse(null)));
        }
        return live;
    }

    private static UpdateMetadataEndpoint endpoint(Endpoint endpoint) {
        return new UpdateMetadataEndpoint()
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setListener(endpoint.listener())
                .setSecurityProtocol(SecurityProtocol.forName(endpoint.securityProtocol()).id);
    }

    /**
     * A StopReplica request.
     *
     * @param version 2 or later. Before {@link #FIRST_STOP_REPLICA_WITH_STATES}, all replicas must have the same delete
     *     flag
     */
    Body stopReplicas(Outbox.Batch.StopReplicas batch, long brokerEpoch, short version) {
        StopReplicaRequestData request = new StopReplicaRequestData()
                .setControllerId(term.controllerId())
                .setControllerEpoch(term.epoch())
                .setBrokerEpoch(brokerEpoch);
        if (version >= FIRST_STOP_REPLICA_WITH_STATES) {
            request.setTopicStates(stopStates(batch));
        } else {
            request.setDeletePartitions(batch.stops().stream().allMatch(StopReplica::delete))
                    .setTopics(stopNumbers(batch));
        }
        return Body.of(request, version);
    }

    private static List<StopReplicaTopicV1> stopNumbers(Outbox.Batch.StopReplicas batch) {
        Map<String, StopReplicaTopicV1> topics = new TreeMap<>();
        for (StopReplica stop : batch.stops()) {
            topics.computeIfAbsent(stop.partition().topic(), name -> new StopReplicaTopicV1().setName(name))
                    .partitionIndexes()
                    .add(stop.partition().partition());
        }
        return new ArrayList<>(topics.values());
    }

    private static List<StopReplicaTopicState> stopStates(Outbox.Batch.StopReplicas batch) {
        Map<String, StopReplicaTopicState> topics = new TreeMap<>();
        for (StopReplica stop : batch.stops()) {
            topics.computeIfAbsent(
                            stop.partition().topic(),
                            name -> new StopReplicaTopicState()
                                    .setTopicName(name)
                                    .setPartitionStates(new ArrayList<>()))
                    .partitionStates()
                    .add(new StopReplicaPartitionState()
                            .setPartitionIndex(stop.partition().partition())
                            .setLeaderEpoch(stop.leaderEpoch())
                            .setDeletePartition(stop.delete()));
        }
        return new ArrayList<>(topics.values());
    }
}
