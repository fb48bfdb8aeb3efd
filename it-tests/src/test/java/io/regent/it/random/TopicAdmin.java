package io.regent.it.random;

import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.metadata.znode.TopicZnode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.zookeeper.KeeperException;

/**
 * Creates, changes, describes and deletes topics while no fault is active. It repeats a request until the effect is
 * visible.
 */
record TopicAdmin(Admin admin, Cluster cluster, Setup setup, Journal journal) {

    /** Returns the ids of the new topics. */
    Map<Topic, Uuid> create(List<Topic> topics) throws InterruptedException {
        Map<Topic, Uuid> ids = new TreeMap<>();
        for (Topic topic : topics) {
            create(new NewTopic(topic.name(), topic.partitions().size(), (short) topic.replicas())
                    .configs(setup.topics().get(topic)));
            journal.require(() -> {
                TopicDescription created = describe(topic);
                awaitKafkasLeaders(created);
                ids.put(topic, created.topicId());
                return Optional.empty();
            });
        }
        return ids;
    }

    /**
     * If Kafka's broker becomes the leader between a new producer's first two batches, it accepts the second, and then
     * refuses the first forever. Regent's brokers must cope without this wait.
     */
    private void awaitKafkasLeaders(TopicDescription topic) throws InterruptedException, ExecutionException {
        Map<TopicPartition, OffsetSpec> led = new HashMap<>();
        for (TopicPartitionInfo info : topic.partitions()) {
            if (setup.runsKafka(info.replicas().getFirst().id())) {
                led.put(new TopicPartition(topic.name(), info.partition()), OffsetSpec.latest());
            }
        }
        admin.listOffsets(led).all().get();
    }

    void create(NewTopic wanted) throws InterruptedException {
        journal.require(() -> failureOf(admin.createTopics(List.of(wanted)).all(), TopicExistsException.class));
    }

    void configure(String topic, Map<String, String> settings) throws InterruptedException {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        journal.require(() -> {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
                    .all()
                    .get();
            return Optional.empty();
        });
    }

    /** Returns when all brokers know that this one leads each partition of these topics of which it has a replica. */
    void makeLeader(int leader, List<String> topics) throws InterruptedException {
        journal.require(this::unfinishedReassignment);
        journal.require(() -> {
            Map<TopicPartition, Optional<NewPartitionReassignment>> orders = new HashMap<>();
            for (var partition : ledByOthers(leader, topics)) {
                List<Integer> replicas = new ArrayList<>(partition.replicaIds);
                Collections.rotate(replicas, -replicas.indexOf(leader));
                orders.put(partition.topicPartition, Optional.of(new NewPartitionReassignment(replicas)));
            }
            if (orders.isEmpty()) {
                return Optional.empty();
            }
            admin.alterPartitionReassignments(orders).all().get();
            admin.electLeaders(ElectionType.PREFERRED, orders.keySet())
                    .partitions()
                    .get();
            return Optional.of("broker " + leader + " does not lead " + orders.keySet());
        });
    }

    /** If Kafka's broker leads the partition, one of Regent's takes over its topic. */
    void replaceKafkaAsLeader(TopicPartition partition) throws InterruptedException, ExecutionException {
        TopicPartitionInfo info = describe(Topic.of(partition)).partitions().get(partition.partition());
        if (info.leader() != null && setup.runsKafka(info.leader().id())) {
            int regent = info.replicas().stream()
                    .map(Node::id)
                    .filter(setup.regents()::contains)
                    .findFirst()
                    .orElseThrow();
            journal.note("    Let broker " + regent + " lead " + partition + " instead of Kafka's broker");
            makeLeader(regent, List.of(partition.topic()));
        }
    }

    private List<PartitionMetadata> ledByOthers(int replica, List<String> topics) throws IOException {
        List<PartitionMetadata> found = new ArrayList<>();
        for (int broker : Setup.BROKERS) {
            try (BrokerProbe probe = cluster.connect(broker)) {
                probe.metadata(topics).topicMetadata().stream()
                        .flatMap(topic -> topic.partitionMetadata().stream())
                        .filter(each ->
                                each.replicaIds.contains(replica) && !each.leaderId.equals(Optional.of(replica)))
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** Returns when no broker knows the topic, so that new clients cannot meet its old leader epochs. */
    void delete(Topic topic) throws InterruptedException {
        journal.require(() ->
                failureOf(admin.deleteTopics(List.of(topic.name())).all(), UnknownTopicOrPartitionException.class));
        journal.require(() -> traceOf(topic));
    }

    Map<TopicPartition, List<Integer>> replicasOf(List<Topic> topics) throws InterruptedException, ExecutionException {
        Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
        for (Topic topic : topics) {
            for (TopicPartitionInfo info : describe(topic).partitions()) {
                replicas.put(
                        new TopicPartition(topic.name(), info.partition()),
                        info.replicas().stream().map(Node::id).toList());
            }
        }
        return replicas;
    }

    Optional<String> unfinishedReassignment() throws InterruptedException, ExecutionException {
        return admin.listPartitionReassignments().reassignments().get().entrySet().stream()
                .findFirst()
                .map(move -> "a reassignment has not ended: " + move);
    }

    private TopicDescription describe(Topic topic) throws InterruptedException, ExecutionException {
        return admin.describeTopics(List.of(topic.name())).allTopicNames().get().get(topic.name());
    }

    private Optional<String> traceOf(Topic topic) throws IOException, InterruptedException, KeeperException {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            if (view.client().exists(TopicZnode.path(topic.name()), false) != null) {
                return Optional.of("ZooKeeper still has the deleted topic " + topic);
            }
        }
        for (int broker : Setup.BROKERS) {
            try (BrokerProbe probe = cluster.connect(broker)) {
                if (probe.metadata(List.of(topic.name())).errors().isEmpty()) {
                    return Optional.of("broker " + broker + " still lists the deleted topic " + topic);
                }
            }
        }
        return Optional.empty();
    }

    /** @param repeated the error which says that an earlier attempt took effect */
    static Optional<String> failureOf(Future<?> request, Class<?> repeated) throws InterruptedException {
        try {
            request.get();
            return Optional.empty();
        } catch (ExecutionException e) {
            return repeated.isInstance(e.getCause())
                    ? Optional.empty()
                    : Optional.of("a topic cannot be created or deleted: " + e.getCause());
        }
    }
}
