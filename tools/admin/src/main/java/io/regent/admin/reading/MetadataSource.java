package io.regent.admin.reading;

import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.cluster.insight.BrokerAccess;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataEndpoint;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the cluster's metadata from a broker, as a client does, for a node that gets no announcements. */
final class MetadataSource implements Reading.Source<Layout> {
    // Operators configure the level by this name.
    private static final Logger LOG = LoggerFactory.getLogger("io.regent.view.reading.MetadataSource");

    /** Enough for a healthy ZooKeeper. Without one, the brokers that it named last are asked. */
    private static final long ZOOKEEPER_WAIT_MS = 200;

    private final BrokerAccess access;
    private final ListenerName listener;
    private final BrokerCalls brokers;
    private BrokerAccess.Registered registered = new BrokerAccess.Registered(List.of(), List.of());

    /** The broker that responded last; it is asked first. */
    private int preferred = -1;

    MetadataSource(BrokerAccess access, ListenerName listener, BrokerCalls brokers) {
        this.access = access;
        this.listener = listener;
        this.brokers = brokers;
    }

    @Override
    public Optional<Layout> read() throws InterruptedException {
        try {
            registered = access.registered().get(ZOOKEEPER_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Cannot read the brokers from ZooKeeper; asking those that are known", e);
        }
        BrokerAccess.Registered expected = registered;
        Question<Layout> question =
                new Question<>("metadata", expected.topics().size(), broker -> read(broker, expected));
        List<String> problems = new ArrayList<>();
        for (Node node : expected.brokers().stream()
                .sorted(Comparator.comparing(each -> each.id() != preferred))
                .toList()) {
            Layout found = brokers.ask(question, List.of(node), problems).get(node.id());
            // A broker that has just started knows of no brokers yet.
            if (found != null && !found.snapshot().aliveBrokers().isEmpty()) {
                preferred = node.id();
                return Optional.of(found);
            }
        }
        LOG.debug("No broker has reported the cluster's metadata: {}", problems);
        return Optional.empty();
    }

    private Layout read(BrokerCalls.Peer broker, BrokerAccess.Registered expected) throws IOException {
        MetadataSnapshot snapshot = snapshot(
                broker.send(MetadataRequest.Builder.allTopics(), MetadataResponse.class)
                        .data(),
                expected.brokers().stream().map(Node::id).collect(Collectors.toSet()));
        // A topic that ACLs hide is left out, as is one that is being created or deleted. Only a request that names it
        // gets the reason.
        List<String> missing = expected.topics().stream()
                .filter(topic -> !snapshot.contains(topic))
                .toList();
        Set<String> hidden = missing.isEmpty()
                ? Set.of()
                : broker.send(new MetadataRequest.Builder(missing, false), MetadataResponse.class)
                        .topicsByError(Errors.TOPIC_AUTHORIZATION_FAILED);
        return new Layout(
                snapshot,
                hidden.isEmpty() ? List.of() : List.of("Topics are missing: " + Rights.explainHidden(hidden)));
    }

    /** @param ids of the brokers; the response lists a controller-only node too, while it is the active controller */
    private MetadataSnapshot snapshot(MetadataResponseData response, Set<Integer> ids) {
        List<UpdateMetadataBroker> live = response.brokers().stream()
                .filter(each -> ids.contains(each.nodeId()))
                .map(each -> new UpdateMetadataBroker()
                        .setId(each.nodeId())
                        .setRack(each.rack())
                        .setEndpoints(List.of(new UpdateMetadataEndpoint()
                                .setListener(listener.value())
                                .setHost(each.host())
                                .setPort(each.port()))))
                .toList();
        List<UpdateMetadataPartitionState> states = new ArrayList<>();
        Map<String, Uuid> topicIds = new HashMap<>();
        for (MetadataResponseTopic topic : response.topics()) {
            topicIds.put(topic.name(), topic.topicId());
            topic.partitions()
                    .forEach(partition -> states.add(new UpdateMetadataPartitionState()
                            .setTopicName(topic.name())
                            .setPartitionIndex(partition.partitionIndex())
                            .setLeader(partition.leaderId())
                            .setLeaderEpoch(partition.leaderEpoch())
                            .setReplicas(partition.replicaNodes())
                            .setIsr(partition.isrNodes())
                            .setOfflineReplicas(partition.offlineReplicas())));
        }
        MetadataCache cache = new MetadataCache();
        cache.update(new UpdateMetadataRequest.Builder(
                        ApiKeys.UPDATE_METADATA.latestVersion(), response.controllerId(), 0, -1, states, live, topicIds)
                .build());
        return cache.current();
    }

    @Override
    public void release() {
        brokers.release();
    }
}
