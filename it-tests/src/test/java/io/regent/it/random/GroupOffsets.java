package io.regent.it.random;

import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.metadata.znode.TopicZnode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.KeeperException;

/**
 * Groups whose topic is deleted and created again while a broker is paused. An acknowledged offset must stay as long as
 * its topic. Afterwards it must not be shown, unless Kafka's broker has written it or shows it.
 *
 * <p>Requests go to chosen brokers, so that it is known who has served them. A request that takes effect late does no
 * harm: each commit has a group of its own, and a deletion names the topic's id. Used by the run's thread.
 */
final class GroupOffsets {
    static final int COORDINATOR_PARTITIONS = 3;

    private static final long OFFSET = 100;

    /** Longer than the session of a paused controller. */
    private static final Duration CONTROLLER_WAIT = Duration.ofSeconds(12);

    private record Commit(String group, int coordinator) {}

    private record Incarnation(Uuid id, List<Commit> commits) {}

    private final Cluster cluster;
    private final Setup setup;
    private final Journal journal;

    /** A topic for each broker that is paused. It has no replica there, so that its deletion does not wait. */
    private final Map<Integer, Incarnation> topics = new HashMap<>();

    private int groups;

    GroupOffsets(Cluster cluster, Setup setup, Journal journal) {
        this.cluster = cluster;
        this.setup = setup;
        this.journal = journal;
    }

    /** Makes sure that the victim's topic has offsets at every coordinator. */
    void prepare(int victim) throws InterruptedException {
        audit();
        if (!topics.containsKey(victim)) {
            journal.require(() -> create(victim, Setup.BROKERS));
            awaitAnnounced(victim);
            commitEverywhere(victim);
        }
    }

    /** Tries for a limited time, while the victim is paused. */
    void deleteTopic(int victim, boolean createsAgain) throws InterruptedException {
        if (journal.await(CONTROLLER_WAIT, () -> delete(victim, othersThan(victim)))
                        .isEmpty()
                && createsAgain) {
            journal.await(CONTROLLER_WAIT, () -> create(victim, othersThan(victim)));
        }
    }

    /** Completes the re-creation, checks that the old offsets are gone, and commits new ones. */
    void checkNewTopic(int victim) throws InterruptedException {
        List<Commit> old = topics.get(victim).commits();
        journal.require(() -> delete(victim, Setup.BROKERS));
        journal.require(() -> create(victim, Setup.BROKERS));
        awaitAnnounced(victim);
        for (Commit commit : old) {
            journal.require(() -> {
                int coordinator = coordinatorOf(commit.group());
                boolean isShown = hasOffset(coordinator, commit.group(), victim);
                if (isShown && !setup.runsKafka(commit.coordinator()) && !setup.runsKafka(coordinator)) {
                    throw new AssertionError("Broker " + coordinator + " shows a deleted topic's offset: " + commit);
                }
                journal.note("    %s is %s on broker %d".formatted(commit, isShown ? "kept" : "gone", coordinator));
                return Optional.empty();
            });
        }
        commitEverywhere(victim);
    }

    /** Checks that the live topics have all their offsets. A former coordinator may lack them for a moment. */
    void audit() throws InterruptedException {
        for (var topic : topics.entrySet()) {
            for (Commit commit : topic.getValue().commits()) {
                journal.require(() -> hasOffset(coordinatorOf(commit.group()), commit.group(), topic.getKey())
                        ? Optional.empty()
                        : Optional.of("the offset of a live topic is lost: " + commit));
            }
        }
    }

    private Optional<String> delete(int victim, List<Integer> running) throws Exception {
        Uuid id = topics.get(victim).id();
        if (!storedId(victim).equals(Optional.of(id))) {
            return Optional.empty();
        }
        var request = new DeleteTopicsRequestData().setTopics(List.of(new DeleteTopicState().setTopicId(id)));
        for (int broker : running) {
            send(broker, new DeleteTopicsRequest.Builder(request));
        }
        return Optional.of(topicOf(victim) + " is not deleted");
    }

    private Optional<String> create(int victim, List<Integer> running) throws Exception {
        if (storedId(victim).isPresent()) {
            return Optional.empty();
        }
        var topic = new CreatableTopic()
                .setName(topicOf(victim))
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1);
        topic.assignments().add(new CreatableReplicaAssignment().setBrokerIds(othersThan(victim)));
        var request = new CreateTopicsRequestData().setTimeoutMs(0);
        request.topics().add(topic);
        for (int broker : running) {
            send(broker, new CreateTopicsRequest.Builder(request));
        }
        return Optional.of(topicOf(victim) + " is not created");
    }

    private Optional<Uuid> storedId(int victim) throws Exception {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            byte[] data = view.client().getData(TopicZnode.path(topicOf(victim)), false, null);
            return Optional.of(Uuid.fromString(
                    TopicZnode.decode(topicOf(victim), data).id().toString()));
        } catch (KeeperException.NoNodeException e) {
            return Optional.empty();
        }
    }

    /** Until a broker knows the new topic, it rightly takes commits and fetches for those of the old one. */
    private void awaitAnnounced(int victim) throws InterruptedException {
        String name = topicOf(victim);
        journal.require(() -> {
            Uuid id = storedId(victim).orElseThrow();
            for (int broker : Setup.BROKERS) {
                var known = (MetadataResponse) send(broker, new MetadataRequest.Builder(List.of(name), false));
                if (!known.data().topics().find(name).topicId().equals(id)) {
                    return Optional.of("broker " + broker + " does not know the new topic " + name);
                }
            }
            topics.put(victim, new Incarnation(id, new ArrayList<>()));
            return Optional.empty();
        });
    }

    private void commitEverywhere(int victim) throws InterruptedException {
        for (int next = 0; next < COORDINATOR_PARTITIONS; next++) {
            int partition = next;
            journal.require(() -> commit(newGroupIn(partition), victim));
        }
    }

    private String newGroupIn(int partition) {
        return Stream.generate(() -> "group-" + groups++)
                .filter(group -> Utils.abs(group.hashCode()) % COORDINATOR_PARTITIONS == partition)
                .findFirst()
                .orElseThrow();
    }

    private Optional<String> commit(String group, int victim) throws IOException {
        var topic = new OffsetCommitRequestTopic()
                .setName(topicOf(victim))
                .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(OFFSET)));
        var request = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
        int coordinator = coordinatorOf(group);
        succeeded(send(coordinator, new OffsetCommitRequest.Builder(request)));
        topics.get(victim).commits().add(new Commit(group, coordinator));
        return Optional.empty();
    }

    private boolean hasOffset(int coordinator, String group, int victim) throws IOException {
        TopicPartition partition = new TopicPartition(topicOf(victim), 0);
        var request = new OffsetFetchRequest.Builder(group, false, List.of(partition), false);
        var response = (OffsetFetchResponse) succeeded(send(coordinator, request));
        return response.partitionDataMap(group).get(partition).offset == OFFSET;
    }

    private int coordinatorOf(String group) throws IOException {
        var request =
                new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
        var response = (FindCoordinatorResponse) succeeded(send(Setup.BROKERS.getFirst(), request));
        return response.coordinators().getFirst().nodeId();
    }

    private AbstractResponse send(int broker, AbstractRequest.Builder<?> request) throws IOException {
        try (BrokerProbe probe = cluster.connect(broker)) {
            return probe.send(request, AbstractResponse.class);
        }
    }

    private static AbstractResponse succeeded(AbstractResponse response) {
        response.errorCounts().keySet().forEach(Errors::maybeThrow);
        return response;
    }

    private static String topicOf(int victim) {
        return "without-" + victim;
    }

    private static List<Integer> othersThan(int victim) {
        return Setup.BROKERS.stream().filter(broker -> broker != victim).toList();
    }
}
